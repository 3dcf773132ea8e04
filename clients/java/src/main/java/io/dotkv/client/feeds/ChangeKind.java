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
    /** A kind that only a newer version knows. */
    UNKNOWN;

    static ChangeKind of(Kind kind) {
        return switch (kind) {
            case WRITTEN -> WRITTEN;
            case DELETED -> DELETED;
            case EXPIRED -> EXPIRED;
            case RESYNC -> RESYNC;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> UNKNOWN;
        };
    }
}
