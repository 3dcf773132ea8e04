package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the delta of an update at its coordinating replica. A <i>step</i> is one change of the update. It examines
 * every leaf of the key, as the earlier steps have left them, and the delta is the join of the deltas of all steps.
 *
 * <p>Each new leaf and each removal takes the actor's next dot. If two leaves shared a dot, removing one would remove
 * the other, and a removal without a dot would be invisible to the clocks. One thread.
 */
public final class Draft {
    /* The contexts of the steps are not joined one by one, since each would list all dots that it must not cover. A dot
     * is dead if the row has seen it and has no leaf for it. A step's context covers the dots that the step replaces,
     * and may cover dead dots. No context covers a leaf that remains at the end. So the context of the delta follows
     * from the remaining leaves, and from the widest set of dead dots that a step covers. */
    private final Key key;
    private final HybridTime time;

    private final Row exported;
    private final Actor actor;
    private final long first;
    private final List<Leaf> kept;
    private final List<Leaf> replaced = new ArrayList<>();
    private final List<Leaf> made = new ArrayList<>();
    private final List<AttemptFacts.Amount> amounts = new ArrayList<>(0);
    private ExactContext.Dead dead = ExactContext.Dead.NONE;
    private DotSet alsoCovered = DotSet.EMPTY;

    /**
     * Whether the delta must carry the whole row, as after a renewal. A replica adds the dot of each leaf in a delta to
     * its clock, so an old leaf must come with the context of all that this leaf has replaced.
     */
    private boolean isWholeRow;

    private long next;
    private long expiresMillis;
    private long wallMillis;
    private boolean keepsCopies;
    private ExpiryRole role = ExpiryRole.OWN;

    /** The leaves of {@link #kept} as readers see them, after marks and cancels are applied; null until needed. */
    private @Nullable Row shown;

    /**
     * @param exported the row of the key at the coordinating replica, with its context filled
     * @param next the actor's next dot in the partition
     */
    public Draft(Key key, Row exported, Dot next, HybridTime time) {
        this.key = key;
        this.exported = exported;
        this.kept = new ArrayList<>(exported.leaves());
        this.actor = next.actor();
        this.first = next.counter();
        this.next = first;
        this.time = time;
    }

    /** The delta of a single step that removes all leaves. It needs no draft, because nothing is kept or made. */
    public static Delta removalOfAll(Key key, Row exported, Dot next) {
        return new Delta(key, List.of(), exported.context().with(next), List.of(next));
    }

    /** Sets the expiry of new leaves, and the wall time that decides which existing leaves have expired. */
    void expire(long atMillis, long nowMillis) {
        expiresMillis = atMillis;
        wallMillis = nowMillis;
    }

    /** Sets when the leaves of the next steps expire. */
    void expire(long atMillis) {
        expiresMillis = atMillis;
    }

    /** Sets whether the leaves of the next steps have an expiry of their own, follow the key's expiry, or set it. */
    void role(ExpiryRole next) {
        role = next;
    }

    /**
     * Makes a renewal keep all <i>copies</i>: leaves that have the same path, time and payload. Otherwise
     * {@link Renewals#inPlace} keeps only the one with the highest dot. Copies can be attempts of one retried write,
     * and a replica that sees one attempt removed would remove the others too.
     */
    void keepCopies() {
        keepsCopies = true;
    }

    boolean keepsCopies() {
        return keepsCopies;
    }

    /** How many dots the steps have taken. */
    int steps() {
        return (int) (next - first);
    }

    Actor actor() {
        return actor;
    }

    /** The leaves after all steps so far, in ascending order of dot. */
    public List<Leaf> leaves() {
        List<Leaf> leaves = new ArrayList<>(kept.size() + made.size());
        leaves.addAll(kept);
        leaves.addAll(made);
        leaves.sort(Comparator.comparing(Leaf::dot));
        return leaves;
    }

    List<Leaf> leaves(ExactContext.Part part) {
        List<Leaf> leaves = new ArrayList<>();
        kept.stream().filter(part::holds).forEach(leaves::add);
        made.stream().filter(part::holds).forEach(leaves::add);
        return leaves;
    }

