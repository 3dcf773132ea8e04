package io.dotkv.storage.collection;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.RowEdit;
import io.dotkv.storage.replica.store.DueLeaves;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * What a command finds expired in its key, while the clock of another replica may not have reached that expiry. The
 * next home would show it again, so even a read removes it by a write. With clocks that agree, that concerns only the
 * first milliseconds after an expiry. Values that puts and updates have written are left alone.
 *
 * <p>Another region may have renewed what seems expired here. So with regions, a command removes only what it writes
 * over.
 *
 * @param ofKey whether the row of the key has such leaves
 * @param fields the rows of such fields, with their undeleted leaves
 */
public record EarlyExpiries(boolean ofKey, List<Row> fields) {

    static final EarlyExpiries NONE = new EarlyExpiries(false, List.of());

    /** One command removes so many fields beside those that it names. */
    private static final int MAX_FIELDS = 1_000;

    /** @param peerMillis gives a wall time that all possible homes have reached. It is rarely called */
    public static boolean areIn(Row row, long nowMillis, LongSupplier peerMillis) {
        boolean hasExpired = false;
        for (int at = 0; at < row.leaves().size(); at++) {
            hasExpired |= row.leaves().get(at).isExpiredAt(nowMillis);
        }
        if (!hasExpired) {
            return false;
        }
        long reachedMillis = peerMillis.getAsLong();
        if (Iterables.all(row.leaves(), leaf -> leaf.isExpiredAt(reachedMillis) || !leaf.isExpiredAt(nowMillis))) {
            return false;
        }
        DueLeaves due = new DueLeaves(row);
        List<Leaf> early = new ArrayList<>(due.endedAt(nowMillis));
        early.removeAll(due.endedAt(reachedMillis));
        return Iterables.any(early, leaf -> !leaf.role().isOwn());
    }

    /**
     * What a command knows of the other homes.
     *
     * @param reachedMillis gives a wall time that all of them have reached
     * @param mayWrite whether the command has passed the holders of its key as a write
     */
    public record OtherHomes(LongSupplier reachedMillis, boolean mayWrite) {}

    /** A read has to run again as a write. It has changed nothing. */
    public static final class MustWriteException extends RuntimeException {
        MustWriteException() {
            super(null, null, false, false);
        }
    }

    /**
     * Looks at a key on which a command has just made an edit.
     *
     * @throws MustWriteException if the command has something to remove, and may not write
     */
    static EarlyExpiries of(StoredKey state, Edit edit, OtherHomes homes, CollectionPorts.Peers peers) {
        if (!state.isRead()) {
            return NONE;
        }
        LargeCollection hash = LargeCollections.hasHead(state.row())
                        && Iterables.any(state.live(), leaf -> LargeCollections.headOf(leaf) == Kind.HASH)
                ? state.collection(Kind.HASH).rows()
                : null;
        List<Row> fields =
                hash == null ? List.of() : hash.expiredSince(homes.reachedMillis, peers.hasFar() ? 0 : MAX_FIELDS);
        if (!fields.isEmpty() && peers.hasFar()) {
            fields = fields.stream()
                    .filter(field -> edit.elements().containsKey(nameOf(field)))
                    .toList();
        }
        boolean ofKey = areIn(state.row(), state.nowMillis(), homes.reachedMillis) && !peers.hasFar();
        if (!ofKey && fields.isEmpty()) {
            return NONE;
        } else if (!homes.mayWrite) {
            throw new MustWriteException();
        }
        return new EarlyExpiries(ofKey, fields);
    }

    private static Bytes nameOf(Row field) {
        return ElementLeaves.nameOf(field.leaves().getFirst());
    }

    boolean areNone() {
        return !ofKey && fields.isEmpty();
    }

    /**
     * Adds the removals to a write, before its edit is planned. That plan deletes the ended leaves of the key's row.
     */
    void plan(KeyWrite write, Edit edit, StoredKey state) {
        for (Row field : fields) {
            Bytes name = nameOf(field);
            RowEdit row = write.element(Kind.HASH, name);
            row.remove(_ -> true);
            if (!edit.elements().containsKey(name)) {
                row.endMark(state.nowMillis());
            }
            Row stored = new Row(write.leavesOf(Kind.HASH, name), field.context());
            if (Iterables.any(state.row().leaves(), leaf -> ElementLeaves.hasLost(leaf, stored))) {
                write.inline().remove(leaf -> ElementLeaves.hasLost(leaf, stored));
            }
        }
        if (ofKey && edit.isEmpty()) {
            write.inline().endMark(state.nowMillis());
        }
    }
}
