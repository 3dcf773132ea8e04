package io.dotkv.client.admin.node;

import io.dotkv.client.internal.Blocking;
import java.util.Map;

/** Calls one process of a node, and no other. Threading: any thread. */
public final class NodeAdmin {
    private final AsyncNodeAdmin async;

    /** No part of the API. */
    public NodeAdmin(AsyncNodeAdmin async) {
        this.async = async;
    }

    /** The same operations, which return at once. */
    public AsyncNodeAdmin async() {
        return async;
    }

    /** Whether the node serves. It is asked once, and the call fails if it does not answer. */
    public NodeHealth health() {
        return Blocking.await(async.health());
    }

    /**
     * The same for one layer.
     *
     * @param service such as {@code dotkv.storage.v1.StorageService}. One that the node does not run is refused with
     *     {@code NOT_FOUND}.
     */
    public NodeHealth health(String service) {
        return Blocking.await(async.health(service));
    }

    /** The settings that can be changed while it runs. */
    public NodeConfig config() {
        return Blocking.await(async.config());
    }

    /**
     * Changes settings until the process ends: all of them, or none.
     *
     * @param values by name, such as {@code log-level}
     * @return all settings after the change
     */
    public NodeConfig configure(Map<String, String> values) {
        return Blocking.await(async.configure(values));
    }

    /**
     * The spans of a recent request that this node has coordinated, also those on the replicas. It waits a moment for
     * steps that are still running, such as replicas that the answer did not wait for.
     *
     * @param traceId 32 lowercase hexadecimal digits, see {@code DotKv.withTracing}
     */
    public RequestTrace trace(String traceId) {
        return Blocking.await(async.trace(traceId));
    }
}
