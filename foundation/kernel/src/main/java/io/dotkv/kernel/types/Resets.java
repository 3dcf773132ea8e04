package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adds to a write a <i>record</i> for leaves that the write removes, so that no concurrent write undoes the removal.
 *
 * <ul>
 *   <li>Removing a share of another actor adds a {@linkplain Cancels cancel} of its amount. The actor may have written
 *       a later version of the share, which has that amount too.
 *   <li>Removing a value that a command has written adds a {@linkplain Marks removal mark}, unless a newer value takes
 *       its place. An older value may be on its way, and must not show.
 * </ul>
 *
 * A write keeps the existing records, unless it makes them needless. A record is written as already expired, but has
 * its effect for as long as it is stored. So the cleanup of expired leaves frees the remaining records.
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
     * The write with its records, which take the dots that follow the last event of the write.
     *
     * @param before the row at the replica where the write begins
     */
    public static Delta recorded(Delta write, Row before, Concurrency concurrency, long wallMillis) {
        Actor own = write.events().getLast().actor();
        for (Leaf leaf : before.leaves()) {
            LeafKind kind = LeafKind.of(leaf);
            if (kind.isRecord()
                    || kind == LeafKind.EXPIRY_MARK
                    || kind == LeafKind.END_MARK
                    || (needsRecord(leaf, own, concurrency) && write.context().contains(leaf.dot()))) {
                return new Resets(write, before.leaves()).complete(concurrency, wallMillis);
            }
        }
        return write;
    }

    private static boolean needsRecord(Leaf leaf, Actor own, Concurrency concurrency) {
        return switch (LeafKind.of(leaf)) {
            case SHARE -> concurrency.mayContinue(leaf.dot(), own);
            case VALUE, HEADER -> concurrency.mayHaveLoser(leaf, own) && competes(leaf);
            case SURPLUS_CANCEL, RESET_CANCEL, EXPIRY_MARK, END_MARK, REMOVAL_MARK -> false;
            case HEAD, CLEAR_MARK, DEADLINE, SWEPT_MARK, PAGE -> false;
        };
    }

    /**
     * Whether a leaf is a string, field or score that a command has written. Of such values only the newest counts. A
     * leaf whose role {@code isOwn()} has an expiry of its own, which means that no command has written it. A
     * HyperLogLog does not compete, because concurrent ones are merged.
     */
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

    /** Whether a removed value needs no mark, because a value that stays or another mark hides all older values. */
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

    /**
     * Whether this write removes a leaf because it has become needless. That can be a record, or an expiry mark. An
     * expiry mark is needless if only marks and cancels remain, so that no value is left to expire.
     */
    private boolean isObsolete(Leaf leaf) {
        return switch (LeafKind.of(leaf)) {
            case EXPIRY_MARK, END_MARK ->
                after.stream().allMatch(other -> LeafKind.of(other).describesOthers());
            case REMOVAL_MARK -> isMarkObsolete(leaf);
            case RESET_CANCEL -> isResetObsolete(leaf);
            case VALUE, SHARE, SURPLUS_CANCEL, HEAD, CLEAR_MARK, DEADLINE, SWEPT_MARK, HEADER, PAGE -> false;
        };
    }

    /** Whether a new mark or value replaces a removal mark. The old mark stays if it still hides a value in the row. */
    private boolean isMarkObsolete(Leaf mark) {
        return after.stream().noneMatch(value -> Marks.hides(mark, value))
                && (records.stream().anyMatch(newer -> newer.path().equals(mark.path()))
                        || write.leaves().stream().anyMatch(value -> Marks.concerns(mark, value) && competes(value)));
    }

    /**
     * Whether the cancel of an earlier reset is needless. It is if a new cancel subtracts at least as much. It also is
     * if the actor of the cancelled share removes the cancel, and no remaining share has the cancelled amount.
     */
    private boolean isResetObsolete(Leaf reset) {
        return records.stream().anyMatch(further -> CancelLeaves.isReset(further) && Cancels.isWithin(reset, further))
                || (Cancels.shareOf(reset).actor().equals(own)
                        && removed.contains(reset)
                        && !Cancels.isInForce(reset, after));
    }
}
