package io.dotkv.storage.expiry;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.ExpiryListener.Expiry;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.collection.CollectionPorts;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.ExpiryIndex.Mark;
import io.dotkv.storage.replica.write.RowSummary;
import io.dotkv.storage.replica.write.Staging;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells of the ordinary keys and the fields of hashes that expire at a replica, each once. It reads the marks of the
 * {@link ExpiryIndex} as their grace begins, long before the sweep does. Two expiries would escape that, and are told
 * when their change is staged: one whose leaves a later write replaces before the mark is read, and one that arrives
 * after its place in the index was read.
 *
 * <p>One thread, the shard's.
 */
public final class ExpiryNotices implements Staging.Preview {

    /** An expiry that arrives later than this comes by a repair, and another replica has told of it. */
    private static final long LATEST_ARRIVAL_MILLIS = 3_000;

    private final CollectionPorts ports;
    private final ExpiryIndex index;
    private final View view;
    private final EngineKeys keys;
    private ExpiryListener listener = ExpiryListener.NONE;

    /** Where the marks that have not been read begin; null for those from {@link #unreadMillis} on. */
    private byte @Nullable [] unread;

    /** 0 before the first call. */
    private long unreadMillis;

    /** The time and the hash of the last fields that were told. Fields that expire together are told once. */
    private @Nullable Mark toldFields;

    ExpiryNotices(CollectionPorts ports, ExpiryIndex index, View view, EngineKeys keys) {
        this.ports = ports;
        this.index = index;
        this.view = view;
        this.keys = keys;
    }

    /** Nobody wants to hear of what has expired up to now, or until the next call of {@link #tell}. */
    public void skip(long wallMillis) {
        listener = ExpiryListener.NONE;
        passTo(wallMillis);
    }

    private void passTo(long wallMillis) {
        unread = null;
        unreadMillis = Math.max(unreadMillis, ExpiryIndex.dueMillis(wallMillis) + 1);
    }

    /** Tells of the keys among so many marks, and keeps the listener until the next call. Returns how many it read. */
    public int tell(long wallMillis, int limit, ExpiryListener expiries, RowListener changes) {
        listener = expiries;
        long endMillis = ExpiryIndex.dueMillis(wallMillis) + 1;
        int read = 0;
        if (unreadMillis != 0 && unreadMillis < endMillis && index.mayHaveMarkUpTo(endMillis - 1)) {
            byte[] from = unread != null ? unread : keys.due(unreadMillis, Bytes.EMPTY);
            try (Cursor marks = view.scan(from, keys.due(endMillis, Bytes.EMPTY))) {
                for (; marks.next(); read++) {
                    if (read >= limit) {
                        unread = marks.key();
                        return read;
                    }
                    tellOf(EngineKeys.markOf(marks.key()), changes);
                }
            } catch (DamagedDataException e) {
                // The engine has noted it, and is rebuilt at the next start.
            }
        }
        passTo(wallMillis);
        return read;
    }

    private void tellOf(Mark mark, RowListener changes) {
        Bytes strictHash = StrictFieldMarks.hashOf(mark);
        Key owner = Objects.requireNonNullElse(ElementRows.ownerOf(mark.key()), mark.key());
        // A key also changes when only one of its values or fields expires.
        if (changes.isListening() && (strictHash != null || !owner.isInternal())) {
            Bytes changed = strictHash != null ? strictHash : owner.bytes();
            changes.changed(List.of(new RowListener.Notice(changed, strictHash != null, List.of())));
        }
        if (strictHash != null) {
            listener.expired(strictHash, true, Expiry.FIELDS);
        } else if (isWanted(mark.key())) {
            try {
                Row row = ports.rows().row(mark.key()).shown();
                if (hasEndedAt(row, expiryOf(mark)) && tellEnd(mark, row) && isLastField(mark, row)) {
                    listener.expired(owner.bytes(), false, Expiry.EMPTIED_HASH);
                }
            } catch (DamagedRowException e) {
                // The sweep reports it.
            }
        }
    }

    @Override
    public void changing(Key key, @Nullable Row before, @Nullable RowSummary summary, Row stored) {
        if (!isWanted(key)) {
            return;
        }
        Row after = stored.shown();
        try {
            Row old = (before != null ? before : unreadRow(key, summary)).shown();
            for (Mark mark : marksOf(key, old)) {
                if (!isRead(mark) && isReplacedAfterItsEnd(old, after, expiryOf(mark))) {
                    var _ = tellEnd(mark, old);
                }
            }
            for (Mark mark : marksOf(key, after)) {
                if (isLate(mark) && hasEndedAt(after, expiryOf(mark)) && !hasExpiry(old, expiryOf(mark))) {
                    var _ = tellEnd(mark, after);
                }
            }
        } catch (DamagedRowException e) {
            // The sweep reports it.
        }
    }

