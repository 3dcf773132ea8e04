package io.dotkv.replication.grpc.feed;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.replication.Failure;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.paxos.Result;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The stream of one watch. It asks the feed for an answer only when the client has taken the one before. Any thread.
 */
final class WatchSession {
    private static final long PATIENCE_SECONDS = 60;

    private final Feed feed;
    private final Rpcs.Respond<FeedBatch, WatchResponse> codec;
    private final boolean endsCaughtUp;
    private final ServerCallStreamObserver<WatchResponse> out;
    private final Scheduler scheduler;
    private Scheduler.@Nullable Cancellable waiting;
    private boolean isOver;

    WatchSession(
            Feed feed,
            Rpcs.Respond<FeedBatch, WatchResponse> codec,
            boolean endsCaughtUp,
            ServerCallStreamObserver<WatchResponse> out,
            Scheduler scheduler) {
        this.feed = feed;
        this.codec = codec;
        this.endsCaughtUp = endsCaughtUp;
        this.out = out;
        this.scheduler = scheduler;
    }

    void begin() {
        out.setOnCancelHandler(() -> end(() -> {}));
        out.setOnReadyHandler(this::ready);
        next();
    }

    private void next() {
        var _ = feed.next().thenAccept(result -> {
            try {
                switch (result) {
                    case Result.Done<FeedBatch>(FeedBatch batch) -> send(codec.encode(batch));
                    case Result.Failed<FeedBatch> failed -> fail(new FailureException(failed.failure()));
                }
            } catch (FailureException e) {
                fail(e);
            }
        });
    }

    private synchronized void send(WatchResponse response) {
        if (isOver) {
            return;
        }
        out.onNext(response);
        if (endsCaughtUp && response.getCaughtUp()) {
            end(out::onCompleted);
        } else if (out.isReady()) {
            next();
        } else {
            waiting = scheduler.schedule(
                    () -> fail(new FailureException(new Failure(
                            Failure.Reason.OVERLOADED,
                            "The watch was ended: its client has read nothing for " + PATIENCE_SECONDS
                                    + " s. Continue with the last token."))),
                    TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS));
        }
    }

    private synchronized void ready() {
        if (waiting != null && !isOver && out.isReady()) {
            waiting.cancel();
            waiting = null;
            next();
        }
    }

    private void fail(FailureException failure) {
        end(() -> out.onError(StatusProto.toStatusRuntimeException(failure.status())));
    }

    private synchronized void end(Runnable tell) {
        if (!isOver) {
            isOver = true;
            feed.close();
            tell.run();
        }
    }
}
