package io.dotkv.client.admin.node;

/** Whether a node, or one of its layers, serves requests. */
public enum NodeHealth {
    /** It does. */
    SERVING,
    /** It starts or stops, or waits for its cluster. */
    NOT_SERVING,
    /** A state that this library does not know. */
    UNKNOWN
}
