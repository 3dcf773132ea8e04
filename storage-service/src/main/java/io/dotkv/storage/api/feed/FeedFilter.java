package io.dotkv.storage.api.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;

/**
 * Which changes a consumer wants.
 *
 * @param isExact whether the prefix is the only key
 */
public record FeedFilter(Mode mode, Bytes prefix, boolean isExact) {
    /** What is delivered, and in which order. */
    public enum Mode {
        /** The present state of each key that has changed. */
        STATES,
        /** Each write from the history, in the order of its writer. */
        EVENTS,
        /** The same, and after all writes of the partition that its writer had. */
        CAUSAL_EVENTS
    }

    public boolean matches(Key key) {
        return isExact
                ? key.bytes().equals(prefix)
                : key.bytes().startsWith(prefix) && (!key.isReserved() || prefix.startsWith(Key.RESERVED));
    }
}
