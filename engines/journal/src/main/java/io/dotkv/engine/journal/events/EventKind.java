package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.RebuildKeys;
import org.jspecify.annotations.Nullable;

/** The kinds of keys that are kept in event files. A key begins with two bytes of partition and one of its kind. */
enum EventKind {
    /** Log records, grouped by partition and actor. They are scanned, and most are deleted within seconds. */
    LOG(2, 11),

    /** Records of request ids, grouped by partition and generation. They are looked up, mostly in vain. */
    NAMES(10, 7);

    private static final int KIND_AT = 2;

    private final byte code;
    private final int groupBytes;

    EventKind(int code, int groupBytes) {
        this.code = (byte) code;
        this.groupBytes = groupBytes;
    }

    /** Null for a key that belongs to the engine behind. */
    static @Nullable EventKind of(byte[] key) {
        return key.length <= KIND_AT ? null : ofCode(key[KIND_AT]);
    }

    /** The same for all keys with a {@linkplain RebuildKeys#prefixOf prefix}. */
    static @Nullable EventKind ofPrefix(int prefix) {
        return ofCode((byte) prefix);
    }

    private static @Nullable EventKind ofCode(byte code) {
        return code == NAMES.code ? NAMES : code == LOG.code ? LOG : null;
    }

    /** The kind that all keys of a range have, if any. */
    static @Nullable EventKind ofAll(byte[] from, byte[] to) {
        EventKind kind = of(from);
        return kind != null && compareUnsigned(to, kind.end(partitionOf(from))) <= 0 ? kind : null;
    }

    static boolean isAnyWithin(byte[] from, byte[] to) {
        return LOG.isWithin(from, to) || NAMES.isWithin(from, to);
    }

    static int partitionOf(byte[] key) {
        return (key.length > 0 ? (key[0] & 0xff) << 8 : 0) | (key.length > 1 ? key[1] & 0xff : 0);
    }

    /** Whether the range has room for a key of this kind. */
    boolean isWithin(byte[] from, byte[] to) {
        int partition = partitionOf(from);
        if (compareUnsigned(from, end(partition)) >= 0) {
            partition++;
        }
        return partition < PartitionId.MAX_PARTITIONS
                && compareUnsigned(start(partition), to) < 0
                && compareUnsigned(from, to) < 0;
    }

    byte[] start(int partition) {
        return new byte[] {(byte) (partition >> 8), (byte) partition, code};
    }

    byte[] end(int partition) {
        return new byte[] {(byte) (partition >> 8), (byte) partition, (byte) (code + 1)};
    }

    /** How many bytes of a key of this length tell its group. */
    int groupBytes(int keyBytes) {
        return Math.min(groupBytes, keyBytes);
    }

    boolean hasFilter() {
        return this == NAMES;
    }
}
