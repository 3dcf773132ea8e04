package io.dotkv.transfer;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.collections.AsyncCollectionKeys;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.keys.AsyncKeys;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.client.strict.AsyncStrict;
import io.dotkv.client.strict.StrictOptions;
import io.dotkv.client.strict.StrictResult;
import io.dotkv.client.types.AsyncTypes;
import io.dotkv.client.types.UpdateOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls by which one entry is loaded, one after the other. The client routes and retries each of them.
 *
 * <p>One plain value is one put. Several are put with one context that covers what was there before, so that they stay
 * side by side; the oldest first, so that the order is kept. Data types are read, and what differs is changed. An
 * entry for a type that is a large collection replaces the whole key.
 */
final class EntryWriter {
    /** A write that fails after so long has run out of time, and was not refused. */
    private static final Duration LONG_TRY = Duration.ofSeconds(30);

    /** The types that a key with a number can have. */
    private static final Set<DataType> NUMBER = Set.of(DataType.REGISTER, DataType.COUNTER);

    private final Duration patience;
    private final AsyncKeys<Bytes, Bytes> keys;

    private final AsyncTypes<Bytes, Bytes> types;
    private final AsyncStrict<Bytes> strict;
    private final AsyncCollectionKeys<Bytes, Bytes> collections;
    private final PartWriter parts;

    EntryWriter(DotKv db, Consistency level, Duration patience) {
        this.patience = patience;
        // In a session, a value replaces an earlier one of its key also if another replica coordinates it.
        this.keys = db.keys(Codec.binary(), Codec.binary())
                .withConsistency(level)
                .session()
                .async();
        this.types =
                db.types(Codec.binary(), Codec.binary()).withConsistency(level).async();
        this.strict = db.strict(Codec.binary()).async();
        this.collections = db.collections(Codec.binary(), Codec.binary())
                .withConsistency(level)
                .async();
        this.parts = new PartWriter(collections, this::update);
    }

    CompletionStage<?> write(DumpEntry entry) {
        if (entry.part().isPresent()) {
            return parts.write(entry, entry.part().get());
        }
        return entry.hasTypes()
                ? types.readPage(entry.key(), Optional.empty())
                        .thenCompose(present -> writeTypes(entry, present.content()))
                : putValues(entry);
    }

    private CompletionStage<?> writeTypes(DumpEntry entry, Content<Bytes> present) {
        return entry.isIncremented() && NUMBER.containsAll(present.types()) ? increment(entry) : change(entry, present);
    }

    /** Only an increment makes a counter that is also the plain value. A node that refuses it gets the counter. */
    private CompletionStage<?> increment(DumpEntry entry) {
        Bytes key = entry.key();
        List<Supplier<CompletionStage<?>>> calls = new ArrayList<>();
        calls.add(() -> collections.delete(key));
        calls.add(() -> collections
                .increment(key, entry.content().counter())
                .exceptionallyCompose(thrown -> causeOf(thrown) instanceof RefusedException
                        ? change(entry, Content.empty())
                                .thenApply(_ -> entry.content().counter())
                        : CompletableFuture.failedFuture(thrown)));
        entry.expiryOfCounter().ifPresent(time -> calls.add(() -> collections.expire(key, time)));
        return inOrder(calls, Supplier::get);
    }

    static @Nullable Throwable causeOf(Throwable thrown) {
        return thrown instanceof CompletionException ? thrown.getCause() : thrown;
    }

    /** The collections API goes first: it refuses a key that has only other types. */
    private CompletionStage<?> change(DumpEntry entry, Content<Bytes> read) {
        List<Supplier<CompletionStage<?>>> calls = new ArrayList<>();
        boolean isReplaced = !Collections.disjoint(read.large(), entry.content().types());
        Content<Bytes> present = isReplaced ? Content.empty() : read;
        if (isReplaced) {
            calls.add(() -> collections.delete(entry.key()));
        }
        CollectionWriter elements = new CollectionWriter(collections, entry.key());
        elements.change(present, entry.content());
        calls.addAll(elements.calls());
        if (!entry.plainValues().isEmpty()) {
            calls.add(() -> putValues(entry));
        }
        ContentChanges.of(present, entry.content()).forEach(each -> calls.add(() -> update(entry.key(), each)));
        return inOrder(calls, Supplier::get);
    }

