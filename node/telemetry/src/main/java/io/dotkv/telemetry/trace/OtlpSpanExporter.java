package io.dotkv.telemetry.trace;

import io.dotkv.telemetry.otlp.OtlpTarget;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.DelegatingSpanData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.function.Supplier;

/** Sends spans over OTLP/HTTP, with the cluster in their resource. */
final class OtlpSpanExporter implements SpanExporter {
    private final OtlpTarget receiver;
    private final Supplier<String> clusterId;
    private final SpanExporter exporter;

    OtlpSpanExporter(OtlpTarget receiver, Supplier<String> clusterId) {
        this.receiver = receiver;
        this.clusterId = clusterId;
        this.exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(receiver.url().toString())
                .setHeaders(receiver::headers)
                .setTimeout(receiver.timeout())
                .setCompression(receiver.compression())
                .build();
    }

    /** All spans are of one provider, and the SDK groups them by the identity of their resource. */
    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        if (spans.isEmpty()) {
            return CompletableResultCode.ofSuccess();
        }
        Resource resource = receiver.resource(spans.iterator().next().getResource(), clusterId.get());
        return exporter.export(spans.stream()
                .<SpanData>map(span -> new DelegatingSpanData(span) {
                    @Override
                    public Resource getResource() {
                        return resource;
                    }
                })
                .toList());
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