    /** Adds a leaf that replaces what the context covers. */
    void write(Bytes path, Bytes payload, ExactContext covered) {
        ExpiryRole played = roleAt(path);
        remove(covered);
        made.add(new Leaf(new Dot(actor, next - 1), path, time, payload, expiryOf(path, payload), null, played));
    }

    /**
     * The {@link ExpiryRole} of a new leaf at a path: whether the leaf has an expiry of its own, follows the key's
     * expiry, or sets it. A changed value, as after {@code APPEND}, sets the key's expiry if the previous value did.
     *
     * <p>The role also records an age: for a change of an existing string the age of that string, and for an expiry
     * mark the age of the key. The age tells when that string or key was created. Readers need that time, because an
     * expiry must not end a key that was created anew after it.
     */
    private ExpiryRole roleAt(Bytes path) {
        boolean isMark = path.equals(Marks.EXPIRY);
        if (kept.isEmpty()
                || role.isOwn()
                || !(isMark || (role.equals(ExpiryRole.KEEPS) && PlainLeaves.isOfString(path)))) {
            return role;
        }
        long ageMillis = -1;
        boolean sets = role.sets();
        for (Leaf leaf : kept) {
            long ofLeaf = Math.max(0, time.millis() - leaf.bornMillis());
            if (isMark && !isExpired(leaf)) {
                ageMillis = Math.max(ageMillis, ofLeaf);
            } else if (!isMark && PlainLeaves.isOfString(leaf.path()) && !isExpired(leaf)) {
                ageMillis = ageMillis < 0 ? ofLeaf : Math.min(ageMillis, ofLeaf);
                sets |= PlainLeaves.isOfValue(path) && leaf.role().sets();
            }
        }
        return (sets ? ExpiryRole.SETS : ExpiryRole.KEEPS).aged(ageMillis);
    }

    /**
     * Replaces the actor's share of a counter.
     *
     * @param share the payload of the new share: the sum of {@code added} and of this actor's shares that have not
     *     expired
     */
    void writeShare(Bytes path, Bytes share, BigDecimal added) {
        ExactContext.Part own = Counter.shareOf(actor, path);
        long since = next;
        for (Leaf leaf : leaves(own)) {
            since = isExpired(leaf) ? since : Math.min(since, Spans.since(leaf));
        }
        amounts.add(new AttemptFacts.Amount(steps(), path, added));
        write(path, since == next ? share : Spans.with(since, share), ExactContext.own(own));
    }

    /** What the steps have added to counters. */
    public List<AttemptFacts.Amount> amounts() {
        return amounts;
    }

    /**
     * The expiry of a new leaf. A removal from a remove-wins set never expires, because the additions that it hides
     * would then reappear.
     */
    private long expiryOf(Bytes path, Bytes payload) {
        return expiresMillis == 0 || RemoveWinsSet.isRemoval(path, payload) ? 0 : expiresMillis;
    }

    /**
     * Whether a leaf has expired, by itself or with its key. Hidden values, removal marks and reset cancels count as
     * expired.
     */
    boolean isExpired(Leaf leaf) {
        if (Marks.isExpiry(leaf)
                || (leaf.dot().actor().equals(actor) && leaf.dot().counter() >= first)) {
            return leaf.isExpiredAt(wallMillis);
        } else if (shown == null) {
            shown = new Row(kept, DotSet.EMPTY).shown();
        }
        Leaf seen = shown.leaf(leaf.dot()).orElse(null);
        return seen == null || seen.isExpiredAt(wallMillis) || CancelLeaves.isReset(seen);
    }

    /** In one event, gives some leaves the new expiry without changing their dots, and removes other leaves. */
    void renew(List<Leaf> renewed, List<Leaf> removed) {
        remove(ExactContext.seen(among(removed)));
        HybridTime latest = time;
        for (Leaf leaf : renewed) {
            Renewal seen = leaf.renewal();
            latest = seen != null && seen.time().compareTo(latest) >= 0
                    ? seen.time().next()
                    : latest;
        }
        Renewal renewal = new Renewal(new Dot(actor, next - 1), latest);
        ExactContext.Part part = among(renewed);
        for (List<Leaf> some : List.of(kept, made)) {
            some.replaceAll(leaf -> part.holds(leaf) ? leaf.expiring(expiresMillis, renewal) : leaf);
        }
        shown = null;
        isWholeRow = true;
    }

