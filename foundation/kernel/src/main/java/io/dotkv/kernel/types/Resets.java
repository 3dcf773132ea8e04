package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adds to a write the records of what it takes away, so that no concurrent write brings that back.
 *
 * <ul>
 *   <li>A share of another actor leaves a {@linkplain Cancels cancel} of its amount. The actor may have written a later
 *       version of the share, which has that amount too.
 *   <li>A value that a command has written leaves a {@linkplain Marks removal mark}, unless a newer value takes its
 *       place. An older value may be on its way, and must not show.
 * </ul>
 *
 * A write spares the records that it finds, unless it says at least as much. The sweep of expired leaves frees them.
 *
 * <p>The laws and their reasons: {@code docs/internals/decisions/0204-resets.md}.
 */
public final class Resets {
    private final Delta write;
    private final Actor own;
    private final List<Leaf> before;
    private final List<Leaf> removed = new ArrayList<>();
    private final List<Leaf> after = new ArrayList<>();
    private final List<Leaf> records = new ArrayList<>();

    private Resets(Delta write, List<Leaf> before) {
        this.write = write;
        this.own = write.events().getLast().actor();
        this.before = before;
        Row brought = new Row(write.leaves(), write.context());
        for (Leaf leaf : before) {
            if (brought.leaf(leaf.dot()).isEmpty()) {
                (write.context().contains(leaf.dot()) ? removed : after).add(leaf);
            }
        }
        after.addAll(write.leaves());
    }

    /**
     * The write with its records, which take the dots after its own.
     *
     * @param before the row at the replica where the write begins
     */
    public static Delta recorded(Delta write, Row before, Concurrency concurrency, long wallMillis) {
        Actor own = write.events().getLast().actor();
        for (Leaf leaf : before.leaves()) {
            if (Marks.isMark(leaf)
                    || CancelLeaves.isReset(leaf)
                    || (needsRecord(leaf, own, concurrency) && write.context().contains(leaf.dot()))) {
                return new Resets(write, before.leaves()).complete(concurrency, wallMillis);
            }
        }
        return write;
    }

    private static boolean needsRecord(Leaf leaf, Actor own, Concurrency concurrency) {
        return (concurrency.mayContinue(leaf.dot(), own) && Cancels.isShare(leaf))
                || (concurrency.mayHaveLoser(leaf, own) && competes(leaf));
    }

    /** Whether it is a string, field or score of a command, of which only the newest counts. */
    private static boolean competes(Leaf leaf) {
        if (leaf.role().isOwn() || leaf.path().isEmpty()) {
            return !leaf.role().isOwn() && !HyperLogLog.hasHeader(leaf.payload());
        }
        Kind kind = ElementLeaves.kindOf(leaf);
        return PageLeaves.isHeaderOfValue(leaf)
                || ((kind == Kind.HASH || kind == Kind.SORTED_SET)
                        && leaf.path().array()[leaf.path().length() - 1] == DataType.LAST_WRITE.code());
    }

    private Delta complete(Concurrency concurrency, long wallMillis) {
        long next = write.events().getLast().counter() + 1;
        removed.sort(Leaf.NEWEST_FIRST);
        for (Leaf leaf : removed) {
            if (!needsRecord(leaf, own, concurrency)) {
                continue;
            }
            Dot dot = new Dot(own, next + records.size());
            if (Cancels.isShare(leaf)) {
                records.add(Cancels.resetOf(leaf, dot, wallMillis));
            } else if (!isOutdone(leaf)) {
                records.add(Marks.removalOf(leaf, dot, wallMillis));
            }
        }
        List<Leaf> going = before.stream().filter(this::isObsolete).toList();
        List<Leaf> spared = before.stream()
                .filter(leaf -> Marks.isRecord(leaf) && removed.contains(leaf) && !going.contains(leaf))
                .toList();
        DotSet context = spared.isEmpty() ? write.context() : write.context().sparing(Row.dotsOf(spared), before);
        List<Leaf> leaves = new ArrayList<>(write.leaves());
        leaves.removeAll(going);
        leaves.addAll(records);
        leaves.sort(Comparator.comparing(Leaf::dot));
        List<Dot> events = new ArrayList<>(write.events());
        records.forEach(record -> events.add(record.dot()));
        return new Delta(
                write.key(),
                leaves,
                context.union(Row.dotsOf(going)).union(Row.dotsOf(records)),
                events,
                write.history(),
                write.parts(),
                write.attempt());
    }

    /** Whether a removed value has lost to one that stays, or to one that has a mark. */
    private boolean isOutdone(Leaf value) {
        return after.stream().anyMatch(other -> outdoes(other, value))
                || List.of(before, records).stream()
                        .flatMap(List::stream)
                        .anyMatch(mark -> Marks.isRemoval(mark) && Marks.hides(mark, value));
    }

    private static boolean outdoes(Leaf other, Leaf value) {
        if (!PageLeaves.isHeader(other) && !PageLeaves.isHeader(value)) {
            return other.path().equals(value.path()) && Leaf.NEWEST_FIRST.compare(other, value) < 0;
        }
        return (other.path().isEmpty() || PageLeaves.isHeaderOfValue(other))
                && PlainLeaves.isOfValue(value.path())
                && PlainLeaves.rankOf(other).compareTo(PlainLeaves.rankOf(value)) >= 0;
    }

    /** Whether it is a record that this write makes needless, or an expiry mark of a key that it leaves empty. */
    private boolean isObsolete(Leaf leaf) {
        if (Marks.isExpiry(leaf)) {
            return after.stream().allMatch(other -> Marks.isMark(other) || CancelLeaves.isCancel(other));
        } else if (Marks.isRemoval(leaf)) {
            // A value that the mark hides must not stay without it.
            return after.stream().noneMatch(value -> Marks.hides(leaf, value))
                    && (records.stream().anyMatch(mark -> mark.path().equals(leaf.path()))
                            || write.leaves().stream()
                                    .anyMatch(value -> Marks.concerns(leaf, value) && competes(value)));
        }
        return CancelLeaves.isReset(leaf)
                && (records.stream()
                                .anyMatch(further -> CancelLeaves.isReset(further) && Cancels.isWithin(leaf, further))
                        || (Cancels.shareOf(leaf).actor().equals(own)
                                && removed.contains(leaf)
                                && !Cancels.isInForce(leaf, after)));
    }
}
