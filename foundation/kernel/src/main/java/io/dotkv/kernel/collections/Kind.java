package io.dotkv.kernel.collections;

/** The data structures that commands work on. */
public enum Kind {
    /** The plain values and the counter of a key. */
    STRING,
    SET,
    HASH,
    SORTED_SET,
    LIST;

    /** Whether its elements have a {@linkplain Element#rank rank}. */
    public boolean isOrdered() {
        return this == SORTED_SET || this == LIST;
    }
}
