package io.dotkv.telemetry.metrics;

import io.dotkv.telemetry.otlp.OtlpTarget;
import io.opentelemetry.exporter.otlp.http.metrics.OtlpHttpMetricExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.metrics.InstrumentType;
import io.opentelemetry.sdk.metrics.data.AggregationTemporality;
import io.opentelemetry.sdk.metrics.data.Data;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.data.MetricDataType;
import io.opentelemetry.sdk.metrics.export.MetricExporter;
import io.opentelemetry.sdk.metrics.export.PeriodicMetricReader;
import io.opentelemetry.sdk.resources.Resource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends metrics over OTLP/HTTP. It logs one line when that begins to fail, and one when it works again. */
final class OtlpMetricsExporter implements MetricExporter {
    private static final Logger LOG = LoggerFactory.getLogger(OtlpMetricsExporter.class);

    /**
     * These would log each failed export, with a stack trace. A logger keeps its filter only while it is referenced.
     */
    private static final List<java.util.logging.Logger> LIBRARY_LOGS = Stream.of(
                    "io.opentelemetry.exporter.otlp.internal.HttpExporter", PeriodicMetricReader.class.getName())
            .map(java.util.logging.Logger::getLogger)
            .toList();

    private static final Pattern FAILED = Pattern.compile("Failed to export \\d* ?metric|Exporter failed");

    private final OtlpTarget receiver;
    private final Supplier<String> clusterId;
    private final MetricExporter exporter;
    private final AtomicBoolean works = new AtomicBoolean(true);

    /** A metric of another resource. */
    private record Relabelled(MetricData metric, Resource getResource) implements MetricData {
        @Override
        public InstrumentationScopeInfo getInstrumentationScopeInfo() {
            return metric.getInstrumentationScopeInfo();
        }

        @Override
        public String getName() {
            return metric.getName();
        }

        @Override
        public String getDescription() {
            return metric.getDescription();
        }

        @Override
        public String getUnit() {
            return metric.getUnit();
        }

        @Override
        public MetricDataType getType() {
            return metric.getType();
        }

        @Override
        public Data<?> getData() {
            return metric.getData();
        }
    }

    OtlpMetricsExporter(OtlpTarget receiver, Supplier<String> clusterId) {
        LIBRARY_LOGS.forEach(
                log -> log.setFilter(line -> !FAILED.matcher(line.getMessage()).lookingAt()));
        this.receiver = receiver;
        this.clusterId = clusterId;
        // Totals are cumulative, so the next export replaces a retry.
        exporter = OtlpHttpMetricExporter.builder()
                .setEndpoint(receiver.url().toString())
                .setHeaders(receiver::headers)
                .setTimeout(receiver.timeout())
                .setCompression(receiver.compression())
                .setRetryPolicy(null)
                .build();
    }

    @Override
    public CompletableResultCode export(Collection<MetricData> metrics) {
        if (metrics.isEmpty()) {
            return CompletableResultCode.ofSuccess();
        }
        // All are of one provider, and the SDK groups them by the identity of their resource.
        Resource resource = receiver.resource(metrics.iterator().next().getResource(), clusterId.get());
        CompletableResultCode result = exporter.export(metrics.stream()
                .<MetricData>map(each -> new Relabelled(each, resource))
                .toList());
        return result.whenComplete(() -> {
            boolean worked = works.getAndSet(result.isSuccess());
            if (worked && !result.isSuccess()) {
                Throwable cause = Optional.ofNullable(result.getFailureThrowable())
                        .map(Throwable::getCause)
                        .orElse(null);
                LOG.warn(
                        "Metrics cannot be sent to {}: {}. Check the receiver, and --otlp-metrics or the OTEL variables.",
                        receiver,
                        cause == null ? "it refused them" : cause.toString());
            } else if (!worked && result.isSuccess()) {
                LOG.info("Metrics are sent to {} again.", receiver);
            }
        });
    }

    @Override
    public AggregationTemporality getAggregationTemporality(InstrumentType type) {
        return AggregationTemporality.CUMULATIVE;
    }

    @Override
    public CompletableResultCode flush() {
        return exporter.flush();
    }

    @Override
    public CompletableResultCode shutdown() {
        return exporter.shutdown();
    }
}
