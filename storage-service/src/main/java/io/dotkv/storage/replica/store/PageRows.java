package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import java.util.List;
import java.util.function.Consumer;

/** Reads all pages of the string of a key, for readers that want it as a plain value. */
public record PageRows(PartitionStore store, View view, long wallMillis) {
    /** Passes on the live leaves of each element row. */
    public void forEachPage(Key key, Consumer<List<Leaf>> taker) throws DamagedRowException {
        Bytes control = new ElementRows(key, Kind.STRING).control().bytes();
        LiveElements counted = liveOf(key);
        try (Cursor rows = store.rows(view, control, control)) {
            while (rows.next()) {
                taker.accept(counted.in(PartitionStore.decode(EngineKeys.keyOf(rows.key()), rows.value()))
                        .leaves());
            }
        }
    }

    /** Which pages count at present. */
    public LiveElements liveOf(Key key) throws DamagedRowException {
        return LiveElements.of(store.row(view, new ElementRows(key, Kind.STRING).control()), wallMillis);
    }
}
