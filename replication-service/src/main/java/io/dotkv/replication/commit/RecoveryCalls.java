package io.dotkv.replication.commit;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Makes the calls of a recovery. It waits for no storage that does not respond, and only briefly for the rest once the
 * answers suffice. On the scheduler of the layer.
 */
final class RecoveryCalls {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Electorates electorates;
    private final Clock clock;
    private final Scheduler scheduler;
    private String trouble = "";

    RecoveryCalls(Electorates electorates, Clock clock, Scheduler scheduler) {
        this.electorates = electorates;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    Electorates electorates() {
        return electorates;
    }

    Clock clock() {
        return clock;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    /** Why a call has failed last; empty if none has. */
    String trouble() {
        return trouble;
    }

    long deadlineNanos() {
        return clock.monotonicNanos() + PATIENCE_NANOS;
    }

    <T> CompletionStage<Outcome<T>> call(int member, StorageCall<T> call) {
        return storageOf(member).call(call);
    }

    /** The stage completes on any thread. */
    CompletionStage<Outcome<Boolean>> copySegments(BatchHeader batch, int from, int to) {
        return new SegmentCopy(batch.id(), batch.segments(), storageOf(from), storageOf(to), true, clock).start();
    }

    boolean isOwn(int member) {
        return Objects.requireNonNull(electorates.topology().numbered(member)).isOwn();
    }

    private Storage storageOf(int member) {
        return Objects.requireNonNull(electorates.topology().numbered(member)).storage();
    }

    /** Gives the answers by member. */
    <T> CompletionStage<SortedMap<Integer, T>> ask(
            Collection<Integer> members,
            IntFunction<CompletionStage<Outcome<T>>> question,
            Predicate<Map<Integer, T>> suffice) {
        SortedMap<Integer, T> answers = new TreeMap<>();
        Set<Integer> awaited = new TreeSet<>(members);
        awaited.removeIf(member -> !electorates.responds(member));
        CompletableFuture<SortedMap<Integer, T>> ended = new CompletableFuture<>();
        for (int member : awaited) {
            ReplicaClient.onEnd(
                    question.apply(member),
                    outcome -> scheduler.execute(() -> {
                        if (!ended.isDone() && outcome instanceof Outcome.Done<T>(T answer)) {
                            answers.put(member, answer);
                        }
                        trouble = outcome instanceof Outcome.Done ? trouble : outcome.trouble();
                        if (awaited.remove(member) && awaited.isEmpty()) {
                            ended.complete(answers);
                        }
                    }));
        }
        long untilNanos = deadlineNanos();
        look(
                () -> ended.isDone()
                        || awaited.stream().noneMatch(electorates::responds)
                        || suffice.test(answers)
                        || clock.monotonicNanos() - untilNanos > 0,
                () -> ended.complete(answers));
        return ended;
    }

    private void look(BooleanSupplier isOver, Runnable end) {
        if (isOver.getAsBoolean()) {
            end.run();
        } else {
            scheduler.schedule(() -> look(isOver, end), LOOK_NANOS);
        }
    }
}
