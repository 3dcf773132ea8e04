package io.dotkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.telemetry.otlp.OtelVariables;
import io.dotkv.telemetry.otlp.Receiver;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.export.PeriodicMetricReader;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class OtlpMetricsExporterTest {
    @Test
    void anExportNamesTheClusterAndFollowsTheVariables() throws IOException {
        try (Receiver receiver = new Receiver();
                SdkMeterProvider provider = SdkMeterProvider.builder()
                        .registerMetricReader(PeriodicMetricReader.create(
                                new OtlpMetricsExporter(receiver.target(OtelVariables.Signal.METRICS), () -> "c0ffee")))
                        .build()) {
            provider.get("test").counterBuilder("first").build().add(1);
            provider.get("test").counterBuilder("second").build().add(1);
            var _ = provider.forceFlush();

            assertThat(receiver.first())
                    .startsWith("/v1/metrics blue ")
                    .contains("first", "second", "dotkv.cluster.id", "service.namespace", "shop")
                    .containsOnlyOnce("c0ffee");
        }
    }
}
