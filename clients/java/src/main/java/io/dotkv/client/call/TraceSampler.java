package io.dotkv.client.call;

/** Chooses the calls that nodes trace, see {@code DotKv.withTracing}. */
@FunctionalInterface
public interface TraceSampler {
    /**
     * Whether an attempt is to be traced. If so, {@code admin().node(node).trace(traceId)} returns its spans
     * afterwards. Runs on the I/O thread, and must not block.
     *
     * @param node where the attempt goes
     * @param traceId a new id of 32 hexadecimal digits
     */
    boolean traces(Endpoint node, String traceId);
}
