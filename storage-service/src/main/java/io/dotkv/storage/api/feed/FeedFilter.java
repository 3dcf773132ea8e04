package io.dotkv.storage.api.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;

/**
 * Which changes a consumer wants.
 *
 * @param isExact whether the prefix is the only key
 * @param hasElements whether the element rows of these keys are wanted too, and among events their control rows. The
 *     pages of a string never are
 */
public record FeedFilter(Mode mode, Bytes prefix, boolean isExact, boolean hasElements) {

    /** A filter without element rows. */
    public FeedFilter(Mode mode, Bytes prefix, boolean isExact) {
        this(mode, prefix, isExact, false);
    }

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
        ElementRows rows = hasElements ? ElementRows.of(key) : null;
        if (rows != null) {
            return rows.kind() != Kind.STRING && (mode != Mode.STATES || !rows.isControl(key)) && matches(rows.owner());
        }
        return isExact
                ? key.bytes().equals(prefix)
                : key.bytes().startsWith(prefix) && (!key.isReserved() || prefix.startsWith(Key.RESERVED));
    }
}
