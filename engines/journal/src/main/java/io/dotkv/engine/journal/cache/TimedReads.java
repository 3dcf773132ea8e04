package io.dotkv.engine.journal.cache;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an engine {@linkplain Engine#readsSlowly reads slowly}, which it does while more than one in 25
 * gets waits for long. A get whose thread has only lost its processor does not count, since more threads would make
 * that worse. It stands behind the {@link RowCache}, so a row in memory costs no look at the clock. Any thread.
 */
public final class TimedReads extends ForwardingEngine {
    /** A shorter wait is not worth two switches of threads. */
    private static final long LONG_NANOS = 100_000;

    private static final long VALID_NANOS = 5_000_000_000L;
    private static final int LONG_WEIGHT = 24;
    private static final int SLOW_SCORE = 8 * LONG_WEIGHT;

    private final LongSupplier nowNanos;
    private final LongSupplier sleeps;

    /** Rises with each long get and falls with each other one; bounded, so that the past is soon forgotten. */
    private final AtomicInteger score = new AtomicInteger();

    private volatile long lastLongNanos;

    /** @param sleeps changes when the calling thread waits; asked only while there are long gets */
    public TimedReads(Engine behind, LongSupplier nowNanos, LongSupplier sleeps) {
        super(behind);
        this.sleeps = sleeps;
        this.nowNanos = nowNanos;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        boolean isSuspect = score.get() > 0;
        long sleepsBefore = isSuspect ? sleeps.getAsLong() : 0;
        long startNanos = nowNanos.getAsLong();
        byte[] value = super.get(key);
        boolean isLong =
                nowNanos.getAsLong() - startNanos >= LONG_NANOS && (!isSuspect || sleeps.getAsLong() != sleepsBefore);
        if (isLong || isSuspect) {
            score.accumulateAndGet(
                    isLong ? LONG_WEIGHT : -1, (old, step) -> Math.clamp((long) old + step, 0, 2 * SLOW_SCORE));
            if (isLong) {
                lastLongNanos = nowNanos.getAsLong();
            }
        }
        return value;
    }

    /** No get arrives here once all rows in use are cached, so the finding also ends with time. */
    @Override
    public boolean readsSlowly() {
        return score.get() >= SLOW_SCORE && nowNanos.getAsLong() - lastLongNanos < VALID_NANOS;
    }
}
