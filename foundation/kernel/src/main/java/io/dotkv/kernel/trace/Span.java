package io.dotkv.kernel.trace;

import io.dotkv.kernel.NodeId;

/**
 * A step of a request, with a start and an end. This class records nothing: it is the span of all requests that are not
 * sampled, and of simulations. The launcher has the subclass that records.
 *
 * <p>Each thread has a current span. A shell that continues a request later or on another thread keeps the span and
 * {@linkplain #enter enters} it again. Keys, values, credentials and error texts, which can quote them, must not be put
 * into a span.
 *
 * <p>Any thread. Calls after the first {@link #end} do not change the span, but it can still get children.
 */
public class Span {
    /** The span of a request that is not sampled. */
    public static final Span NONE = new Span();

    private static final ThreadLocal<Span> CURRENT = ThreadLocal.withInitial(() -> NONE);
    private static final Scope UNCHANGED = () -> {};

    protected Span() {}

    /** Makes the previous span current again. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /** The span for which this thread works. */
    public static Span current() {
        return CURRENT.get();
    }

    /** Makes this the current span until the scope is closed. */
    public final Scope enter() {
        Span previous = CURRENT.get();
        if (previous.equals(this)) {
            return UNCHANGED;
        }
        CURRENT.set(this);
        return () -> CURRENT.set(previous);
    }

    public final boolean isRecording() {
        return !equals(NONE);
    }

    /** Starts a step within this one. */
    public Span child(String name) {
        return NONE;
    }

    /** Starts a call to the storage of a node, which can be this node. */
    public Span call(String name, NodeId peer) {
        return NONE;
    }

    /** Sets an attribute. */
    public void set(String name, long value) {}

    /** What another process needs to continue the trace below this span. */
    public TraceContext context() {
        return TraceContext.NONE;
    }

    public void end() {}

    /** Ends the span as failed. The reason is a constant, such as {@code OVERLOADED}. */
    public void fail(String reason) {}
}
