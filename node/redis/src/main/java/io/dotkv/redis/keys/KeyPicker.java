package io.dotkv.redis.keys;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.keys.KeyListing.KeyPage;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.KeyPlace;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code RANDOMKEY}. It chooses evenly if all keys fit into the first page. Otherwise it chooses among a few keys
 * behind a random name, which resembles a key of the first page and falls into a random partition. Some keys of that
 * page are remembered for a second, so that further commands need only the one seek. Any thread.
 */
final class KeyPicker {
    private static final int NEAR_KEYS = 32;
    private static final int MAX_STEM_BYTES = 256;
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicReferenceArray<@Nullable ExampleKeys> examples = new AtomicReferenceArray<>(DatabaseKeys.COUNT);

    private record ExampleKeys(List<Bytes> names, boolean isByPartition, long readNanos) {}

    CompletionStage<Reply> pick(Session session, @Nullable Keyspace program) {
        KeyListing all = KeyListing.all(session, session.database(), program);
        long nowNanos = session.databases().clock().monotonicNanos();
        ExampleKeys known = examples.get(all.database());
        if (known == null || nowNanos - known.readNanos > REUSE_NANOS) {
            return fromStart(all, nowNanos);
        }
        return near(all, known)
                .thenCompose(page -> page.isLast() || page.names().isEmpty()
                        ? fromStart(all, nowNanos)
                        : CompletableFuture.completedFuture(Reply.of(oneOf(page.names(), all))));
    }

    private CompletionStage<Reply> fromStart(KeyListing all, long nowNanos) {
        return all.firstWithNames().thenCompose(first -> {
            List<Bytes> names = first.names();
            KeyPlace next = first.next();
            if (next == null || names.isEmpty()) {
                examples.set(all.database(), null);
                return CompletableFuture.completedFuture(names.isEmpty() ? Reply.NIL : Reply.of(oneOf(names, all)));
            }
            ExampleKeys some = new ExampleKeys(
                    Stream.generate(() -> oneOf(names, all)).limit(NEAR_KEYS).toList(), next.isByPartition(), nowNanos);
            examples.set(all.database(), some);
            return near(all, some)
                    .thenApply(KeyPage::names)
                    .thenApply(others -> Reply.of(oneOf(others.isEmpty() ? names : others, all)));
        });
    }

    private static CompletionStage<KeyPage> near(KeyListing all, ExampleKeys known) {
        RandomSource random = all.session().caller().random();
        Bytes example = oneOf(known.names, all);
        int stem = 1 + random.nextInt(Math.min(example.length(), MAX_STEM_BYTES));
        byte[] name = Arrays.copyOf(example.array(), stem + 2);
        name[stem - 1] += (byte) random.nextInt(random.nextInt(2) == 0 ? 1 : 32);
        name[stem] = (byte) random.nextInt(128);
        name[stem + 1] = (byte) random.nextInt(256);
        Bytes place = Bytes.wrap(name);
        return all.page(all.behind(KeyNames.isValid(place) ? place : example, known.isByPartition), NEAR_KEYS);
    }

    private static Bytes oneOf(List<Bytes> names, KeyListing all) {
        return names.get(all.session().caller().random().nextInt(names.size()));
    }
}
