package io.dotkv.engine.rocksdb;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Slows writers down to the rate that RocksDB asks for while its compactions lag. RocksDB delays only the bytes that
 * pass its memtables, so ingested checkpoints would go on at full speed until it stops all writes. The pauses are in
 * front of the journal, where they are many and short. Any thread.
 */
final class PacedWrites extends ForwardingEngine {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long LOOK_NANOS = SECOND_NANOS / 10;
    private static final long SHORTEST_PAUSE_NANOS = SECOND_NANOS / 1000;
    private static final long LONGEST_PAUSE_NANOS = SECOND_NANOS / 10;

    private final LongSupplier wantedRate;
    private final LongSupplier clock;
    private final LongConsumer pause;

    /** When the bytes that were written so far are paid for. */
    private final AtomicLong paidNanos;

    private volatile long nextLookNanos;
    private volatile long bytesPerSecond;

    /**
     * @param wantedRate in bytes a second; 0 for no limit
     * @param clock monotonic, in nanoseconds
     * @param pause waits for so many nanoseconds
     */
    PacedWrites(Engine stack, LongSupplier wantedRate, LongSupplier clock, LongConsumer pause) {
        super(stack);
        this.wantedRate = wantedRate;
        this.clock = clock;
        this.pause = pause;
        this.nextLookNanos = clock.getAsLong();
        this.paidNanos = new AtomicLong(nextLookNanos);
    }

    @Override
    public void write(Batch batch, boolean sync) {
        long nowNanos = clock.getAsLong();
        if (nowNanos - nextLookNanos >= 0) {
            nextLookNanos = nowNanos + LOOK_NANOS;
            bytesPerSecond = wantedRate.getAsLong();
        }
        long rate = bytesPerSecond;
        if (rate > 0) {
            long costNanos = batch.sizeBytes() * SECOND_NANOS / rate;
            long untilNanos = paidNanos.updateAndGet(paid ->
                    nowNanos + Math.min(Math.max(0, paid - nowNanos) + costNanos, LONGEST_PAUSE_NANOS));
            if (untilNanos - nowNanos >= SHORTEST_PAUSE_NANOS) {
                pause.accept(untilNanos - nowNanos);
            }
        }
        super.write(batch, sync);
    }
}
