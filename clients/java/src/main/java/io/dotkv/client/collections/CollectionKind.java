package io.dotkv.client.collections;

/** What a key holds. */
public enum CollectionKind {
    SET,
    HASH,
    SORTED_SET,
    LIST,
    /** No collection, but a plain value or a counter. */
    STRING
}
