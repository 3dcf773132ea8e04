package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.ShownLeaves;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Subtracts additions from counters: <i>surplus</i> additions, which a retry has made twice, and additions that a reset
 * has removed. A <i>cancel</i> is a leaf beside the shares whose <i>entries</i> list dots with their amounts. A reader
 * subtracts a listed amount once, however many cancels list it, and only while the {@linkplain Spans span} of a share
 * contains the dot of that amount. So any number of replicas can cancel the same addition.
 *
 * <p>If one share has too many entries, they become one entry for the range of their dots, so that a cancel stays
 * small. Each dot within such a range counts as cancelled. If a further surplus addition is later found within the
 * range, it is therefore not subtracted. That is a smaller error than subtracting an addition twice.
 *
 * <p>A <i>reset</i> cancel has one entry, for the whole span of the share that was removed. Of several resets, only the
 * one with the highest last dot counts, and other entries within its range are ignored. A reset cancel has its effect
 * for as long as it is stored, whatever its expiry. It is written as already expired, so that the cleanup of expired
 * leaves finds it. The cleanup removes it once it reduces no share, and the actor of the removed share can no longer
 * continue that share. {@link CancelEncoding} describes the payloads.
 */
public final class Cancels {
    private static final int MOST_ENTRIES_OF_SHARE = 128;

    private static final Comparator<Entry> FURTHEST = Comparator.comparingLong(Entry::last)
            .thenComparing(Entry::first, Comparator.reverseOrder())
            .thenComparing(Entry::amount);

    private Cancels() {}

    /** An addition that must not count, with the path of its counter. */
    public record Surplus(Bytes path, Dot dot, BigDecimal amount) {}

    /** An amount to subtract from what an actor has added with its dots from {@code first} to {@code last}. */
    record Entry(Actor actor, long first, long last, BigDecimal amount, boolean isReset) {}

    public static boolean isShare(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.SHARE;
    }

    /** The reset cancel that subtracts the whole amount of a share. */
    public static Leaf resetOf(Leaf share, Dot dot, long wallMillis) {
        Dot last = share.dot();
        Entry all = new Entry(last.actor(), Spans.since(share), last.counter(), amountOf(share), true);
        return new Leaf(dot, share.path(), share.time(), CancelEncoding.encode(List.of(all), false), wallMillis);
    }

    private static BigDecimal amountOf(Leaf share) {
        try {
            return isDecimal(share)
                    ? ElementLeaves.decodeShare(share.payload())
                    : new BigDecimal(Counter.exactSum(List.of(share)));
        } catch (MalformedException e) {
            return BigDecimal.ZERO;
        }
    }

    private static boolean isDecimal(Leaf share) {
        return ElementLeaves.isDecimal(share.path()) || ElementLeaves.kindOf(share) == Kind.SORTED_SET;
    }

    /** The dot of the share that a reset cancel subtracts; the cancel's own dot if its payload cannot be decoded. */
    public static Dot shareOf(Leaf reset) {
        return CancelEncoding.decode(reset.payload()).stream()
                .map(entry -> new Dot(entry.actor, entry.last))
                .findAny()
                .orElse(reset.dot());
    }

    /** Whether a reset cancel takes something from a share among these leaves, and no other reset takes more. */
    public static boolean isInForce(Leaf reset, List<Leaf> leaves) {
        List<Leaf> ofCounter = at(reset.path(), leaves);
        List<Entry> own = CancelEncoding.decode(reset.payload());
        return ofCounter.stream().noneMatch(other -> CancelLeaves.isReset(other) && isWithin(reset, other))
                && sharesIn(ofCounter).stream()
                        .anyMatch(share -> !inForce(share, own).isEmpty());
    }

    /**
     * Whether {@code other} makes {@code reset} redundant: it subtracts a later version of the same share, or it
     * subtracts the same version and has the higher dot.
     */
    static boolean isWithin(Leaf reset, Leaf other) {
        if (!reset.path().equals(other.path())) {
            return false;
        }
        for (Entry mine : CancelEncoding.decode(reset.payload())) {
            for (Entry theirs : CancelEncoding.decode(other.payload())) {
                if (mine.actor.equals(theirs.actor) && mine.first == theirs.first) {
                    return mine.last < theirs.last
                            || (mine.last == theirs.last && reset.dot().compareTo(other.dot()) < 0);
                }
            }
        }
        return false;
    }

    /** Whether a leaf is a later version of a share, and so holds the amount of that share too. */
    public static boolean continues(Leaf later, Leaf share) {
        return later.path().equals(share.path())
                && later.dot().actor().equals(share.dot().actor())
                && later.dot().counter() > share.dot().counter()
                && isShare(later)
                && Spans.since(later) <= share.dot().counter();
    }

