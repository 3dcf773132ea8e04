package io.dotkv.commands;

import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Group;

/**
 * How many entries a group has read, and how many it has left. The figures are unknown in the same cases as in Valkey,
 * mostly when {@code XDEL} has removed an entry ahead of the group.
 */
final class GroupLag {

    static final long UNKNOWN = -1;

    private GroupLag() {}

    /** The count of read entries after one more delivery. */
    static long readAfter(SlotStream stream, long read, StreamId cursor, StreamId delivered) {
        if (!delivered.isAbove(cursor)) {
            return read == UNKNOWN ? UNKNOWN : Math.min(read + 1, stream.entriesAdded());
        }
        return isExact(stream, read, cursor) && !stream.firstId().isAbove(cursor)
                ? read + 1
                : addedUpTo(stream, delivered);
    }

    static Reply read(Group group) {
        return group.entriesRead() == UNKNOWN ? Reply.NIL : Reply.of(group.entriesRead());
    }

    static Reply lag(SlotStream stream, Group group) {
        if (stream.entriesAdded() == 0) {
            return Reply.of(0);
        }
        long read = isExact(stream, group.entriesRead(), group.cursor())
                ? group.entriesRead()
                : addedUpTo(stream, group.cursor());
        return read == UNKNOWN ? Reply.NIL : Reply.of(stream.entriesAdded() - read);
    }

    private static boolean isExact(SlotStream stream, long read, StreamId cursor) {
        StreamId deleted = stream.meta().maxDeleted();
        return read != UNKNOWN && (stream.length() == 0 || deleted.equals(StreamId.ZERO) || cursor.isAbove(deleted));
    }

    /** How many entries were ever added up to an id. That is known only at the two ends of the stream. */
    private static long addedUpTo(SlotStream stream, StreamId id) {
        if (id.isAbove(stream.lastId())) {
            return UNKNOWN;
        } else if (stream.length() == 0 || id.equals(stream.lastId())) {
            return stream.entriesAdded();
        }
        StreamId deleted = stream.meta().maxDeleted();
        boolean hasHoles = !stream.firstId().isAbove(deleted) || (deleted.isAbove(id) && id.isAbove(StreamId.ZERO));
        if (hasHoles || id.isAbove(stream.firstId())) {
            return UNKNOWN;
        }
        return stream.entriesAdded() - stream.length() + (id.equals(stream.firstId()) ? 1 : 0);
    }
}
