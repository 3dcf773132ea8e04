package io.dotkv.transfer;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Page;
import io.dotkv.client.keys.ContentEntry;
import io.dotkv.client.keys.KeyResult;
import io.dotkv.client.keys.Keys;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A key that only {@code INCR} has written is a counter for a scan, and a plain value for a get. A dump marks it:
 * loaded as an ordinary counter, it would stand beside the value of a later put.
 */
final class IncrementedKeys {
    private IncrementedKeys() {}

    static Page<DumpEntry> marked(Keys<Bytes, Bytes> keys, Page<ContentEntry<Bytes, Bytes>> page) {
        List<DumpEntry> entries = page.items().stream()
                .map(entry -> new DumpEntry(entry.key(), entry.content()))
                .toList();
        List<Bytes> counters = entries.stream()
                .filter(DumpEntry::isOnlyCounter)
                .map(DumpEntry::key)
                .toList();
        Set<Bytes> withValue = keys.getMany(counters).stream()
                .filter(read -> !read.get().stored().isEmpty())
                .map(KeyResult::key)
                .collect(Collectors.toSet());
        return new Page<>(
                entries.stream()
                        .map(entry -> withValue.contains(entry.key()) ? entry.incremented() : entry)
                        .toList(),
                page.nextToken());
    }
}
