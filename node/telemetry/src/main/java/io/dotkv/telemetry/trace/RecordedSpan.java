package io.dotkv.telemetry.trace;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The span of a sampled request. */
final class RecordedSpan extends Span {
    /** The attribute with the node that is called. */
    static final String PEER = "dotkv.peer";

    /** Of one request in one process. A batch of a thousand keys would have ten thousand. */
    static final int MAX_SPANS = 256;

    private final Request request;
    private final io.opentelemetry.api.trace.Span span;

    private record Request(Tracer sdk, io.opentelemetry.api.trace.Span first, AtomicInteger spans) {}

    /** The first span of a request in this process. */
    RecordedSpan(Tracer sdk, io.opentelemetry.api.trace.Span span) {
        this(new Request(sdk, span, new AtomicInteger(1)), span);
    }

    private RecordedSpan(Request request, io.opentelemetry.api.trace.Span span) {
        this.request = request;
        this.span = span;
    }

    @Override
    public Span child(String name) {
        return start(request.sdk.spanBuilder(name));
    }

    @Override
    public Span call(String name, NodeId peer) {
        return start(request.sdk.spanBuilder(name).setSpanKind(SpanKind.CLIENT).setAttribute(PEER, peer.name()));
    }

    private Span start(SpanBuilder builder) {
        if (request.spans.incrementAndGet() > MAX_SPANS) {
            request.first.setAttribute("dotkv.truncated", true);
            return NONE;
        }
        return new RecordedSpan(
                request, builder.setParent(Context.root().with(span)).startSpan());
    }

    @Override
    public void set(String name, long value) {
        span.setAttribute(name, value);
    }

    /** Sets an attribute, unless its value is empty. */
    void set(String name, String value) {
        if (!value.isEmpty()) {
            span.setAttribute(name, value);
        }
    }

    @Override
    public TraceContext context() {
        Map<String, String> headers = new HashMap<>();
        W3CTraceContextPropagator.getInstance()
                .inject(Context.root().with(span), headers, (_, name, value) -> headers.put(name, value));
        return new TraceContext(headers.getOrDefault("traceparent", ""), headers.getOrDefault("tracestate", ""));
    }

    @Override
    public void end() {
        span.end();
    }

    /** Ends it with the status of a call. */
    void end(String status) {
        if (status.equals("OK")) {
            end();
        } else {
            fail(status);
        }
    }

    @Override
    public void fail(String reason) {
        span.setAttribute("error.type", reason).setStatus(StatusCode.ERROR).end();
    }
}
