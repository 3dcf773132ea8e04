package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.View;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ordinary keys of a replica that have expired since it last looked. It reads the marks of the {@link
 * ExpiryIndex} as their grace begins, long before the sweep does, and writes nothing.
 *
 * <p>One thread, the shard's.
 */
public final class ExpiryNotices {

    private final RowSource rows;
    private final View view;
    private final EngineKeys keys;

    /** Where the marks that have not been read begin; null for those from {@link #unreadMillis} on. */
    private byte @Nullable [] unread;

    /** 0 before the first call. */
    private long unreadMillis;

    /** Reads the stored row of a key. */
    @FunctionalInterface
    public interface RowSource {

        Row row(Key key) throws DamagedRowException;
    }

    public ExpiryNotices(RowSource rows, View view, EngineKeys keys) {
        this.rows = rows;
        this.view = view;
        this.keys = keys;
    }

    /** Nobody wants to hear of what has expired up to now. */
    public void skip(long wallMillis) {
        unread = null;
        unreadMillis = Math.max(unreadMillis, ExpiryIndex.dueMillis(wallMillis) + 1);
    }

    /** Tells of the keys among so many marks. Returns how many it has read. */
    public int tell(long wallMillis, int limit, ExpiryListener listener, RowListener changes) {
        long endMillis = ExpiryIndex.dueMillis(wallMillis) + 1;
        int read = 0;
        if (unreadMillis != 0 && unreadMillis < endMillis) {
            byte[] from = unread != null ? unread : keys.due(unreadMillis, Bytes.EMPTY);
            Set<ElementRows> toldHashes = new HashSet<>();
            try (Cursor marks = view.scan(from, keys.due(endMillis, Bytes.EMPTY))) {
                for (; marks.next(); read++) {
                    if (read >= limit) {
                        unread = marks.key();
                        return read;
                    }
                    ExpiryIndex.Mark mark = EngineKeys.markOf(marks.key());
                    if (changes.isListening()) {
                        tellChange(mark, changes);
                    }
                    if (!mark.key().isInternal() && hasExpired(mark, wallMillis)) {
                        listener.expired(mark.key().bytes(), false);
                    }
                    ElementRows hash = ElementRows.of(mark.key());
                    if (hash != null && !toldHashes.contains(hash) && hasFieldExpired(hash, mark, wallMillis)) {
                        toldHashes.add(hash);
                        listener.fieldsExpired(hash.owner().bytes());
                    }
                }
            } catch (DamagedDataException e) {
                // The engine has noted it, and is rebuilt at the next start.
            }
        }
        skip(wallMillis);
        return read;
    }

    /** A row that was overwritten unread has left another mark behind, which does not count. */
    private boolean hasExpired(ExpiryIndex.Mark mark, long wallMillis) {
        try {
            Row row = rows.row(mark.key());
            return ExpiryIndex.dueMillis(mark.key(), row) == mark.millis()
                    && row.liveAt(wallMillis).leaves().isEmpty();
        } catch (DamagedRowException e) {
            // The sweep reports it.
            return false;
        }
    }

    /** A field whose hash was deleted or has expired before it does not count. */
    private boolean hasFieldExpired(ElementRows hash, ExpiryIndex.Mark mark, long wallMillis) {
        if (hash.kind() != Kind.HASH || hash.isControl(mark.key()) || !hasExpired(mark, wallMillis)) {
            return false;
        }
        try {
            LiveElements before =
                    LiveElements.of(rows.row(hash.control()), mark.millis() - ExpiryIndex.GRACE_MILLIS - 1);
            return !before.in(rows.row(mark.key())).leaves().isEmpty();
        } catch (DamagedRowException e) {
            // The sweep reports it.
            return false;
        }
    }

    /** A key also changes when only one of its values or fields expires. */
    private static void tellChange(ExpiryIndex.Mark mark, RowListener changes) {
        Key key = Objects.requireNonNullElse(ElementRows.ownerOf(mark.key()), mark.key());
        if (!key.isInternal()) {
            changes.changed(List.of(new RowListener.Notice(key.bytes(), false, List.of())));
        }
    }
}
