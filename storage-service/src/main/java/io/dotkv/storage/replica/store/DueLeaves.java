package io.dotkv.storage.replica.store;

import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.KeyExpiry;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Cancels;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Says when the <i>expiry sweep</i>, the job of a replica that removes expired leaves, may remove the leaves of a row.
 * This class changes nothing.
 *
 * <p>A leaf goes at the {@linkplain KeyExpiry expiry of its key}, which can differ from the expiry that is stored in
 * the leaf. For example, {@code HSET} stores the expiry that it sees, and a concurrent {@code EXPIRE} sets another. The
 * <i>shown</i> row is the row as readers see it: without marks and the values that they hide, and with the expiry of
 * the key in each leaf that follows that expiry.
 */
public final class DueLeaves {
    private final Row row;
    private final Row shown;
    private final boolean isAsStored;
    private final KeptAttempts kept;

    public DueLeaves(Row row) {
        this.row = row;
        this.shown = row.shown();
        this.isAsStored = shown.leaves().equals(row.leaves());
        this.kept = new KeptAttempts(shown);
    }

    /**
     * The first wall time at which a leaf goes or must be {@linkplain #renewed renewed}; 0 for never. A leaf must be
     * renewed when its stored expiry comes while its key lives on.
     */
    public long firstMillis() {
        long first = 0;
        for (Leaf leaf : row.leaves()) {
            Leaf seen = shownAs(leaf);
            if (CancelLeaves.isReset(leaf)) {
                first = earlier(first, Cancels.isInForce(leaf, row.leaves()) ? 0 : leaf.expiresMillis());
            } else if (seen == null) {
                first = earlier(
                        first, isLoneExpiry(leaf) ? Math.max(1, leaf.time().millis()) : leaf.expiresMillis());
            } else {
                first = earlier(first, kept.expiryOf(seen));
                first = earlier(first, seen.expiresMillis() == leaf.expiresMillis() ? 0 : leaf.expiresMillis());
            }
        }
        return first;
    }

    private static long earlier(long one, long other) {
        return one == 0 || other == 0 ? one + other : Math.min(one, other);
    }

    private @Nullable Leaf shownAs(Leaf leaf) {
        return isAsStored ? leaf : shown.leaf(leaf.dot()).orElse(null);
    }

    private boolean isLoneExpiry(Leaf leaf) {
        return Marks.isExpiry(leaf) && shown.leaves().isEmpty();
    }

    /** The leaves that readers could see, and that have expired by a wall time. */
    public List<Leaf> endedAt(long wallMillis) {
        Row remaining = kept.remainingAt(wallMillis);
        return row.leaves().stream()
                .filter(leaf -> shownAs(leaf) != null
                        && !CancelLeaves.isReset(leaf)
                        && remaining.leaf(leaf.dot()).isEmpty())
                .toList();
    }

    /**
     * The leaves that a sweep at a wall time must keep.
     *
     * @param isOver tells for the cancel of a reset whether the actor of the removed share can add to it no more
     */
    public List<Leaf> remainingAt(long wallMillis, Predicate<Leaf> isOver) {
        Row live = kept.remainingAt(wallMillis);
        List<Leaf> remaining = new ArrayList<>();
        for (Leaf leaf : row.leaves()) {
            boolean isUnexpired = !leaf.isExpiredAt(wallMillis);
            boolean isLive = live.leaf(leaf.dot()).isPresent();
            boolean stays = switch (LeafKind.of(leaf)) {
                case RESET_CANCEL -> isUnexpired || Cancels.isInForce(leaf, live.leaves()) || !isOver.test(leaf);
                case SURPLUS_CANCEL -> shownAs(leaf) == null ? isUnexpired : isLive;
                case EXPIRY_MARK -> isUnexpired && !live.leaves().isEmpty();
                case END_MARK, REMOVAL_MARK -> isUnexpired;
                case VALUE, SHARE, HEAD, CLEAR_MARK, DEADLINE, SWEPT_MARK, HEADER, PAGE -> isLive;
            };
            if (stays) {
                remaining.add(leaf);
            }
        }
        return remaining;
    }

    /**
     * Whether the sweep of this row must be an event. Usually it is none, because each replica removes the same leaves
     * by itself. That fails if a leaf goes before its stored expiry, or stays with another expiry than the stored one.
     * A replica that lacks the leaf which has set the key's expiry would then decide differently. Without an event,
     * replicas with equal clocks could differ for ever.
     */
    public boolean needsEvent(List<Leaf> remaining, long wallMillis) {
        Row after = new Row(remaining, row.context());
        return row.leaves().stream()
                .anyMatch(leaf -> after.leaf(leaf.dot()).isPresent() ? differs(leaf) : !leaf.isExpiredAt(wallMillis));
    }

    private boolean differs(Leaf leaf) {
        Leaf seen = shownAs(leaf);
        return seen != null && seen.expiresMillis() != leaf.expiresMillis() && !CancelLeaves.isReset(leaf);
    }

    /**
     * Returns the leaves with the expiry of their key stored in each, by a renewal. The renewal gets a time just before
     * that of the newest leaf that has set the key's expiry, so that this leaf still decides the expiry.
     */
    public List<Leaf> renewed(List<Leaf> remaining, Dot event) {
        Leaf setter = KeyExpiry.setterIn(row.leaves());
        HybridTime set =
                setter == null ? HybridTime.ZERO : KeyExpiry.stampOf(setter).time();
        HybridTime before = set.equals(HybridTime.ZERO) ? set : set.previous();
        return remaining.stream()
                .map(leaf -> {
                    Leaf seen = shownAs(leaf);
                    Renewal last = leaf.renewal();
                    return seen == null || !differs(leaf)
                            ? leaf
                            : leaf.expiring(
                                    seen.expiresMillis(),
                                    new Renewal(event, last == null ? before : before.above(last.time())));
                })
                .toList();
    }
}
