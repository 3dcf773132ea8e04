package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the decoded rows of a replica, including the absent ones. Every row that the engine gets passes {@link
 * #written}, so a cached row is the stored one. Only the shard reads the cache. Readers, pulls and scrubs read the
 * engine, and so find damage.
 *
 * <p>A row enters when it is read repeatedly, or by a script. A write never adds a row, so keys that are used once
 * neither fill the cache nor burden the garbage collector.
 *
 * <p>One thread, the shard's.
 */
public final class HotRows {
    private final HotRowTable table;
    private HotRowTable.Owner owner = new HotRowTable.Owner();
    private boolean keepsEveryRead;

    public HotRows(HotRowTable table) {
        this.table = table;
    }

    /** The stored row, {@link Row#EMPTY} if there is none, or null if that is not known. */
    public @Nullable Row get(Key key) {
        return table.get(owner, key);
    }

    /** Sets whether a row enters at its first read. */
    public void keepEveryRead(boolean keeps) {
        keepsEveryRead = keeps;
    }

    /** This row was just read from the engine. */
    public void read(Key key, Row row) {
        if (keepsEveryRead || table.countRead(key)) {
            table.put(owner, key, row);
        }
    }

    /** The engine has this row after the batch that is being made. If that fails, the cache is to be cleared. */
    void written(Key key, Row row) {
        if (get(key) != null) {
            table.put(owner, key, row);
        }
    }

    /** Forgets all rows, because the engine may have others. Their memory is reused as other rows enter. */
    public void clear() {
        owner = new HotRowTable.Owner();
    }
}
