package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.EndMarks;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The mutators of strings, elements, heads and marks, collected for one row. Each takes one dot when the delta is
 * {@linkplain #draft drafted}. One thread.
 */
public final class RowEdit {

    private final List<Mutator> mutators = new ArrayList<>(2);

    private ExpiryRole role = ExpiryRole.OWN;

    private interface Mutator {
        void apply(Draft draft) throws ImpossibleChangeException;
    }

    /** Sets the role of the leaves that the next mutators write. */
    public RowEdit as(ExpiryRole next) {
        role = next;
        return this;
    }

    public boolean isEmpty() {
        return mutators.isEmpty();
    }

    /** @param next the actor's next dot */
    public Draft draft(Key key, Row exported, Dot next, HybridTime time, long wallMillis)
            throws ImpossibleChangeException {
        Draft draft = new Draft(key, exported, next, time);
        draft.expire(0, wallMillis);
        for (Mutator mutator : mutators) {
            mutator.apply(draft);
        }
        return draft;
    }

    private void add(long expiresMillis, Mutator mutator) {
        ExpiryRole played = role;
        mutators.add(draft -> {
            draft.expire(expiresMillis);
            draft.role(played);
            mutator.apply(draft);
        });
    }

    /** Removes all that the replica has seen of some leaves. */
    public void remove(Predicate<Leaf> part) {
        mutators.add(draft -> draft.remove(ExactContext.seen(part::test)));
    }

    /** Removes leaves that have replaced no others. The delta covers only them, so it carries no further leaves. */
    public void removeFirst(Predicate<Leaf> part) {
        mutators.add(draft -> draft.remove(ExactContext.shown(part::test)));
    }

    /** Takes all that a share has held from its later versions. */
    public void cancel(Leaf share, long wallMillis) {
        Bytes payload = Cancels.resetOf(share, share.dot(), wallMillis).payload();
        add(wallMillis, draft -> {
            draft.role(ExpiryRole.OWN);
            draft.write(share.path(), payload, ExactContext.shown(_ -> false));
        });
    }

    /** @param isAlone whether it replaces everything under the key, and not only the string */
    public void putString(Bytes value, boolean isAlone, long expiresMillis) {
        ExactContext.Part replaced = leaf -> isAlone || ElementLeaves.kindOf(leaf) == Kind.STRING;
        add(expiresMillis, draft -> draft.write(Bytes.EMPTY, value, ExactContext.seen(replaced)));
    }

    /** Replaces everything under the key but its expiry. */
    public void putStringInstead(Bytes value, long expiresMillis) {
        add(expiresMillis, draft -> draft.write(Bytes.EMPTY, value, ExactContext.seen(leaf -> !Marks.isExpiry(leaf))));
    }

    /** Adds to the key's counter. If the actor's share would overflow, the result replaces the string. */
    public void addToString(long amount, Bytes result, long expiresMillis) {
        ExactContext.Part string = leaf -> ElementLeaves.kindOf(leaf) == Kind.STRING;
        add(expiresMillis, draft -> {
            if (!increase(draft, PlainLeaves.COUNTER, amount)) {
                draft.write(Bytes.EMPTY, result, ExactContext.seen(string));
            }
        });
    }

    /** Writes the header of a {@link PagedString} in place of the string. */
    void putHeader(Bytes payload, long expiresMillis) {
        ExactContext string = ExactContext.seen(leaf -> ElementLeaves.kindOf(leaf) == Kind.STRING);
        add(expiresMillis, draft -> draft.write(PlainLeaves.HEADER, payload, string));
    }

    /** Writes a page in place of the leaves that it has merged. An older one that is left somewhere does no harm. */
    void putPage(Bytes path, Bytes payload, Set<Dot> merged) {
        add(0, draft -> draft.write(path, payload, ExactContext.shown(leaf -> merged.contains(leaf.dot()))));
    }

    /** Writes an element in place of all its leaves. */
    public void put(Kind kind, Element element, long expiresMillis) {
        add(expiresMillis, draft -> put(draft, kind, element));
    }

    /** Adds to the actor's share of a field or score. */
    public void add(Kind kind, Edit.Add change, long expiresMillis) {
        Bytes path = ElementLeaves.sharePath(kind, change.result().name());
        BigInteger whole = change.amount().toBigInteger();
        add(expiresMillis, draft -> {
            if (kind.hasScores()) {
                addToShare(draft, path, change.amount());
            } else if (whole.bitLength() >= Long.SIZE || !increase(draft, path, whole.longValue())) {
                put(draft, kind, change.result());
            }
        });
    }

    /** Adds to the actor's decimal share of the string. If that would not give the result, the result is put. */
    public void addDecimalToString(BigDecimal amount, Bytes result, long expiresMillis) {
        ExactContext.Part string = leaf -> ElementLeaves.kindOf(leaf) == Kind.STRING;
        add(expiresMillis, draft -> {
            if (!addToDecimal(draft, string, PlainLeaves.DECIMAL, amount)) {
                draft.write(Bytes.EMPTY, result, ExactContext.seen(string));
            }
        });
    }

    /** The same for a field. */
    public void addDecimal(Edit.AddDecimal change, long expiresMillis) {
        Bytes name = change.result().name();
        ExactContext.Part field = Place.at(ElementLeaves.pathOf(Kind.HASH, name));
        add(expiresMillis, draft -> {
            if (!addToDecimal(draft, field, ElementLeaves.decimalPath(name), change.amount())) {
                put(draft, Kind.HASH, change.result());
            }
        });
    }

    /** A step of an {@link Update}. */
    public void apply(Step step, long expiresMillis) {
        add(expiresMillis, step::apply);
    }

    /** Gives the live leaves another expiry, under their dots. */
    public void renew(long expiresMillis) {
        add(
                expiresMillis,
                draft -> draft.renew(
                        draft.leaves(leaf -> !draft.isExpired(leaf) && isRenewedBy(leaf, expiresMillis)), List.of()));
    }

    /** Replaces the expiry marks. The mark also reaches the leaves that this replica has not seen. */
    public void expiryMark(long expiresMillis) {
        add(expiresMillis, draft -> {
            draft.role(ExpiryRole.SETS);
            draft.write(Marks.EXPIRY, Bytes.EMPTY, shownAt(Marks.EXPIRY));
        });
    }

    /** Adds an {@linkplain EndMarks end mark}, in place of those that end nothing else. */
    public void endMark(DotSet clock, long lastMillis) {
        ExactContext covered = ExactContext.shown(
                leaf -> Marks.isEnd(leaf) && leaf.isExpiredAt(lastMillis) && clock.containsAll(EndMarks.clockOf(leaf)));
        add(lastMillis, draft -> {
            draft.role(ExpiryRole.OWN);
            draft.write(EndMarks.PATH, EndMarks.payloadOf(clock), covered);
        });
    }

    /** Whether a renewal changes a live leaf. Heads are written again instead. */
    public static boolean isRenewedBy(Leaf leaf, long expiresMillis) {
        return leaf.expiresMillis() != expiresMillis
                && LargeCollections.headOf(leaf) == null
                && !RemoveWinsSet.isRemoval(leaf.path(), leaf.payload());
    }

    /** Replaces the heads of a kind. An older head that is left somewhere does no harm. */
    public void head(Kind kind, DotSet clock, long expiresMillis) {
        Bytes path = LargeCollections.headPath(kind);
        add(expiresMillis, draft -> draft.write(path, LargeCollections.encode(clock), shownAt(path)));
    }

    public void removeHeads(Kind kind) {
        remove(leaf -> LargeCollections.headOf(leaf) == kind);
    }

    /** Replaces all of a control row by a clear mark, which must cover what the marks before it do. */
    public void clearMark(DotSet cleared) {
        Bytes payload = LargeCollections.encode(cleared);
        add(0, draft -> draft.write(LargeCollections.CLEAR_MARK, payload, ExactContext.seen(_ -> true)));
    }

    /** The same, but the deadline stays for the elements that the mark does not cover. */
    public void partialClearMark(DotSet cleared) {
        Bytes payload = LargeCollections.encode(cleared);
        ExactContext marks = ExactContext.seen(leaf -> !leaf.path().equals(LargeCollections.DEADLINE));
        add(0, draft -> draft.write(LargeCollections.CLEAR_MARK, payload, marks));
    }

    public void sweptMark(DotSet clock) {
        Bytes path = LargeCollections.SWEPT_MARK;
        add(0, draft -> draft.write(path, LargeCollections.encode(clock), shownAt(path)));
    }

    /** Removes clear marks and swept marks. */
    public void removeMarks() {
        remove(leaf -> !leaf.path().equals(LargeCollections.DEADLINE));
    }

    /** Sets the deadline, or removes it for 0. */
    public void deadline(long millis) {
        ExactContext seen = ExactContext.seen(Place.at(LargeCollections.DEADLINE));
        add(millis, draft -> {
            if (millis == 0) {
                draft.remove(seen);
            } else {
                draft.write(LargeCollections.DEADLINE, Bytes.EMPTY, seen);
            }
        });
    }

    private static ExactContext shownAt(Bytes path) {
        return ExactContext.shown(Place.at(path));
    }

    /* An older leaf of a member says the same, and one of a list element is hidden by its time. Shares would count. */
    private static void put(Draft draft, Kind kind, Element element) {
        ExactContext.Part leaves = Place.at(ElementLeaves.pathOf(kind, element.name()));
        draft.write(
                ElementLeaves.valuePath(kind, element.name()),
                ElementLeaves.payloadOf(kind, element),
                kind.hasIncrements() ? ExactContext.seen(leaves) : ExactContext.shown(leaves));
    }

    private static boolean increase(Draft draft, Bytes path, long amount) {
        try {
            Counter.increase(draft, path, amount, true);
            return true;
        } catch (ImpossibleChangeException e) {
            return false;
        }
    }

    private static boolean addToDecimal(Draft draft, ExactContext.Part value, Bytes path, BigDecimal amount) {
        boolean addsUp =
                !ElementLeaves.hidesIncrements(draft.leaves(leaf -> value.holds(leaf) && !draft.isExpired(leaf)), path);
        if (addsUp) {
            addToShare(draft, path, amount);
        }
        return addsUp;
    }

    private static void addToShare(Draft draft, Bytes path, BigDecimal amount) {
        ExactContext.Part own = Counter.shareOf(draft.actor(), path);
        BigDecimal sum = amount;
        for (Leaf leaf : draft.leaves(own)) {
            sum = draft.isExpired(leaf) ? sum : sum.add(ElementLeaves.decodeShare(leaf.payload()));
        }
        draft.writeShare(path, ElementLeaves.encodeShare(sum), amount.stripTrailingZeros());
    }
}
