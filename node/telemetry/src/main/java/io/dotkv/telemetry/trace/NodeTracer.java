package io.dotkv.telemetry.trace;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.kernel.trace.Tracer;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.LiveSettings;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SdkTracerProviderBuilder;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides which requests are traced, and records them with the SDK of OpenTelemetry. Others never reach the SDK. Any
 * thread.
 */
final class NodeTracer implements Tracer, AutoCloseable {
    private static final int EXPORT_QUEUE_SPANS = 4096;
    private static final TextMapGetter<TraceContext> HEADERS = (context, key) -> {
        if (context == null) {
            return null;
        }
        String value = key.equals("traceparent") ? context.traceparent() : context.tracestate();
        return value.length() > TraceContext.MAX_CHARS ? null : value;
    };

    private final SdkTracerProvider provider;
    private final io.opentelemetry.api.trace.Tracer sdk;
    private final SamplingQuota requested;
    private final SamplingQuota drawn;
    private volatile double ratio;

    NodeTracer(
            String node,
            InitialSettings.Traces settings,
            RecentSpans recent,
            LiveSettings live,
            Clock clock,
            Optional<SpanExporter> export) {
        SdkTracerProviderBuilder builder = SdkTracerProvider.builder()
                .addResource(Resource.builder()
                        .put("service.name", "dotkv")
                        .put("service.instance.id", node)
                        .build())
                .addSpanProcessor(recent);
        export.map(NodeTracer::batched).ifPresent(builder::addSpanProcessor);
        provider = builder.build();
        sdk = provider.get("io.dotkv");
        LongSupplier perSecond = live.number(
                "traces-per-second", "Maximum of new traces.", settings.perSecond(), 0, InitialSettings.MAX_COUNT);
        requested = new SamplingQuota(perSecond, clock);
        drawn = new SamplingQuota(perSecond, clock);
        live.add(
                "trace-ratio",
                "Share of requests that are traced.",
                settings.ratio(),
                InitialSettings.Traces::parseRatio,
                share -> ratio = share.doubleValue());
    }

    private static BatchSpanProcessor batched(SpanExporter exporter) {
        return BatchSpanProcessor.builder(exporter)
                .setMaxQueueSize(EXPORT_QUEUE_SPANS)
                .setScheduleDelay(Duration.ofSeconds(1))
                .build();
    }

    /**
     * Starts the span of a request. A valid context decides whether it is sampled.
     *
     * @param mayDraw whether it is sampled by the ratio otherwise
     */
    Span begin(String name, TraceContext headers, boolean mayDraw) {
        SpanContext parent = parse(headers);
        boolean isSampled = parent.isValid()
                ? parent.isSampled() && requested.take()
                : mayDraw && ThreadLocalRandom.current().nextDouble() < ratio && drawn.take();
        return isSampled ? start(name, parent) : Span.NONE;
    }

    /** The coordinator has applied its quota, so this node applies none. */
    @Override
    public Span resume(String name, TraceContext headers) {
        SpanContext parent = parse(headers);
        return parent.isSampled() ? start(name, parent) : Span.NONE;
    }

    private Span start(String name, SpanContext parent) {
        return new RecordedSpan(
                sdk,
                sdk.spanBuilder(name)
                        .setParent(Context.root().with(io.opentelemetry.api.trace.Span.wrap(parent)))
                        .setSpanKind(SpanKind.SERVER)
                        .startSpan());
    }

    /** The context in the headers, or the invalid one. */
    static SpanContext parse(TraceContext headers) {
        if (headers.traceparent().isEmpty()) {
            return SpanContext.getInvalid();
        }
        Context context = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS);
        return io.opentelemetry.api.trace.Span.fromContext(context).getSpanContext();
    }

    /** Exports the queued spans, for up to a second. */
    @Override
    public void close() {
        provider.shutdown().join(1, TimeUnit.SECONDS);
    }
}
