package io.dotkv.telemetry.metrics;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.rocksdb.RocksEngine;
import io.dotkv.storage.rocksdb.RocksStatistics;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Measures the writes and syncs of an engine, and how many reads it answers from memory. */
final class MeteredEngine extends ForwardingEngine {
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final DoubleHistogram syncs;

    MeteredEngine(Engine engine, Metrics metrics) {
        super(engine);
        syncs = metrics.histogram(
                "dotkv.engine.sync.duration",
                "s",
                "Time to sync the log, with the write of the batch.",
                Metrics.SECONDS);
        metrics.counter("dotkv.engine.cache.hits", "", "Reads of a key that memory could answer.", hits::doubleValue);
        metrics.counter("dotkv.engine.cache.misses", "", "Reads of a key that needed a file.", misses::doubleValue);
        metrics.gauge(
                "dotkv.engine.stalled", "", "1 while the engine has stopped writes.", () -> engine.isStalled() ? 1 : 0);
        if (engine instanceof RocksEngine rocks) {
            metrics.observe("engine", rocks::statistics, MeteredEngine::define);
        }
    }

    private static void define(SnapshotMetrics<RocksStatistics> of) {
        of.byIndex("level", RocksStatistics::levels)
                .gauge("dotkv.engine.level.files", "", "Files in a level.", RocksStatistics.Level::files)
                .gauge("dotkv.engine.level.size", "By", "Size of a level.", RocksStatistics.Level::bytes);
        of.whole()
                .gauge(
                        "dotkv.engine.compaction.pending",
                        "By",
                        "Estimate of what compactions have to rewrite.",
                        RocksStatistics::pendingCompactionBytes)
                .counter(
                        "dotkv.engine.stall",
                        "s",
                        "Time for which writes were delayed or stopped.",
                        it -> it.stallMicros() / 1e6)
                .gauge("dotkv.engine.memtable.size", "By", "Size of the memtables.", RocksStatistics::memtableBytes)
                .gauge(
                        "dotkv.engine.cache.size",
                        "By",
                        "Size of the block cache, with the memtables.",
                        RocksStatistics::cacheBytes)
                .gauge(
                        "dotkv.engine.cache.limit",
                        "By",
                        "Capacity of the block cache.",
                        RocksStatistics::cacheLimitBytes);
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        byte[] value = super.getCached(key);
        (Engine.isNotCached(value) ? misses : hits).increment();
        return value;
    }

    @Override
    public void write(Batch batch, boolean sync) {
        long startNanos = System.nanoTime();
        super.write(batch, sync);
        if (sync) {
            syncs.record(Metrics.secondsSince(startNanos));
        }
    }

    @Override
    public void sync() {
        long startNanos = System.nanoTime();
        super.sync();
        syncs.record(Metrics.secondsSince(startNanos));
    }
}
