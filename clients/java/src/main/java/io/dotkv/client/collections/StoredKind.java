package io.dotkv.client.collections;

/** What a key holds, streams included. Later versions can add constants, so give a switch over it a default. */
public enum StoredKind {
    SET,
    HASH,
    SORTED_SET,
    LIST,
    /** No collection, but a plain value or a counter. */
    STRING,
    STREAM
}
