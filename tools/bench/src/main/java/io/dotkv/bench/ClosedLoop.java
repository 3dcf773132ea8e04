package io.dotkv.bench;

import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of operations in flight. When one ends, the next begins at once, at the same node while that
 * works. A slow answer therefore holds back what would have come after it; the latencies are those of a system that is
 * always as busy as it can be, not those of arrivals at a fixed rate.
 *
 * <p>Threading: any thread. The loop's monitor guards the operations and the meter.
 */
final class ClosedLoop {
    private static final Executor AFTER_A_PAUSE =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    /** So long a node that has failed is passed over. */
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final List<Target> targets;
    private final long[] restsUntilNanos;
    private final Supplier<@Nullable BenchOperation> operations;
    private final CountDownLatch ended;
    private final CountDownLatch over = new CountDownLatch(1);
    private @Nullable Meter meter;
    private volatile boolean stopping;

    /** A loop over operations until it is stopped or there are no more. */
    ClosedLoop(List<Target> targets, int inFlight, Supplier<@Nullable BenchOperation> operations) {
        this.targets = targets;
        this.restsUntilNanos = new long[targets.size()];
        Arrays.fill(restsUntilNanos, System.nanoTime());
        this.operations = operations;
        this.ended = new CountDownLatch(inFlight);
    }

    /** Begins, without measuring. */
    synchronized void start() {
        int inFlight = (int) ended.getCount();
        for (int slot = 0; slot < inFlight; slot++) {
            new Slot(slot).next();
        }
    }

    /** From now on counts into this meter, or into none when it is null. No operation ends while the task runs. */
    synchronized void measure(@Nullable Meter into, Runnable then) {
        meter = into;
        then.run();
    }

    /** Waits until there are no more operations; false when the time is over first, or the loop is cut short. */
    boolean awaitEnd(Duration atMost) throws InterruptedException {
        var _ = over.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
        return ended.getCount() == 0;
    }

    /** Lets {@link #awaitEnd} return at once. */
    void cutShort() {
        over.countDown();
    }

    /** Begins no further operation, and waits for those in flight. */
    void stop() throws InterruptedException {
        stopping = true;
        ended.await();
    }

    /** The first node from this one on that does not rest, or this one when all do. */
    private int targetFrom(int number) {
        long now = System.nanoTime();
        for (int step = 0; step < targets.size(); step++) {
            int index = (number + step) % targets.size();
            if (now - restsUntilNanos[index] >= 0) {
                return index;
            }
        }
        return number % targets.size();
    }

    /** One operation after the other. */
    private final class Slot {
        private final int number;
        private @Nullable Meter measuredBy;
        private long startedNanos;
        private int attempts;

        Slot(int number) {
            this.number = number;
        }

        void next() {
            synchronized (ClosedLoop.this) {
                BenchOperation operation = stopping ? null : operations.get();
                if (operation == null) {
                    ended.countDown();
                    if (ended.getCount() == 0) {
                        over.countDown();
                    }
                    return;
                }
                measuredBy = meter;
                startedNanos = System.nanoTime();
                attempts = 0;
                attempt(operation);
            }
        }

        private void attempt(BenchOperation operation) {
            int target = targetFrom(number + attempts++);
            var _ = targets.get(target).send(operation).whenComplete((isFound, thrown) -> {
                synchronized (ClosedLoop.this) {
                    if (thrown == null) {
                        answered(operation, isFound);
                    } else {
                        failed(operation, target, Objects.requireNonNullElse(thrown.getCause(), thrown));
                    }
                }
            });
        }

        /** Where the operation is counted: not when the measurement began or ended meanwhile. */
        private Optional<Meter> meter() {
            return Optional.ofNullable(measuredBy).filter(begunIn -> begunIn == meter);
        }

        private void answered(BenchOperation operation, boolean isFound) {
            meter().ifPresent(counting -> {
                if (isFound) {
                    counting.succeeded(operation.isRead(), System.nanoTime() - startedNanos);
                } else {
                    counting.failed("NOT_FOUND");
                }
            });
            next();
        }

        /** What surely was not done is tried once at each node, as one operation; its latency has all of the tries. */
        private void failed(BenchOperation operation, int target, Throwable thrown) {
            if (thrown instanceof NotAppliedException failure
                    && !(failure instanceof RefusedException)
                    && !failure.isInternal()) {
                restsUntilNanos[target] = System.nanoTime() + REST_NANOS;
                if (attempts < targets.size()) {
                    attempt(operation);
                    return;
                }
            }
            meter().ifPresent(counting -> counting.failed(
                    thrown instanceof DotKvException failure
                            ? failure.reason()
                            : thrown.getClass().getSimpleName()));
            AFTER_A_PAUSE.execute(this::next);
        }
    }
}
