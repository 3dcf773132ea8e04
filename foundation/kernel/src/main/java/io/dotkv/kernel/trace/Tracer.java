package io.dotkv.kernel.trace;

/** Continues the traces of other nodes. Any thread. */
@FunctionalInterface
public interface Tracer {
    /** Records nothing. */
    Tracer NONE = (name, parent) -> Span.NONE;

    /** Starts a span below one of another process; {@link Span#NONE} if the context is invalid or not sampled. */
    Span resume(String name, TraceContext parent);
}
