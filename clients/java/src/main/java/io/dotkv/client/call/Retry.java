package io.dotkv.client.call;

/** Which failures a call outlasts. All attempts of a write have one request id, and so are one write. */
public enum Retry {
    /**
     * All that a retry can mend, until the timeout. A node that hangs costs one attempt, which has a tenth of the
     * timeout, or up to a third if that is less than a second. Each time that was too little, the next has twice as
     * much.
     */
    FAIL_OVER,
    /** Each node is tried once, without a pause. A write goes to the next one only if it was certainly not applied. */
    EACH_NODE_ONCE,
    /** {@link #EACH_NODE_ONCE} again and again until the timeout, also after an unknown outcome. */
    ROUNDS
}
