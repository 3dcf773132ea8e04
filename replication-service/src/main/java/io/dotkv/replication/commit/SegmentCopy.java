package io.dotkv.replication.commit;

import io.dotkv.storage.api.BatchCall;
import java.util.List;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.CompletionStage;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.Storage;

/**
 * Brings a replica those segments of a batch that it lacks, a few at a time.
 *
 * @param isKept whether a recovery keeps the batch
 */
record SegmentCopy(BatchHeader batch, Storage from, Storage to, boolean isKept, Clock clock) {
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The stage never fails, and completes on any thread. */
    CompletionStage<Outcome<Boolean>> start() {
        CompletableFuture<Outcome<Boolean>> ended = new CompletableFuture<>();
        if (batch.hasSegments()) {
            store(0, List.of(), ended);
        } else {
            ended.complete(Outcome.done(true));
        }
        return ended;
    }

    private void store(int first, List<Bytes> segments, CompletableFuture<Outcome<Boolean>> ended) {
        ReplicaClient.onEnd(
                to.call(new BatchCall.StoreSegments(batch.id(), first, segments, isKept, deadlineNanos())), outcome -> {
                    if (!(outcome instanceof Outcome.Done<Integer>(Integer count)) || count >= batch.segments()) {
                        ended.complete(outcome.map(_ -> true));
                    } else if (count <= first && !segments.isEmpty()) {
                        ended.complete(Outcome.unknown("it has lost segments of a batch"));
                    } else {
                        fetch(count, ended);
                    }
                });
    }

    private void fetch(int first, CompletableFuture<Outcome<Boolean>> ended) {
        ReplicaClient.onEnd(from.call(new BatchCall.FetchSegments(batch.id(), first, deadlineNanos())), outcome -> {
            if (outcome instanceof Outcome.Done<List<Bytes>>(List<Bytes> segments) && !segments.isEmpty()) {
                store(first, segments, ended);
            } else {
                ended.complete(Outcome.unknown("the segments of a batch could not be read"));
            }
        });
    }

    private long deadlineNanos() {
        return clock.monotonicNanos() + CALL_NANOS;
    }
}