    private static boolean isSurplus(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.SURPLUS_CANCEL;
    }

    /**
     * The leaves of a row with cancels for these additions. A new cancel replaces the surplus cancels at its path.
     * Nothing changes for an addition that is cancelled already, or that no share holds. A cancel that would expire
     * before its share is written again.
     *
     * @param next the dot of the first new cancel; further cancels take the following dots
     */
    public static List<Leaf> with(List<Leaf> leaves, List<Surplus> surplus, Dot next) {
        List<Leaf> after = new ArrayList<>(leaves);
        long counter = next.counter();
        Map<Bytes, List<Surplus>> byPath =
                surplus.stream().collect(Collectors.groupingBy(Surplus::path, TreeMap::new, Collectors.toList()));
        leaves.stream()
                .filter(leaf -> endsEarly(leaf, leaves))
                .forEach(cancel -> byPath.putIfAbsent(cancel.path(), List.of()));
        for (Map.Entry<Bytes, List<Surplus>> each : byPath.entrySet()) {
            List<Leaf> ofCounter = at(each.getKey(), leaves);
            List<Entry> entries = withSurplus(ofCounter, each.getValue());
            if (!entries.isEmpty()) {
                after.removeAll(ofCounter.stream().filter(Cancels::isSurplus).toList());
                after.add(cancel(new Dot(next.actor(), counter++), sharesIn(ofCounter), entries));
            }
        }
        after.sort(Comparator.comparing(Leaf::dot));
        return after;
    }

    /** The entries of a new cancel; none if the present cancels subtract as much and do not expire too early. */
    private static List<Entry> withSurplus(List<Leaf> ofCounter, List<Surplus> surplus) {
        List<Entry> listed = entriesIn(ofCounter);
        List<Entry> wanted = new ArrayList<>(listed);
        for (Surplus each : surplus) {
            wanted.add(new Entry(each.dot.actor(), each.dot.counter(), each.dot.counter(), each.amount, false));
        }
        List<Entry> entries = new ArrayList<>();
        boolean isMore = ofCounter.stream().anyMatch(leaf -> endsEarly(leaf, ofCounter));
        for (Leaf share : sharesIn(ofCounter)) {
            List<Entry> counting = inForce(share, wanted);
            isMore |= counting.size() > inForce(share, listed).size();
            List<Entry> ofShare =
                    counting.stream().filter(entry -> !entry.isReset).toList();
            if (ofShare.size() > MOST_ENTRIES_OF_SHARE) {
                Entry oldest = ofShare.getFirst();
                entries.add(new Entry(oldest.actor, oldest.first, ofShare.getLast().last, sum(ofShare), false));
            } else {
                entries.addAll(ofShare);
            }
        }
        return isMore ? entries : List.of();
    }

    /** Whether a leaf is a surplus cancel that expires before a share which it reduces, as after a renewal. */
    private static boolean endsEarly(Leaf leaf, List<Leaf> leaves) {
        return isSurplus(leaf)
                && leaf.expiresMillis() != 0
                && sharesIn(at(leaf.path(), leaves)).stream()
                        .filter(share -> !share.isExpiredAt(leaf.expiresMillis()))
                        .anyMatch(share ->
                                !inForce(share, entriesIn(List.of(leaf))).isEmpty());
    }

    /** A surplus cancel. It has the time of the newest share, and must live as long as the last share does. */
    private static Leaf cancel(Dot dot, List<Leaf> shares, List<Entry> entries) {
        boolean isMarked = shares.stream().anyMatch(share -> PlainLeaves.isMarked(share.payload()));
        long expiresMillis = shares.stream()
                .mapToLong(Leaf::expiresMillis)
                .reduce((one, other) -> one == 0 || other == 0 ? 0 : Math.max(one, other))
                .orElseThrow();
        Bytes payload = CancelEncoding.encode(entries, isMarked);
        return new Leaf(dot, shares.getFirst().path(), Leaf.newestTime(shares), payload, expiresMillis);
    }

    /** Whether {@link #tidied} would change the leaves of a row. */
    public static boolean needTidying(List<Leaf> leaves) {
        return CancelLeaves.isAmong(leaves)
                && leaves.stream().anyMatch(leaf -> isIdle(leaf, leaves) || endsEarly(leaf, leaves));
    }

    /**
     * The leaves of a row without {@linkplain #isIdle idle} cancels. A cancel that would expire before its shares is
     * written again.
     *
     * @param next the dot of the first new cancel; further cancels take the following dots
     */
    public static List<Leaf> tidied(List<Leaf> leaves, Dot next) {
        return with(leaves.stream().filter(leaf -> !isIdle(leaf, leaves)).toList(), List.of(), next);
    }