    /** Stages the marks for the fields of the strict hashes that a batch changes. */
    public void markStrictFields(Staging staging) {
        staging.changes().forEach((row, change) -> {
            for (Mark added : StrictFieldMarks.move(index, row, change)) {
                if (isLate(added)) {
                    listener.expired(Objects.requireNonNull(StrictFieldMarks.hashOf(added)), true, Expiry.FIELDS);
                }
            }
        });
    }

    /** Whether somebody listens, and this is the row of a client's key or of a field. */
    private boolean isWanted(Key row) {
        if (listener.equals(ExpiryListener.NONE)) {
            return false;
        }
        ElementRows collection = ElementRows.of(row);
        return collection == null ? !row.isInternal() : collection.kind() == Kind.HASH && !collection.isControl(row);
    }

    /** The old row as far as its expiry goes. */
    private Row unreadRow(Key key, @Nullable RowSummary summary) throws DamagedRowException {
        if (summary != null) {
            return summary.outline();
        }
        return index.isEmpty() ? Row.EMPTY : ports.rows().row(key);
    }

    private static List<Mark> marksOf(Key key, Row row) {
        return row.leaves().stream()
                .mapToLong(Leaf::expiresMillis)
                .filter(millis -> millis != 0)
                .distinct()
                .mapToObj(millis -> new Mark(ExpiryIndex.dueMillis(millis), key))
                .toList();
    }

    private static long expiryOf(Mark mark) {
        return mark.millis() - ExpiryIndex.GRACE_MILLIS;
    }

    private boolean isRead(Mark mark) {
        return unread == null
                ? mark.millis() < unreadMillis
                : Arrays.compareUnsigned(keys.due(mark.millis(), mark.key().bytes()), unread) < 0;
    }

    private boolean isLate(Mark mark) {
        return isRead(mark) && mark.millis() > unreadMillis - LATEST_ARRIVAL_MILLIS;
    }

    private static boolean hasExpiry(Row row, long millis) {
        return row.leaves().stream().anyMatch(leaf -> leaf.expiresMillis() == millis);
    }

    /** Whether the last of the leaves that were written before a time has expired at that time. */
    private static boolean hasEndedAt(Row row, long millis) {
        return hasExpiry(row, millis)
                && row.leaves().stream().allMatch(leaf -> leaf.isExpiredAt(millis) || isWrittenSince(leaf, millis));
    }

    private static boolean isWrittenSince(Leaf leaf, long millis) {
        return leaf.time().millis() >= millis && !leaf.isExpiredAt(millis);
    }

    /** The times in the leaves tell whether the change came after the end, however long it took to get here. */
    private static boolean isReplacedAfterItsEnd(Row before, Row after, long millis) {
        return hasEndedAt(before, millis)
                && !hasExpiry(after, millis)
                && after.leaves().stream().allMatch(leaf -> leaf.isExpiredAt(millis) || isWrittenSince(leaf, millis))
                && (before.leaves().stream().anyMatch(leaf -> isWrittenSince(leaf, millis))
                        || after.leaves().stream().anyMatch(leaf -> isWrittenSince(leaf, millis)));
    }

    /** Tells of a key or a field whose row has ended. Returns whether it has told of a field. */
    private boolean tellEnd(Mark mark, Row row) throws DamagedRowException {
        ElementRows hash = ElementRows.of(mark.key());
        if (hash == null) {
            listener.expired(mark.key().bytes(), false, Expiry.KEY);
            return false;
        }
        Mark fields = new Mark(mark.millis(), hash.owner());
        // A field whose hash was deleted or has expired before it does not count.
        if (fields.equals(toldFields)
                || !hasExpiry(
                        LiveElements.of(ports.rows().row(hash.control()), expiryOf(mark) - 1)
                                .in(row),
                        expiryOf(mark))) {
            return false;
        }
        toldFields = fields;
        listener.expired(hash.owner().bytes(), false, Expiry.FIELDS);
        return true;
    }

    private boolean isLastField(Mark mark, Row field) throws DamagedRowException {
        ElementRows hash = Objects.requireNonNull(ElementRows.of(mark.key()));
        List<Leaf> ofKey = ports.rows().row(hash.owner()).liveAt(expiryOf(mark)).leaves();
        return !ofKey.isEmpty()
                && ofKey.stream()
                        .allMatch(leaf ->
                                LargeCollections.headOf(leaf) == Kind.HASH || ElementLeaves.hasLost(leaf, field))
                && ports.indexes().hasOnlyExpired(hash, expiryOf(mark));
    }
}
