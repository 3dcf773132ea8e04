package io.dotkv.commands.stream;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Origin;

/**
 * How many entries a consumer group has read, and its <i>lag</i>: how many entries it still has to deliver.
 *
 * <p>Valkey derives both from a counter of deliveries, which is right only if entries arrive in the order of their ids.
 * So the counter is used only if one actor adds all entries, and no entry has arrived after the group had delivered a
 * higher id. For such a stream, {@code XINFO} shows nil for either number in the same cases as in Valkey. In any other
 * stream, the undelivered entries are counted by a {@link GroupDelivery}.
 */
record GroupLag(Reply read, Reply lag) {

    static final long UNKNOWN = -1;

    /**
     * The most undelivered entries that are counted one by one. The number of further entries is derived from how many
     * entries each actor has added.
     */
    private static final int SAMPLE = 20;

    static GroupLag of(SlotStream stream, Group stored) {
        Group group = new DoubtedDeliveries(new SlotGroup(stream, stored, stored.digest())).takenBack();
        boolean isShared = group.isContended() || !followsOneWriter(stream, group);
        if (stream.length() == 0 || stream.firstId().isAbove(group.cursor())) {
            return isShared ? counted(stream, group, stream.length()) : byCounter(stream, group);
        }
        GroupDelivery next = new GroupDelivery(stream, group, isShared ? SAMPLE : 1);
        boolean isContended = group.isContended() || next.hasLate();
        if (!isContended && (!isShared || next.hasGivenUp())) {
            return byCounter(stream, group);
        } else if (next.hasGivenUp()
                || (next.isFull() && stream.meta().maxDeleted().isAbove(group.cursor()))) {
            return new GroupLag(replyOf(group.entriesRead()), Reply.NIL);
        }
        long owed = next.entries().size() + (next.isFull() ? next.unpassed() : 0);
        return counted(stream, group, Math.min(owed, stream.length()));
    }

    /**
     * Whether at most one actor has added entries, and the stream knows of all entries that the group has delivered or
     * skipped. Each actor numbers its entries from 1, and the stream stores how many that actor has added. The group
     * stores the numbers that it has <i>passed</i>, that is, delivered or skipped. None of them may exceed the count.
     * The count is too low if the group has outlived a deletion of the key, or has reached this replica before the
     * entries.
     */
    private static boolean followsOneWriter(SlotStream stream, Group group) {
        return stream.writers().size() <= 1
                && group.passed().stream()
                        .allMatch(run -> stream.isCounted(new Origin(run.first().token(), run.lastNumber())));
    }

    private static GroupLag counted(SlotStream stream, Group group, long lag) {
        return new GroupLag(
                replyOf(group.entriesRead() == UNKNOWN ? UNKNOWN : stream.entriesAdded() - lag), Reply.of(lag));
    }

    private static GroupLag byCounter(SlotStream stream, Group group) {
        return new GroupLag(replyOf(group.entriesRead()), lagByCounter(stream, group));
    }

    /**
     * The count of read entries after one more delivery, or {@link #UNKNOWN}.
     *
     * @param read the count before the delivery
     * @param cursor the highest id that the group had delivered before. An entry that has arrived late is not above it
     */
    static long readAfter(SlotStream stream, long read, StreamId cursor, StreamId delivered) {
        if (!delivered.isAbove(cursor)) {
            return read == UNKNOWN ? UNKNOWN : Math.min(read + 1, stream.entriesAdded());
        }
        return isExact(stream, read, cursor) && !stream.firstId().isAbove(cursor)
                ? read + 1
                : addedUpTo(stream, delivered);
    }

    private static Reply replyOf(long read) {
        return read == UNKNOWN ? Reply.NIL : Reply.of(read);
    }

    private static Reply lagByCounter(SlotStream stream, Group group) {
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

    /** How many entries were ever added up to an id. {@link #UNKNOWN} except at the two ends of the stream. */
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
