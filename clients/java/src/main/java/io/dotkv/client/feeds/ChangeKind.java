package io.dotkv.client.feeds;

import io.dotkv.proto.feed.v1.Kind;

/** What has happened. */
public enum ChangeKind {
    /** The key has the given contents. */
    WRITTEN,
    /** The key has nothing. */
    DELETED,
    /** Values have expired, and the key has the given contents, or nothing. Only for keys with a history. */
    EXPIRED,
    /**
     * Changes of the partition were missed. Every consumer must handle this. With states: forget all keys of the
     * partition; a snapshot of it follows. With events: what is left of its history follows.
     */
    RESYNC,
    /** An element of a large collection was added or changed. The contents have only this element. */
    ELEMENT_WRITTEN,
    /**
     * An element of a large collection is gone. All of them are gone without this when a change of the key does not
     * name their collection as {@linkplain io.dotkv.client.data.Content#large large}.
     */
    ELEMENT_REMOVED,
    /** Only among events: a write has replaced a large collection by another. All its earlier elements are gone. */
    ELEMENTS_CLEARED,
    /** A kind that only a newer version knows. */
    UNKNOWN;

    static ChangeKind of(Kind kind) {
        return switch (kind) {
            case WRITTEN -> WRITTEN;
            case DELETED -> DELETED;
            case EXPIRED -> EXPIRED;
            case RESYNC -> RESYNC;
            case ELEMENTS_CLEARED -> ELEMENTS_CLEARED;
            case ELEMENT_WRITTEN -> ELEMENT_WRITTEN;
            case ELEMENT_REMOVED -> ELEMENT_REMOVED;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> UNKNOWN;
        };
    }
}
