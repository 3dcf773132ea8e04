package io.dotkv.client.admin.cluster;

import com.google.protobuf.Message;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.internal.AsyncLoop;
import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.RetryPolicy;
import io.dotkv.client.internal.ServerStream;
import io.dotkv.client.internal.Stages;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows a stream of the first node that answers, and hands each message to a listener that may block. The first
 * message has the timeout at each node. Later ones have none, since these streams have no heartbeats.
 */
final class StreamReader<Q extends Message, R> {
    private final Caller caller;
    private final Call<Q, R> call;
    private final Predicate<R> wantsMore;
    private volatile @Nullable ServerStream<R> stream;

    private StreamReader(Caller caller, Call<Q, R> call, Predicate<R> wantsMore) {
        this.caller = caller;
        this.call = call;
        this.wantsMore = wantsMore;
    }

    /** Yields why the stream broke, or nothing if the listener had enough. Fails if no node answers. */
    static <Q extends Message, R> CompletableFuture<Optional<DotKvException>> follow(
            Caller caller, Call<Q, R> call, Predicate<R> wantsMore) {
        StreamReader<Q, R> reader = new StreamReader<>(caller, call, wantsMore);
        CompletableFuture<Optional<DotKvException>> end =
                Stages.then(caller.run(RetryPolicy.ONCE, caller.timeout(), call, reader::begin), reader::readFrom);
        var unused = end.whenComplete(
                (broken, thrown) -> Optional.ofNullable(reader.stream).ifPresent(ServerStream::close));
        return end;
    }

    private CompletableFuture<R> begin(Caller.Attempt attempt) {
        ServerStream<R> opened = ServerStream.open(caller, attempt.endpoint(), call.method(), call.request());
        stream = opened;
        return opened.next(caller.timeout());
    }

    private CompletableFuture<Optional<DotKvException>> readFrom(R first) {
        ServerStream<R> begun = Objects.requireNonNull(stream);
        CompletableFuture<Optional<DotKvException>> enough = Stages.then(
                hand(first),
                more -> more
                        ? AsyncLoop.repeat(
                                () -> Stages.then(begun.next(Attempts.FOR_EVER), this::hand), Optional::empty)
                        : CompletableFuture.completedFuture(Optional.empty()));
        return Stages.cancelling(enough, enough.exceptionally(thrown -> {
            if (Stages.causeOf(thrown) instanceof CallFailed broken) {
                return Optional.of(broken.toException(""));
            }
            throw new CompletionException(Stages.causeOf(thrown));
        }));
    }

    private CompletableFuture<Boolean> hand(R message) {
        return CompletableFuture.supplyAsync(() -> wantsMore.test(message), caller.executor());
    }
}
