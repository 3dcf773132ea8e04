package io.dotkv.replication.commit;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Brings a replica those segments of a batch that it lacks, a few at a time.
 *
 * @param segments how many it is to have
 * @param isKept whether a recovery keeps the batch
 */
public record SegmentCopy(BatchId batch, int segments, Storage from, Storage to, boolean isKept, Clock clock) {
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The stage never fails, and completes on any thread. */
    public CompletionStage<Outcome<Boolean>> start() {
        CompletableFuture<Outcome<Boolean>> ended = new CompletableFuture<>();
        if (segments > 0) {
            store(0, List.of(), ended);
        } else {
            ended.complete(Outcome.done(true));
        }
        return ended;
    }

    private void store(int first, List<Bytes> some, CompletableFuture<Outcome<Boolean>> ended) {
        ReplicaClient.onEnd(
                to.call(new BatchCall.StoreSegments(batch, first, some, isKept, deadlineNanos())), outcome -> {
                    if (!(outcome instanceof Outcome.Done<Integer>(Integer count)) || count >= segments) {
                        ended.complete(outcome.map(_ -> true));
                    } else if (count <= first && !some.isEmpty()) {
                        ended.complete(Outcome.unknown("it has lost segments of a batch"));
                    } else {
                        fetch(count, ended);
                    }
                });
    }

    private void fetch(int first, CompletableFuture<Outcome<Boolean>> ended) {
        ReplicaClient.onEnd(from.call(new BatchCall.FetchSegments(batch, first, deadlineNanos())), outcome -> {
            if (outcome instanceof Outcome.Done<List<Bytes>>(List<Bytes> some) && !some.isEmpty()) {
                store(first, some, ended);
            } else {
                ended.complete(Outcome.unknown("the segments of a batch could not be read"));
            }
        });
    }

    private long deadlineNanos() {
        return clock.monotonicNanos() + CALL_NANOS;
    }
}
