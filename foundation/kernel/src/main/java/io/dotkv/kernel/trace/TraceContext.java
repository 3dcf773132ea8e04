package io.dotkv.kernel.trace;

/** The two headers of W3C Trace Context, not validated. A header that is absent is empty. */
public record TraceContext(String traceparent, String tracestate) {
    public static final TraceContext NONE = new TraceContext("", "");

    /** A longer header is ignored. */
    public static final int MAX_CHARS = 512;
}
