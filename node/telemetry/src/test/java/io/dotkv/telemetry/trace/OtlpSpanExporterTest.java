package io.dotkv.telemetry.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.telemetry.otlp.OtelVariables;
import io.dotkv.telemetry.otlp.Receiver;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class OtlpSpanExporterTest {
    @Test
    void anExportNamesTheClusterAndFollowsTheVariables() throws IOException {
        try (Receiver receiver = new Receiver();
                SdkTracerProvider provider = SdkTracerProvider.builder()
                        .addSpanProcessor(BatchSpanProcessor.builder(new OtlpSpanExporter(
                                        receiver.target(OtelVariables.Signal.TRACES), () -> "c0ffee"))
                                .setScheduleDelay(Duration.ofHours(1))
                                .build())
                        .build()) {
            provider.get("test").spanBuilder("first").startSpan().end();
            provider.get("test").spanBuilder("second").startSpan().end();
            var _ = provider.forceFlush();

            assertThat(receiver.first())
                    .startsWith("/v1/traces blue ")
                    .contains("first", "second", "dotkv.cluster.id", "service.namespace", "shop")
                    .containsOnlyOnce("c0ffee");
        }
    }
}
