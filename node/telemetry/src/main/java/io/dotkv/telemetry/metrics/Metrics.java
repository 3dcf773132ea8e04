package io.dotkv.telemetry.metrics;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defines metrics, each with one call. A name has dots and no unit. The unit is {@code s}, {@code By} or empty. Each
 * metric needs a row in {@code docs/reference/metrics.md}. Any thread.
 */
public final class Metrics {
    /** Bucket bounds for durations. */
    static final List<Double> SECONDS = List.of(
            0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0);

    private static final Logger LOG = LoggerFactory.getLogger(Metrics.class);
    private static final long SNAPSHOT_SECONDS = 2;

    private final Meter meter;
    private final LongCounter failures;

    Metrics(Meter meter) {
        this.meter = meter;
        this.failures = counter("dotkv.metrics.failures", "", "Collections in which a source failed or was late.");
    }

    /** A value that is read at each collection. */
    public void gauge(String name, String unit, String help, DoubleSupplier value) {
        meter.gaugeBuilder(name)
                .setUnit(unit)
                .setDescription(help)
                .buildWithCallback(out -> out.record(value.getAsDouble()));
    }

    /** A total since the start that is read at each collection. */
    public void counter(String name, String unit, String help, DoubleSupplier total) {
        meter.counterBuilder(name)
                .ofDoubles()
                .setUnit(unit)
                .setDescription(help)
                .buildWithCallback(out -> out.record(total.getAsDouble()));
    }

    /** A counter that the caller adds to. */
    public LongCounter counter(String name, String unit, String help) {
        return meter.counterBuilder(name).setUnit(unit).setDescription(help).build();
    }

    /**
     * Counts events of some kinds. Each series starts at 0, because Prometheus would miss the first event otherwise.
     */
    public <E extends Enum<E>> Consumer<E> counter(String name, String unit, String help, String label, E[] kinds) {
        LongCounter counter = counter(name, unit, help);
        List.of(kinds).forEach(kind -> counter.add(0, label(label, kind)));
        return kind -> counter.add(1, label(label, kind));
    }

    DoubleHistogram histogram(String name, String unit, String help, List<Double> bounds) {
        return meter.histogramBuilder(name)
                .setUnit(unit)
                .setDescription(help)
                .setExplicitBucketBoundariesAdvice(bounds)
                .build();
    }

    /** Defines metrics of a snapshot, which is taken once for each collection. They are omitted when that fails. */
    <T> void observe(String source, Callable<T> snapshot, Consumer<SnapshotMetrics<T>> definitions) {
        SnapshotMetrics<T> metrics = new SnapshotMetrics<>(meter);
        definitions.accept(metrics);
        failures.add(0, label("source", source));
        metrics.onCollection(() -> {
            try {
                metrics.record(snapshot.call());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                failures.add(1, label("source", source));
                LOG.debug("The metrics of the source {} are omitted.", source, e);
            }
        });
    }

    static <T> T await(CompletionStage<T> snapshot) throws InterruptedException, ExecutionException, TimeoutException {
        return snapshot.toCompletableFuture().get(SNAPSHOT_SECONDS, TimeUnit.SECONDS);
    }

    /** One label. Constants are written in lower case. */
    public static Attributes label(String name, Object value) {
        return Attributes.of(
                AttributeKey.stringKey(name),
                value instanceof Enum<?> constant ? constant.name().toLowerCase(Locale.ROOT) : value.toString());
    }

    static Attributes labels(Attributes... labels) {
        var all = Attributes.builder();
        List.of(labels).forEach(all::putAll);
        return all.build();
    }

    static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
