package io.dotkv.replication.api;

import io.dotkv.kernel.trace.TraceContext;
import java.util.function.Supplier;

/**
 * Who asks for an operation, and by which way.
 *
 * @param peer the address of the client, for logs
 * @param rpc what the client has called, as the audit log names it
 * @param name of the span, and in the log of slow requests. It differs from the rpc for the parts of a stream
 * @param trace the trace that the client continues
 */
public record RequestContext(Principal caller, Supplier<String> peer, String rpc, String name, TraceContext trace) {

    /** The context of one of the operations that a stream carries. */
    public RequestContext part(String partName, TraceContext partTrace) {
        return new RequestContext(caller, peer, rpc, partName, partTrace);
    }
}
