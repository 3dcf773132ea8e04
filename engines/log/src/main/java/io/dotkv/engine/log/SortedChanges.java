package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Engine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Turns any batch into one with the same effect, as {@link Engine.Batch#sorted} makes them. */
final class SortedChanges implements Engine.Changes {
    private final List<Map.Entry<byte[], byte[]>> ranges = new ArrayList<>();
    private final NavigableMap<byte[], Optional<byte[]>> keys = new TreeMap<>(Arrays::compareUnsigned);

    private SortedChanges() {}

    static Engine.Batch of(Engine.Batch batch) {
        if (batch.isSorted()) {
            return batch;
        }
        SortedChanges changes = new SortedChanges();
        batch.applyTo(changes);
        return Engine.Batch.sorted(to -> {
            changes.ranges.forEach(range -> to.deleteRange(range.getKey(), range.getValue()));
            changes.keys.forEach((key, value) -> value.ifPresentOrElse(it -> to.put(key, it), () -> to.delete(key)));
        });
    }

    @Override
    public void put(byte[] key, byte[] value) {
        keys.put(key, Optional.of(value));
    }

    @Override
    public void delete(byte[] key) {
        keys.put(key, Optional.empty());
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        keys.subMap(from, to).clear();
        ranges.add(Map.entry(from, to));
    }
}
