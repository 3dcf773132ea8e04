package io.dotkv.telemetry.metrics;

import com.google.common.base.Suppliers;
import io.dotkv.net.HostPort;
import io.dotkv.server.EventLoops;
import io.dotkv.server.connection.HttpPort;
import io.dotkv.telemetry.otlp.OtlpTarget;
import io.netty.handler.ssl.SslContext;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.exporter.prometheus.PrometheusMetricReader;
import io.opentelemetry.sdk.metrics.Aggregation;
import io.opentelemetry.sdk.metrics.ExemplarFilter;
import io.opentelemetry.sdk.metrics.InstrumentSelector;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.SdkMeterProviderBuilder;
import io.opentelemetry.sdk.metrics.View;
import io.opentelemetry.sdk.metrics.export.PeriodicMetricReader;
import io.opentelemetry.sdk.resources.Resource;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The SDK of OpenTelemetry with its exporters. A node without metrics does not load it. */
final class MetricsExporters {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsExporters.class);
    private static final Duration OTLP_INTERVAL = Duration.ofSeconds(15);
    private static final long LAST_EXPORT_MILLIS = 3_000;

    /** Frequent scrapes get the same text, so that they cannot keep the layers busy. */
    private static final Duration REUSE = Duration.ofMillis(500);

    private final SdkMeterProvider provider;
    private @Nullable HttpPort server;

    /** The export over OTLP. */
    record Push(OtlpTarget receiver, Optional<Duration> interval, Supplier<String> clusterId) {
        PeriodicMetricReader reader() {
            return PeriodicMetricReader.builder(new OtlpMetricsExporter(receiver, clusterId))
                    .setInterval(interval.orElse(OTLP_INTERVAL))
                    .build();
        }
    }

    MetricsExporters(
            Optional<HostPort> listen,
            Optional<Push> push,
            String node,
            EventLoops loops,
            Optional<Supplier<SslContext>> tls,
            ScrapeCheck check)
            throws IOException {
        SdkMeterProviderBuilder builder = SdkMeterProvider.builder()
                .setExemplarFilter(ExemplarFilter.alwaysOff())
                .setResource(Resource.builder()
                        .put("service.name", "dotkv")
                        .put("service.instance.id", node)
                        .put(
                                "service.version",
                                Objects.requireNonNullElse(
                                        Metrics.class.getPackage().getImplementationVersion(), "unknown"))
                        .build());
        if (listen.isPresent()) {
            HostPort address = listen.get();
            PrometheusMetricReader reader = PrometheusMetricReader.builder()
                    .setOtelScopeLabelsEnabled(false)
                    .build();
            builder.registerMetricReader(reader);
            MetricsRoute route = new MetricsRoute(Suppliers.memoizeWithExpiration(() -> text(reader), REUSE), check);
            try {
                server = loops.listen(address.socketAddress(), tls, route.responder(), HttpPort.LIFETIME);
            } catch (IOException e) {
                throw new IOException("cannot serve metrics on " + address + ": " + e.getMessage()
                        + ". Choose another address with --metrics");
            }
            LOG.info(
                    "node {} has metrics at {}://{}/metrics",
                    node,
                    tls.isPresent() ? "https" : "http",
                    new HostPort(address.host(), server.port()));
        }
        push.ifPresent(each -> builder.registerMetricReader(each.reader()));
        // The SDK would add metrics about itself.
        provider = builder.registerView(
                        InstrumentSelector.builder().setName("otel.*").build(),
                        View.builder().setAggregation(Aggregation.drop()).build())
                .build();
    }

    private static byte[] text(PrometheusMetricReader reader) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, reader.collect());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toByteArray();
    }

    MeterProvider provider() {
        return provider;
    }

    /** Exports once more. A receiver that hangs delays the stop of the node only a little. */
    void close() {
        if (server != null) {
            server.close();
        }
        try {
            Thread.ofPlatform()
                    .daemon()
                    .name("dotkv-metrics-stop")
                    .start(provider::close)
                    .join(LAST_EXPORT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
