package io.dotkv.client.data;

/** What a key or a field of a map can hold. The types in one place are independent of each other. */
public enum DataType {
    /** A multi-value register, which keeps concurrent values. That of a key is its plain values. */
    REGISTER,
    /** A last-writer-wins register. */
    LAST_WRITE,
    /** A counter. */
    COUNTER,
    /** A set in which an addition wins over a concurrent removal. */
    SET,
    /** A set in which a removal wins over a concurrent addition. */
    REMOVE_WINS_SET,
    /** A flag that is initially off, and of which enabling wins. */
    FLAG,
    /** A flag that is initially on, and of which disabling wins. */
    DISABLE_WINS_FLAG,
    /** A map, whose fields hold any of the types above. */
    MAP,
    /** A set whose elements are ordered by their scores. */
    SORTED_SET,
    /** A list. */
    LIST,
    /**
     * A type without a constant here: a stream, whose entries {@link Content#stream} has, or a type of a newer node.
     */
    UNKNOWN
}
