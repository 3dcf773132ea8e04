package io.dotkv.storage.local;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageDescription;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets requests go first while a partition is copied to this storage: after each message of rows the copies rest for
 * two milliseconds for each request that came since the message before, up to a multiple of the message's time.
 * The rests of concurrent copies add up. It also counts what is copied in both directions.
 *
 * <p>Any thread.
 */
final class CopyGate {
    /** Under full load, all moves together work for a twentieth of the time. */
    private static final long REST_OF_MOVE = 19;

    /** A refill gets a third of the time, because its partition lacks a replica until it ends. */
    private static final long REST_OF_REFILL = 2;

    private static final long REST_NANOS_OF_REQUEST = 2_000_000;

    /** A pull that is silent for seconds is repeated from another donor. */
    private static final long LONGEST_REST_NANOS = 500_000_000;

    private final Clock clock;
    private final Scheduler timer;
    private final LongAdder requests = new LongAdder();
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder partitionsIn = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder partitionsOut = new LongAdder();
    private final AtomicLong requestsBefore = new AtomicLong();
    private long freeNanos = Long.MIN_VALUE;

    CopyGate(Clock clock, Scheduler timer) {
        this.clock = clock;
        this.timer = timer;
    }

    /** A client's request, or a part of one, has come in. */
    void request() {
        requests.increment();
    }

    /** How many have come since the start. */
    long requests() {
        return requests.sum();
    }

    /** A replica without a vote has taken a message, and may vote now. */
    void received(PullMessage message, boolean votes) {
        bytesIn.add(message.sizeBytes());
        partitionsIn.add(votes && message instanceof PullMessage.End ? 1 : 0);
    }

    /** The taker of a pull, with what it gets for replicas without a vote counted. */
    Function<PullMessage, CompletionStage<?>> sending(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        Map<PartitionId, PartitionClock> copying = new LinkedHashMap<>();
        request.clocks().stream()
                .filter(theirs -> !theirs.voting() && !request.isOfBackup())
                .forEach(theirs -> copying.put(theirs.partition(), theirs));
        return message -> {
            PartitionClock theirs = copying.get(message.partition());
            if (theirs != null) {
                bytesOut.add(message.sizeBytes());
                boolean isAll = message instanceof PullMessage.End end
                        && (end.full()
                                || (end.batches() > 0 && theirs.clock().base().isEmpty()));
                partitionsOut.add(isAll ? 1 : 0);
            }
            return taker.apply(message);
        };
    }

    StorageDescription.Transfers transfers() {
        return new StorageDescription.Transfers(bytesIn.sum(), partitionsIn.sum(), bytesOut.sum(), partitionsOut.sum());
    }

    /** Absorbs a message; its outcome comes after the rest. */
    CompletionStage<Outcome<Integer>> absorb(Supplier<CompletionStage<Outcome<Integer>>> work, boolean isMove) {
        long rest = isMove ? REST_OF_MOVE : REST_OF_REFILL;
        long startNanos = clock.monotonicNanos();
        return work.get().thenCompose(outcome -> {
            // Not only those during the message: clients that wait for it send none.
            long all = requests.sum();
            long meanwhile = all - requestsBefore.getAndSet(all);
            if (meanwhile <= 0) {
                return CompletableFuture.completedStage(outcome);
            }
            CompletableFuture<Outcome<Integer>> rested = new CompletableFuture<>();
            long tookNanos = clock.monotonicNanos() - startNanos;
            var _ = timer.schedule(
                    () -> rested.complete(outcome),
                    afterRest(Math.min(rest * tookNanos, meanwhile * REST_NANOS_OF_REQUEST)));
            return rested;
        });
    }

    /** In how many nanoseconds a rest ends that follows all earlier ones. */
    private synchronized long afterRest(long restNanos) {
        long nowNanos = clock.monotonicNanos();
        freeNanos = Math.max(freeNanos, nowNanos) + Math.min(restNanos, LONGEST_REST_NANOS);
        return freeNanos - nowNanos;
    }
}
