package io.dotkv.commands.stream;

import io.dotkv.commands.Slot;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries below the bound of a trim by id that a consumer group still needs. One thread.
 *
 * <p>A worker trims up to an id that its group has delivered, and means the entries that the group is done with. In
 * Valkey these are all entries below that id. Here three kinds of entries below it can be unfinished:
 *
 * <ul>
 *   <li>A late entry waits for its delivery.
 *   <li>A late entry was delivered after the worker had looked for the lowest pending id.
 *   <li>An entry above the cursor is late at another replica, where the worker has seen a higher cursor.
 * </ul>
 *
 * Valkey trims entries that are pending or above a cursor. So the last two kinds stay only if something shows that
 * replicas work on the stream side by side.
 */
final class SparedEntries {

    /** A worker's next trim knows of the delivery. Without this limit, one forgotten entry would end all trimming. */
    private static final long FRESH_MILLIS = 60_000;

    private record Progress(SlotGroup group, PassedOrigins passed, boolean isContended) {}

    private final SlotStream stream;
    private final List<Progress> groups = new ArrayList<>();

    /** Who has chosen the bound as the id of an entry; 0 for a bound that is a time, or an id of a client. */
    private final long boundWriter;

    SparedEntries(SlotStream stream, StreamId bound) {
        this.stream = stream;
        this.boundWriter = StreamIds.writerOf(bound);
        for (Group stored : stream.walk(Group.class, StreamRecords.GROUPS, false)) {
            Group group = new DoubtedDeliveries(new SlotGroup(stream, stored, stored.digest())).takenBack();
            groups.add(new Progress(
                    new SlotGroup(stream, group, group.digest()),
                    new PassedOrigins(group.passed()),
                    group.isContended()));
        }
    }

    /**
     * Null if no group needs an entry. Otherwise the id up to which this and the next entries stay. Looking at each of
     * those would make every trim walk the backlog of a group.
     */
    @Nullable
    StreamId upTo(Entry entry) {
        StreamId kept = null;
        for (Progress each : groups) {
            Group group = each.group.state();
            if (entry.id().isAbove(group.cursor())) {
                if (mayBeLateElsewhere(each, entry)) {
                    return StreamId.MAX;
                }
            } else if (entry.id().isAbove(group.start())
                    && (!each.passed.contains(entry.origin()) || isFresh(each, entry))) {
                kept = kept == null ? group.cursor() : kept.max(group.cursor());
            }
        }
        return kept;
    }

    /** If another node has added the bound after this replica had added the entry, both are adding entries. */
    private boolean mayBeLateElsewhere(Progress each, Entry entry) {
        return boundWriter != 0
                && (each.isContended
                        || (stream.isOwn(entry) && Slot.nodeOf(boundWriter) != Slot.nodeOf(stream.ownWriter())));
    }

    private static boolean isFresh(Progress each, Entry entry) {
        Pending pending = each.isContended ? each.group.pending(entry.id()) : null;
        return pending != null && pending.deliveries() == 1 && each.group.idleMillis(pending) < FRESH_MILLIS;
    }
}
