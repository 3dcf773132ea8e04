package io.dotkv.wire;

import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;

/** Reads and writes W3C Trace Context in the headers of a call. */
public final class TraceHeaders {
    private static final Metadata.Key<String> PARENT = Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> STATE = Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER);

    private TraceHeaders() {}

    public static TraceContext read(Metadata headers) {
        String parent = headers.get(PARENT);
        if (parent == null) {
            return TraceContext.NONE;
        }
        Iterable<String> states = headers.getAll(STATE);
        return new TraceContext(parent, states == null ? "" : String.join(",", states));
    }

    /** An interceptor that adds the context to calls. */
    public static ClientInterceptor sending(TraceContext context) {
        Metadata headers = new Metadata();
        headers.put(PARENT, context.traceparent());
        if (!context.tracestate().isEmpty()) {
            headers.put(STATE, context.tracestate());
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** The stub with the context of the current span, if that is recorded. */
    public static <S extends AbstractStub<S>> S inCurrentSpan(S stub) {
        Span span = Span.current();
        return span.isRecording() ? stub.withInterceptors(sending(span.context())) : stub;
    }
}
