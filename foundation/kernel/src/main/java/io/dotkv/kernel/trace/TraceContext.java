package io.dotkv.kernel.trace;

/** The two headers of W3C Trace Context, not validated. A header that is absent is empty. */
public record TraceContext(String traceparent, String tracestate) {
    public static final TraceContext NONE = new TraceContext("", "");
}
