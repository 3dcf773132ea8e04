package io.dotkv.storage.local;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.KeySample;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The number of keys in some replicas. A large sample is reused for a while, because descriptions are polled. */
final class KeyEstimate {
    private static final int LARGE_SAMPLE_ROWS = 2_000;
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final List<Replica> replicas;
    private volatile Taken last = new Taken(new KeySample(0, 0), 0);

    private record Taken(KeySample sample, long atNanos) {}

    KeyEstimate(List<Replica> replicas) {
        this.replicas = replicas;
    }

    /** May read the disk. Any thread. */
    long keys(Engine engine, long nowNanos) {
        Taken taken = last;
        if (taken.sample.rowsRead() < LARGE_SAMPLE_ROWS || nowNanos - taken.atNanos >= REUSE_NANOS) {
            taken = new Taken(
                    KeySample.of(
                            engine, replicas.stream().map(Replica::partition).toList()),
                    nowNanos);
            last = taken;
        }
        return taken.sample.keys();
    }
}