    /** Whether a leaf is a surplus cancel that takes nothing away, or that a cancel with a higher dot repeats. */
    private static boolean isIdle(Leaf cancel, List<Leaf> leaves) {
        if (!isSurplus(cancel)) {
            return false;
        }
        List<Leaf> ofCounter = at(cancel.path(), leaves);
        List<Entry> listed = entriesIn(List.of(cancel));
        return sharesIn(ofCounter).stream()
                        .allMatch(share -> inForce(share, listed).isEmpty())
                || ofCounter.stream()
                        .anyMatch(other -> other.dot().compareTo(cancel.dot()) > 0
                                && other.payload().equals(cancel.payload()));
    }

    /**
     * The leaves that readers see, in a form in which no leaf refers to a dot or to another leaf: cancels are
     * subtracted from the shares, shares have no spans, and each leaf has an expiry of its own instead of following the
     * expiry of its key. A restore needs this form, because it gives the leaves new dots. Backups use this form too, so
     * that earlier releases can read them.
     */
    public static List<Leaf> applied(List<Leaf> stored) {
        List<Leaf> leaves = ShownLeaves.of(stored);
        return leaves.stream()
                .filter(leaf -> !CancelLeaves.isCancel(leaf))
                .map(leaf -> Addition.isCounter(leaf.path()) ? leaf.holding(net(leaf, leaves)) : leaf)
                .map(leaf -> leaf.as(ExpiryRole.OWN))
                .toList();
    }

    private static Bytes net(Leaf share, List<Leaf> leaves) {
        Bytes amount = Spans.amountIn(share.payload());
        BigDecimal taken = sum(inForce(share, entriesIn(at(share.path(), leaves))));
        if (taken.signum() == 0) {
            return amount;
        }
        return isDecimal(share)
                ? ElementLeaves.encodeShare(ElementLeaves.decodeShare(amount).subtract(taken))
                : Counter.less(amount, taken.toBigInteger());
    }

    /** What the cancels among the leaves of one counter take away from its shares. */
    static BigDecimal takenFrom(List<Leaf> ofCounter) {
        BigDecimal taken = BigDecimal.ZERO;
        if (CancelLeaves.isAmong(ofCounter)) {
            List<Entry> listed = entriesIn(ofCounter);
            for (Leaf share : sharesIn(ofCounter)) {
                taken = taken.add(sum(inForce(share, listed)));
            }
        }
        return taken;
    }

    /**
     * The entries that count for a share, in the order of their dots. Ranges of dots can overlap, so only the range
     * with the highest last dot counts.
     */
    private static List<Entry> inForce(Leaf share, List<Entry> listed) {
        long since = Spans.since(share);
        List<Entry> ofSpan = listed.stream()
                .filter(entry -> entry.actor.equals(share.dot().actor())
                        && since <= entry.first
                        && entry.last <= share.dot().counter())
                .toList();
        Entry reset = ofSpan.stream().filter(Entry::isReset).max(FURTHEST).orElse(null);
        List<Entry> spanned = ofSpan.stream()
                .filter(entry -> reset == null || entry.first > reset.last)
                .toList();
        Entry range = spanned.stream()
                .filter(entry -> entry.first < entry.last)
                .max(FURTHEST)
                .orElse(null);
        SortedMap<Long, Entry> counting = new TreeMap<>();
        if (reset != null) {
            counting.put(reset.first, reset);
        }
        for (Entry entry : spanned) {
            boolean isInRange = range != null && range.first <= entry.first && entry.first <= range.last;
            if (entry.equals(range) || (entry.first == entry.last && !isInRange)) {
                counting.putIfAbsent(entry.first, entry);
            }
        }
        return List.copyOf(counting.values());
    }

    private static BigDecimal sum(List<Entry> entries) {
        return entries.stream().map(Entry::amount).reduce(BigDecimal.ZERO, BigDecimal::add);
    }

    private static List<Leaf> at(Bytes path, List<Leaf> leaves) {
        return leaves.stream().filter(leaf -> leaf.path().equals(path)).toList();
    }

    private static List<Leaf> sharesIn(List<Leaf> ofCounter) {
        return ofCounter.stream().filter(leaf -> !CancelLeaves.isCancel(leaf)).toList();
    }

    private static List<Entry> entriesIn(List<Leaf> ofCounter) {
        return ofCounter.stream()
                .filter(CancelLeaves::isCancel)
                .flatMap(cancel -> CancelEncoding.decode(cancel.payload()).stream())
                .toList();
    }
}
