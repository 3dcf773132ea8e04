package io.dotkv.transfer.redis;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.CollectionKind;
import io.dotkv.client.collections.Scored;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.transfer.ElementBatches;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Writes ordinary keys. Each is deleted first: a list would be doubled otherwise, and a string would be added to a
 * counter. A collection is visible while it is written, and is deleted again when a part of it cannot be taken.
 */
final class OrdinaryTarget implements ImportTarget {

    private static final int CALL_BYTES = 512 << 10;

    private final Keys<Bytes, Bytes> strings;
    private final CollectionKeys<Bytes, Bytes> collections;

    OrdinaryTarget(DotKv db, Consistency level) {
        strings = db.keys(Codec.binary(), Codec.binary()).withConsistency(level);
        collections = db.collections(Codec.binary(), Codec.binary()).withConsistency(level);
    }

    @Override
    public void replace(SourceKey key, List<SourceItem> first, IntConsumer counted) {
        var _ = collections.delete(key.name());
        if (key.kind() == CollectionKind.STRING) {
            var _ = strings.put(
                    key.name(),
                    first.getFirst().first(),
                    key.expiresAt().map(PutOptions.DEFAULT::withExpiresAt).orElse(PutOptions.DEFAULT));
            return;
        }
        try {
            fill(key, first, counted);
        } catch (NotImported | RefusedException | SourceException incomplete) {
            var _ = collections.delete(key.name());
            throw incomplete;
        }
    }

    /** The expiry is set early in case the import is stopped, and again in case it has passed between two pages. */
    private void fill(SourceKey key, List<SourceItem> first, IntConsumer counted) {
        int calls = 0;
        for (List<SourceItem> page = first; !page.isEmpty(); page = key.next()) {
            for (List<SourceItem> part : ElementBatches.of(page, SourceItem::sizeBytes, CALL_BYTES)) {
                add(key, part);
                counted.accept(part.size());
                if (++calls == 1) {
                    expire(key);
                }
            }
        }
        if (calls > 1) {
            expire(key);
        }
    }

    private void expire(SourceKey key) {
        key.expiresAt().ifPresent(time -> collections.expire(key.name(), time));
    }

    private void add(SourceKey key, List<SourceItem> items) {
        Bytes name = key.name();
        List<Bytes> firsts = items.stream().map(SourceItem::first).toList();
        switch (key.kind()) {
            case SET -> collections.set(name).addAll(firsts);
            case LIST -> collections.list(name).pushAllBack(firsts);
            case HASH -> {
                Map<Bytes, Bytes> fields = new LinkedHashMap<>();
                items.forEach(item -> fields.put(item.first(), item.second()));
                collections.hash(name, Codec.binary()).putAll(fields);
            }
            case SORTED_SET ->
                collections
                        .sortedSet(name)
                        .addAll(items.stream()
                                .map(item -> new Scored<>(item.first(), item.score()))
                                .toList());
            case STRING -> throw new IllegalArgumentException("a string has no elements");
        }
    }
}
