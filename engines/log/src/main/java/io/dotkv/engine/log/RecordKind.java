package io.dotkv.engine.log;

import org.jspecify.annotations.Nullable;

/** What a record of a segment says. */
enum RecordKind {
    /** The keys from its key, inclusive, to its value, exclusive, are deleted. */
    DELETE_RANGE(1),
    PUT(2),
    DELETE(3),
    /** The key has a value, which was unreadable when it was merged. */
    DAMAGED(4),
    /** Ends a batch. Its value is padding. */
    COMMIT(5),
    /** Everything before it is durable. It begins a block, and its value is the salt. */
    SYNCED(6),
    /** Ends a sealed segment. */
    END(7);

    private static final RecordKind[] ALL = values();

    final byte code;

    RecordKind(int code) {
        this.code = (byte) code;
    }

    static @Nullable RecordKind of(int code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }

    /** Whether it changes the map. */
    boolean isChange() {
        return code < COMMIT.code;
    }

    /** Whether the index points to records of this kind. */
    boolean isIndexed() {
        return this == PUT || this == DAMAGED;
    }
}
