package io.dotkv.transfer;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.DataType;
import io.dotkv.client.data.Page;
import io.dotkv.client.keys.ContentEntry;
import io.dotkv.client.keys.GetResult;
import io.dotkv.client.keys.KeyResult;
import io.dotkv.client.keys.Keys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A key that only {@code INCR} has written is a counter for a scan, and a plain value for a get. A dump has it as the
 * value: loaded as a counter, it would stand beside the value of a later put.
 */
final class IncrementedKeys {
    private IncrementedKeys() {}

    static Page<DumpEntry> asValues(Keys<Bytes, Bytes> keys, Page<ContentEntry<Bytes, Bytes>> page) {
        List<Bytes> counters = page.items().stream()
                .filter(entry -> entry.content().types().equals(Set.of(DataType.COUNTER)))
                .map(ContentEntry::key)
                .toList();
        Map<Bytes, DumpEntry> values = new HashMap<>();
        for (KeyResult<Bytes, GetResult<Bytes>> read : keys.getMany(counters)) {
            read.get().stored().stream()
                    .findFirst()
                    .ifPresent(value ->
                            values.put(read.key(), DumpEntry.plain(read.key(), value.value(), value.expiresAt())));
        }
        return new Page<>(
                page.items().stream()
                        .map(entry -> values.getOrDefault(entry.key(), new DumpEntry(entry.key(), entry.content())))
                        .toList(),
                page.nextToken());
    }
}
