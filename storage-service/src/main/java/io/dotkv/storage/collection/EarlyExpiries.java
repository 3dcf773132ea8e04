package io.dotkv.storage.collection;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.EndMarks;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a command finds expired in its key, and no {@linkplain EndMarks end mark} has ended yet. A home whose clock is
 * behind, or is set back, would show it again. So even a read writes that mark, once. Fields get it only while the
 * clock of another replica is behind their expiry, or each read of a hash with steadily expiring fields would write.
 *
 * @param keyMillis the last such expiry in the row of the key that no mark has ended yet; 0 for none
 * @param fieldMillis the same for the fields
 * @param rewritten the ended fields that the command writes anew
 */
public record EarlyExpiries(long keyMillis, long fieldMillis, List<Bytes> rewritten) {

    static final EarlyExpiries NONE = new EarlyExpiries(0, 0, List.of());

    /**
     * What a command knows of the other homes.
     *
     * @param reachedMillis gives a wall time that all of them have reached
     * @param mayWrite whether the command has passed the holders of its key as a write
     * @param trustsClocks whether marks cost too much, because the command is part of a listing or a storage is full
     */
    public record OtherHomes(LongSupplier reachedMillis, boolean mayWrite, boolean trustsClocks) {

        /** The expiry of a key needs a mark if it is after this time. */
        long marksSinceMillis() {
            return trustsClocks ? reachedMillis.getAsLong() : 0;
        }
    }

    /** A read has to run again as a write. It has changed nothing. */
    public static final class MustWriteException extends RuntimeException {
        MustWriteException() {
            super(null, null, false, false);
        }
    }

    /** Whether a read of this row of a key has to write a mark. */
    public static boolean areIn(Row row, long nowMillis) {
        return lastIn(row, nowMillis, () -> 0) != 0;
    }

    private static long lastIn(Row row, long nowMillis, LongSupplier sinceMillis) {
        boolean hasExpired = false;
        for (int at = 0; at < row.leaves().size(); at++) {
            hasExpired |= row.leaves().get(at).isExpiredAt(nowMillis);
        }
        long last = 0;
        if (hasExpired) {
            for (Leaf leaf : row.liveAt(sinceMillis.getAsLong()).leaves()) {
                if (leaf.isExpiredAt(nowMillis) && EndMarks.mayEnd(leaf, row)) {
                    last = Math.max(last, leaf.expiresMillis());
                }
            }
        }
        return last;
    }

    /**
     * Looks at a key on which a command has just made an edit.
     *
     * @param homes null if the command writes no mark
     * @throws MustWriteException if the command needs a mark, and may not write
     */
    static EarlyExpiries of(StoredKey state, Edit edit, @Nullable OtherHomes homes) {
        if (!state.isRead()) {
            return NONE;
        }
        LongSupplier reached = homes == null ? state::nowMillis : homes.reachedMillis;
        long keyMillis = homes == null ? 0 : lastIn(state.row(), state.nowMillis(), homes::marksSinceMillis);
        LargeCollection hash = LargeCollections.hasHead(state.row())
                        && Iterables.any(state.live(), leaf -> LargeCollections.headOf(leaf) == Kind.HASH)
                ? state.collection(Kind.HASH).rows()
                : null;
        EarlyExpiries early = keyMillis == 0 ? NONE : new EarlyExpiries(keyMillis, 0, List.of());
        if (hash != null && hash.index().hasExpiring()) {
            long reachedMillis = Math.min(reached.getAsLong(), state.nowMillis());
            early = new EarlyExpiries(
                    keyMillis,
                    hash.lastUnmarkedAfter(reachedMillis),
                    edit.elements().sequencedKeySet().stream()
                            .filter(name -> edit.kind() == Kind.HASH && hash.hasEndedEarly(name, reachedMillis))
                            .toList());
        }
        if (!early.areNone() && homes != null && !homes.mayWrite) {
            throw new MustWriteException();
        }
        return early;
    }

    /** The time by which a write deletes the ended leaves of a key's row. It is later than now if a mark says so. */
    static long endMillis(Row row, long nowMillis) {
        if (EndMarks.in(row, nowMillis).areNone()) {
            return nowMillis;
        }
        Row live = row.liveAt(nowMillis);
        return row.shown().leaves().stream()
                .filter(leaf -> live.leaf(leaf.dot()).isEmpty())
                .mapToLong(Leaf::expiresMillis)
                .reduce(nowMillis, Math::max);
    }

    /** Up to which time a command that changes nothing has to mark expiries; 0 if it needs no mark. */
    long markMillis() {
        return Math.max(keyMillis, fieldMillis);
    }

    boolean areNone() {
        return markMillis() == 0;
    }

    /** Begins a write, before its edit is planned. That plan deletes the ended leaves of the key's row. */
    void plan(KeyWrite write, StoredKey state) {
        for (Bytes name : rewritten) {
            write.element(Kind.HASH, name).remove(_ -> true);
            Row stored = new Row(write.leavesOf(Kind.HASH, name), state.row().context());
            if (Iterables.any(state.row().leaves(), leaf -> ElementLeaves.hasLost(leaf, stored))) {
                write.inline().remove(leaf -> ElementLeaves.hasLost(leaf, stored));
            }
        }
        if (fieldMillis != 0) {
            write.endMark(fieldMillis);
        }
    }
}
