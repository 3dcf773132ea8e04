package io.dotkv.storage.assigned;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.KeySample;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The number of keys in some partitions. A large sample is reused for a while, because descriptions are polled. It is
 * also reused while the next is taken: on a busy node, slow samples would otherwise occupy all readers. No
 * sample is reused for more than two minutes.
 */
public final class KeyEstimate {
    private static final int LARGE_SAMPLE_ROWS = 2_000;
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final List<PartitionId> partitions;
    private final AtomicInteger sampling = new AtomicInteger();
    private volatile @Nullable Taken last;

    private record Taken(KeySample sample, long atNanos) {}

    public KeyEstimate(List<PartitionId> partitions) {
        this.partitions = partitions;
    }

    /** May read the disk. Any thread. */
    public long keys(Engine engine, long nowNanos) {
        Taken taken = last;
        return taken != null && taken.sample.rowsRead() >= LARGE_SAMPLE_ROWS && isReused(taken, nowNanos, REUSE_NANOS)
                ? taken.sample.keys()
                : sample(engine, nowNanos);
    }

    /** The number of keys for callers that poll it, such as metrics. A small sample is reused too, and for longer. */
    public long recentKeys(Engine engine, long nowNanos) {
        Taken taken = last;
        return taken != null && isReused(taken, nowNanos, RECENT_NANOS)
                ? taken.sample.keys()
                : sample(engine, nowNanos);
    }

    private boolean isReused(Taken taken, long nowNanos, long usualNanos) {
        return nowNanos - taken.atNanos < (sampling.get() > 0 ? MAX_AGE_NANOS : usualNanos);
    }

    private long sample(Engine engine, long nowNanos) {
        sampling.incrementAndGet();
        try {
            KeySample sample = KeySample.of(engine, partitions);
            last = new Taken(sample, nowNanos);
            return sample.keys();
        } finally {
            sampling.decrementAndGet();
        }
    }
}