    /** Replaces leaves that differ only in dot and expiry by one leaf with a new dot and the new expiry. */
    void copy(List<Leaf> equal) {
        remove(ExactContext.seen(among(equal)));
        Leaf leaf = equal.getFirst();
        made.add(new Leaf(new Dot(actor, next - 1), leaf.path(), leaf.time(), leaf.payload(), expiresMillis));
    }

    private static ExactContext.Part among(List<Leaf> leaves) {
        Set<Dot> dots = new HashSet<>();
        leaves.forEach(leaf -> dots.add(leaf.dot()));
        return leaf -> dots.contains(leaf.dot());
    }

    /** Replaces all leaves by those of a backup. */
    void restore(TypeChange.Restore restore) throws ImpossibleChangeException {
        if (!restore.seen().containsAll(Row.dotsOf(kept))) {
            throw new ImpossibleChangeException("the key was written during its restore");
        }
        replaced.addAll(kept);
        kept.clear();
        made.clear();
        dead = ExactContext.Dead.SEEN;
        alsoCovered = restore.seen();
        for (Leaf leaf : restore.leaves()) {
            made.add(new Leaf(new Dot(actor, next++), leaf.path(), leaf.time(), leaf.payload(), leaf.expiresMillis()));
        }
    }

    void remove(ExactContext covered) {
        if (kept.removeIf(leaf -> covered.part().holds(leaf) && replaced.add(leaf))) {
            shown = null;
        }
        made.removeIf(covered.part()::holds);
        if (covered.dead().compareTo(dead) > 0) {
            dead = covered.dead();
        }
        next++;
    }

    /**
     * The delta of all steps, with the leaves that must be sent with it.
     *
     * <p>A <i>dead</i> dot is one whose leaf was replaced or removed. A dead dot does not tell which part of the key it
     * belonged to, so a step that covers dead dots covers those of all parts. At a replica that lacks the replacing
     * leaf, the delta would then remove the old leaf and leave nothing, for ever if the replacing leaf is lost. So the
     * delta also carries the leaves that a replica may lack.
     *
     * @param everywhere the events that all replicas have durably
     */
    public Delta delta(DotSet everywhere) {
        if (dead == ExactContext.Dead.NONE || isWholeRow || kept.isEmpty()) {
            return delta(made, dead);
        }
        List<Leaf> carried =
                kept.stream().filter(leaf -> !everywhere.contains(leaf.dot())).toList();
        if (carried.stream()
                .noneMatch(leaf ->
                        dead == ExactContext.Dead.SEEN || leaf.dot().actor().equals(actor))) {
            return delta(made, dead);
        }
        List<Leaf> leaves = new ArrayList<>(carried);
        leaves.addAll(made);
        leaves.sort(Comparator.comparing(Leaf::dot));
        return delta(leaves, ExactContext.Dead.SEEN);
    }

    private Delta delta(List<Leaf> leaves, ExactContext.Dead reach) {
        List<Dot> events = new ArrayList<>();
        for (long counter = first; counter < next; counter++) {
            events.add(new Dot(actor, counter));
        }
        if (isWholeRow) {
            return new Delta(
                    key, leaves(), exported.context().union(alsoCovered).union(DotSet.of(events)), events);
        }
        replaced.sort(Comparator.comparing(Leaf::dot));
        DotSet covered = switch (reach) {
            case NONE -> DotSet.EMPTY;
            case OWN -> DotSet.upTo(actor, first - 1).minus(Row.dotsOf(kept));
            case SEEN -> exported.context().sparing(Row.dotsOf(kept));
        };
        DotSet context = covered.union(alsoCovered).union(Row.dotsOf(replaced)).union(DotSet.of(events));
        return new Delta(
                key, leaves, leaves.size() == made.size() ? context : context.union(Row.dotsOf(leaves)), events);
    }
}
