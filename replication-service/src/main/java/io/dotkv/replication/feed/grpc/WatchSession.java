package io.dotkv.replication.feed.grpc;

import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.stream.AnswerStream;
import java.util.concurrent.TimeUnit;

/**
 * The stream of one watch. It asks the feed for an answer only when the client has taken the one before. Any thread.
 */
record WatchSession(
        Feed feed,
        Rpcs.Respond<FeedBatch, WatchResponse> codec,
        boolean endsCaughtUp,
        AnswerStream<WatchResponse> out) {
    private static final long PATIENCE_SECONDS = 60;
    private static final Failure UNREAD = new Failure(
            Failure.Reason.OVERLOADED,
            "The watch was ended: its client has read nothing for " + PATIENCE_SECONDS
                    + " s. Continue with the last token.");

    void begin() {
        var _ = out.over().thenRun(feed::close);
        next();
    }

    private void next() {
        var _ = feed.next().thenAccept(result -> {
            try {
                switch (result) {
                    case Result.Done<FeedBatch>(FeedBatch batch) -> send(codec.encode(batch));
                    case Result.Failed<FeedBatch> failed -> out.fail(failed.failure());
                }
            } catch (FailureException e) {
                out.fail(e.status());
            }
        });
    }

    private void send(WatchResponse response) {
        if (endsCaughtUp && response.getCaughtUp()) {
            // The member leaves first, so that the next watch of its client finds the group without it.
            feed.close();
            out.finish(response);
            return;
        }
        var _ = out.send(response, TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS), UNREAD)
                .thenAccept(isOpen -> {
                    if (isOpen) {
                        next();
                    }
                });
    }
}
