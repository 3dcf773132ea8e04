package io.dotkv.transfer.redis;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.strict.Strict;
import io.dotkv.client.strict.StrictOptions;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.transfer.Compatibility;
import io.dotkv.transfer.RecordCodec;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Writes strict keys, each with one put. A collection is one value, in the encoding that the strict database reads. */
final class StrictTarget implements ImportTarget {

    /** The most bytes of a group, which is the set of strict keys that share a row. */
    private static final int MAX_BYTES = 2 << 20;

    private static final Key ANY = Key.of("any");

    private final Strict<Bytes> strict;
    private final CollectionKeys<String, Bytes> collections;

    StrictTarget(DotKv db) {
        strict = db.strict(Codec.binary());
        collections = db.collections(Codec.binary());
    }

    @Override
    public void replace(SourceKey key, List<SourceItem> first, IntConsumer counted) {
        String name = key.name()
                .text()
                .orElseThrow(
                        () -> new NotImported(NotImported.Why.BINARY_KEY, "the name of a strict key must be UTF-8"));
        MemoryValue value = new MemoryValue();
        long bytes = 0;
        int elements = 0;
        for (List<SourceItem> page = first; !page.isEmpty(); page = key.next()) {
            bytes += page.stream().mapToLong(item -> 1L + item.sizeBytes()).sum();
            if (bytes > MAX_BYTES
                    || (key.kind() == StoredKind.STRING && page.getFirst().offset() > 0)) {
                throw new NotImported(
                        NotImported.Why.TOO_LARGE, "it has more than the 2 MiB of a group of strict keys");
            }
            elements += key.elementsIn(page);
            if (value.run(commandOf(key.kind(), page), 1, new CommandId(0, elements), MAX_BYTES)
                            .reply()
                    instanceof Reply.Failed(String error, var _)) {
                throw new NotImported(NotImported.Why.REFUSED, error);
            }
        }
        // The put's TTL comes from value.endMillis(), the time at which the key is gone: when it expires, or when the
        // last field of its hash does. So the value must first be told the key's expiry.
        key.expiresAt()
                .ifPresent(time -> value.run(
                        new Command(Verbs.PEXPIREAT, ANY, List.of(Argument.of(time.toEpochMilli()))),
                        1,
                        new CommandId(0, 0),
                        MAX_BYTES));
        StrictOptions options = value.endMillis() == 0
                ? StrictOptions.DEFAULT
                : StrictOptions.DEFAULT.withTtl(
                        Duration.ofMillis(Math.max(1, value.endMillis() - System.currentTimeMillis())));
        var encoded = Objects.requireNonNull(value.encode());
        if (MemoryValue.hasStreamOrFieldExpiry(encoded)) {
            requireUpgrade(key, name);
        }
        var _ = strict.put(name, Bytes.copyOf(encoded.array()), options);
        counted.accept(key.kind() == StoredKind.STRING ? 0 : elements);
    }

    /**
     * Fails unless the nodes support streams and expiring fields in strict keys. A strict put takes any bytes, and a
     * node without that support would show such a value as a string. So this method asks to read a stream, which such a
     * node refuses. The result does not matter. {@code WRONG_KIND} is no failure either: the node has understood the
     * read, and found data of another kind.
     */
    private void requireUpgrade(SourceKey key, String name) {
        try {
            var _ = collections.readRecords(name, StoredKind.STREAM, Optional.empty());
        } catch (RefusedException refused) {
            if (!refused.reason().equals("WRONG_KIND")) {
                throw Compatibility.needsUpgrade(refused) ? key.needsUpgrade() : refused;
            }
        }
    }

    private static Command commandOf(StoredKind kind, List<SourceItem> page) {
        Verb verb = switch (kind) {
            case STRING -> Verbs.SET;
            case SET -> Verbs.SADD;
            case HASH, STREAM -> Verbs.LOAD;
            case SORTED_SET -> Verbs.ZADD;
            case LIST -> Verbs.RPUSH;
        };
        Stream<Bytes> words = page.stream().flatMap(item -> switch (kind) {
            case STRING, SET, LIST -> Stream.of(item.first());
            case HASH, STREAM -> Stream.of(item.first(), item.rank(), item.second());
            case SORTED_SET -> Stream.of(item.second(), item.first());
        });
        Stream<Bytes> options =
                verb.equals(Verbs.LOAD) ? Stream.of(kind.name(), "0", "-1").map(Bytes::of) : Stream.of();
        return new Command(
                verb,
                ANY,
                Stream.concat(options, words).map(RecordCodec::stored).toList());
    }
}
