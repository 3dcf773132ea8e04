package io.dotkv.telemetry.metrics;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineStatistic;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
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
        List<EngineStatistic> statistics = engine.statistics();
        if (!statistics.isEmpty()) {
            metrics.observe(
                    "engine",
                    engine::statistics,
                    of -> IntStream.range(0, statistics.size())
                            .forEach(index -> define(of, statistics.get(index), index)));
        }
    }

    private static void define(SnapshotMetrics<List<EngineStatistic>> of, EngineStatistic statistic, int index) {
        var series = statistic.label().isEmpty()
                ? of.part(all -> all.get(index).values().getFirst())
                : of.byIndex(statistic.label(), all -> all.get(index).values());

        if (statistic.isCounter()) {
            series.counter(statistic.name(), statistic.unit(), statistic.help(), Double::doubleValue);
        } else {
            series.gauge(statistic.name(), statistic.unit(), statistic.help(), Double::doubleValue);
        }
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        byte[] value = super.getCached(key);
        (Engine.isNotCached(value) ? misses : hits).increment();
        return value;
    }

    @Override
    public boolean isCached(byte[] key) {
        return !Engine.isNotCached(super.getCached(key));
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
