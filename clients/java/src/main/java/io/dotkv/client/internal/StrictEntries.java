package io.dotkv.client.internal;

import io.dotkv.client.data.Codec;
import io.dotkv.client.data.StrictEntry;
import io.dotkv.proto.strict.v1.Entry;
import java.util.List;
import java.util.Optional;

/** Decodes the strict keys in answers and in feeds. */
public final class StrictEntries {
    private StrictEntries() {}

    /** Empty if the key has no value. */
    public static <V> Optional<StrictEntry<V>> decode(Entry entry, Codec<V> values) {
        if (entry.getVersion() == 0) {
            return Optional.empty();
        }
        return Optional.of(new StrictEntry<>(
                entry.getKey(),
                Messages.decode(values, entry.hasRawValue() ? entry.getRawValue() : entry.getValueBytes()),
                entry.getVersion(),
                entry.hasTtl() ? Optional.of(Times.duration(entry.getTtl())) : Optional.empty(),
                Messages.bytes(entry.getRawKey().isEmpty() ? entry.getKeyBytes() : entry.getRawKey())));
    }

    public static <V> List<StrictEntry<V>> decode(List<Entry> entries, Codec<V> values) {
        return entries.stream().flatMap(entry -> decode(entry, values).stream()).toList();
    }
}
