package io.dotkv.transfer.redis;

import io.dotkv.client.DotKv;
import io.dotkv.client.collections.CollectionKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.strict.Strict;
import io.dotkv.client.strict.StrictOptions;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.MemoryValue;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Writes strict keys, each with one put. A collection is one value, in the encoding that database 1 reads. */
final class StrictTarget implements ImportTarget {

    /** What a group of strict keys holds. */
    private static final int MAX_BYTES = 2 << 20;

    private static final Key ANY = Key.of("any");

    private final Strict<Bytes> strict;

    StrictTarget(DotKv db) {
        strict = db.strict(Codec.binary());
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
            if (bytes > MAX_BYTES) {
                throw new NotImported(
                        NotImported.Why.TOO_LARGE, "it has more than the 2 MiB of a group of strict keys");
            }
            elements += page.size();
            if (value.run(commandOf(key.kind(), page), 1, new CommandId(0, elements), MAX_BYTES)
                            .reply()
                    instanceof Reply.Failed(String error)) {
                throw new NotImported(NotImported.Why.REFUSED, error);
            }
        }
        StrictOptions options = key.expiresAt()
                .map(time -> Duration.ofMillis(
                        Math.max(1, Duration.between(Instant.now(), time).toMillis())))
                .map(StrictOptions.DEFAULT::withTtl)
                .orElse(StrictOptions.DEFAULT);
        var _ = strict.put(
                name, Bytes.copyOf(Objects.requireNonNull(value.encode()).array()), options);
        counted.accept(key.kind() == CollectionKind.STRING ? 0 : elements);
    }

    private static Command commandOf(CollectionKind kind, List<SourceItem> page) {
        Verb verb = switch (kind) {
            case STRING -> Verbs.SET;
            case SET -> Verbs.SADD;
            case HASH -> Verbs.HSET;
            case SORTED_SET -> Verbs.ZADD;
            case LIST -> Verbs.RPUSH;
        };
        Stream<Bytes> words = page.stream().flatMap(item -> switch (kind) {
            case STRING, SET, LIST -> Stream.of(item.first());
            case HASH -> Stream.of(item.first(), item.second());
            case SORTED_SET -> Stream.of(item.second(), item.first());
        });
        return new Command(
                verb,
                ANY,
                words.map(word -> io.dotkv.kernel.Bytes.wrap(word.toByteArray()))
                        .toList());
    }
}