    private CompletionStage<?> putValues(DumpEntry entry) {
        return switch (entry.plainValues().size()) {
            case 0 -> CompletableFuture.completedFuture(entry);
            case 1 ->
                LongStrings.after(
                        put(entry, 0, PutOptions.DEFAULT),
                        collections,
                        entry.key(),
                        entry.plainValues().getFirst(),
                        entry.expiryOfValue(0));
            default -> putSiblings(entry);
        };
    }

    /** A strict key takes only a time to live. */
    CompletionStage<?> writeStrict(DumpEntry entry) {
        return writeStrict(entry, System.nanoTime());
    }

    /** The client retries a strict write for less than a minute. One that was not applied can begin again. */
    private CompletionStage<StrictResult<Bytes>> writeStrict(DumpEntry entry, long startNanos) {
        long beganNanos = System.nanoTime();
        return putStrict(entry).exceptionallyCompose(thrown -> {
            long now = System.nanoTime();
            boolean goesOn = thrown.getCause() instanceof NotAppliedException
                    && now - beganNanos > LONG_TRY.toNanos()
                    && Duration.ofNanos(now - startNanos).plus(LONG_TRY).compareTo(patience) < 0;
            return goesOn ? writeStrict(entry, startNanos) : CompletableFuture.failedFuture(thrown);
        });
    }

    private CompletionStage<StrictResult<Bytes>> putStrict(DumpEntry entry) {
        StrictOptions options = entry.expiryOfValue(0)
                .map(time -> Duration.ofMillis(Math.max(1, time.toEpochMilli() - System.currentTimeMillis())))
                .map(StrictOptions.DEFAULT::withTtl)
                .orElse(StrictOptions.DEFAULT);
        return strict.put(entry.key().text().orElseThrow(), entry.plainValues().getFirst(), options);
    }

    private CompletionStage<?> put(DumpEntry entry, int position, PutOptions options) {
        return keys.put(
                entry.key(),
                entry.plainValues().get(position),
                entry.expiryOfValue(position).map(options::withExpiresAt).orElse(options));
    }

    private CompletionStage<?> putSiblings(DumpEntry entry) {
        List<Integer> oldestFirst =
                IntStream.range(0, entry.plainValues().size()).boxed().toList().reversed();
        return keys.get(entry.key())
                .thenCompose(before -> inOrder(
                        oldestFirst,
                        position -> put(entry, position, PutOptions.DEFAULT.withContext(before.context()))))
                // The context of the last put does not cover the other values, which a later entry must replace.
                // The entry is written, whatever becomes of this read.
                .thenCompose(_ -> keys.get(entry.key()).handle((_, _) -> entry));
    }

    private CompletionStage<?> update(Bytes key, ContentChanges.Update update) {
        return types.update(
                key,
                root -> update.changes().forEach(change -> change.accept(root)),
                update.expiresAt().map(UpdateOptions.DEFAULT::withExpiresAt).orElse(UpdateOptions.DEFAULT));
    }

    static <T> CompletionStage<?> inOrder(List<T> items, Function<T, CompletionStage<?>> call) {
        CompletionStage<?> last = CompletableFuture.completedFuture(items);
        for (int index = 0; index < items.size(); index++) {
            T item = items.get(index);
            boolean isFirst = index == 0;
            last = last.thenCompose(_ -> asPart(call.apply(item), isFirst));
        }
        return last;
    }

    /** An entry of which a part is written cannot end as not applied. */
    private static <T> CompletionStage<T> asPart(CompletionStage<T> write, boolean isFirst) {
        if (isFirst) {
            return write;
        }
        return write.exceptionallyCompose(thrown -> {
            Throwable cause = causeOf(thrown);
            return CompletableFuture.failedFuture(
                    cause instanceof NotAppliedException failure && !(failure instanceof RefusedException)
                            ? new UnknownOutcomeException(
                                    failure.getMessage() + " A part of the entry was written.",
                                    failure.code(),
                                    failure.reason(),
                                    null,
                                    "")
                            : thrown);
        });
    }
}
