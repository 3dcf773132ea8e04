package io.dotkv.client.feeds;

import com.google.protobuf.ByteString;
import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ContentMessages;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.StrictEntries;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.WatchResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@link Watch} with stages in place of blocking. It has one consumer; any thread may close it.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class AsyncWatch<K, V> implements AutoCloseable {
    private final Caller caller;
    private final ResumingWatch watch;
    private final Codec<K> keys;
    private final Codec<V> values;
    private final AtomicReference<ResumingWatch.@Nullable Answer> first = new AtomicReference<>();

    private AsyncWatch(Caller caller, WatchOptions options, Codec<K> keys, Codec<V> values) {
        this.caller = caller;
        this.watch = new ResumingWatch(caller, options);
        this.keys = keys;
        this.values = values;
    }

    /** Completes with the first answer, which the consumer gets first. */
    static <K, V> CompletionStage<AsyncWatch<K, V>> open(
            Caller caller, WatchOptions options, Codec<K> keys, Codec<V> values) {
        AsyncWatch<K, V> opened = new AsyncWatch<>(caller, options, keys, values);
        return opened.closingOnFailure(opened.watch.next().thenApply(answer -> {
            answer.ifPresent(opened.first::set);
            return opened;
        }));
    }

    /**
     * See {@link Watch#next}. It completes on the client's I/O thread. Cancelling it closes the watch.
     *
     * @throws IllegalStateException if the stage of the call before is not complete
     */
    public CompletionStage<Optional<ChangeBatch<K, V>>> next() {
        ResumingWatch.Answer kept = first.getAndSet(null);
        CompletableFuture<Optional<ResumingWatch.Answer>> next =
                kept == null ? watch.next() : CompletableFuture.completedFuture(Optional.of(kept));
        return closingOnFailure(next.thenApply(answer -> answer.map(this::decode)));
    }

    /**
     * Hands each batch to a listener, on a thread of the client that may block. The next batch is read when it has
     * returned.
     *
     * @return completes when the watch has ended. It fails as the watch or the listener does, which closes the watch
     */
    public CompletionStage<Void> forEach(Consumer<? super ChangeBatch<K, V>> listener) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        pass(listener, done);
        return closingOnFailure(done.thenRun(() -> {}));
    }

    private void pass(Consumer<? super ChangeBatch<K, V>> listener, CompletableFuture<Boolean> done) {
        var unused = next().thenAcceptAsync(
                        batch -> {
                            if (batch.isPresent()) {
                                listener.accept(batch.get());
                                pass(listener, done);
                            } else {
                                done.complete(true);
                            }
                        },
                        caller.executor())
                .whenComplete((nothing, thrown) -> {
                    if (thrown != null) {
                        done.completeExceptionally(Stages.causeOf(thrown));
                    }
                });
    }

    /** A watch never goes on behind a batch that its consumer has not got. */
    private <T> CompletableFuture<T> closingOnFailure(CompletableFuture<T> stage) {
        var unused = stage.whenComplete((value, thrown) -> {
            if (thrown != null) {
                close();
            }
        });
        return stage;
    }

    private ChangeBatch<K, V> decode(ResumingWatch.Answer answer) {
        WatchResponse response = answer.response();
        return new ChangeBatch<>(
                response.getChangesList().stream().map(this::decode).toList(),
                unlessEmpty(response.getToken()),
                response.getCaughtUp(),
                new WatchLag(
                        response.getPartitionsBehind(),
                        response.getPartitionsUnavailable(),
                        response.getPartitionsStalled(),
                        answer.stalledFor()),
                unlessEmpty(response.getClusterId()));
    }

    private KeyChange<K, V> decode(Change change) {
        ByteString key = change.hasRawKey() ? change.getRawKey() : change.getKeyBytes();
        return new KeyChange<>(
                ChangeKind.of(change.getKind()),
                change.hasKey() || change.hasRawKey() ? Optional.of(Messages.decode(keys, key)) : Optional.empty(),
                change.getPartition(),
                unlessEmpty(change.getId()),
                ContentMessages.decode(change.getContent(), values),
                StrictEntries.decode(change.getEntriesList(), values),
                change.hasTime() ? Optional.of(Times.instant(change.getTime())) : Optional.empty(),
                change.hasElement() ? Optional.of(decode(change.getElement())) : Optional.empty());
    }

    private static ChangedElement decode(io.dotkv.proto.feed.v1.ChangedElement element) {
        return new ChangedElement(
                ContentMessages.type(element.getType()),
                Messages.bytes(element.getId()),
                element.hasName() || element.hasRawName()
                        ? Optional.of(Messages.bytes(element.getNameBytes().concat(element.getRawName())))
                        : Optional.empty());
    }

    private static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    /** Ends the watch, and does not wait. */
    @Override
    public void close() {
        first.set(null);
        watch.close();
    }
}
