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
 * The entries that a trim with {@code MINID} keeps although they are below its bound, because a consumer group still
 * needs them. An entry is <i>late</i> if it has arrived after the group had delivered a higher id. Used by one thread.
 *
 * <p>A consumer typically trims up to an id that its group has delivered, in order to remove the entries that the group
 * is done with. In Valkey these are all entries below that id. In DotKV three kinds of them can be unfinished:
 *
 * <ul>
 *   <li>A late entry waits for its delivery.
 *   <li>A late entry was delivered after the consumer had looked for the lowest pending id.
 *   <li>An entry is above the group's <i>cursor</i>, its highest delivered id, at this replica. But it is late at
 *       another replica, where the consumer has seen a higher cursor.
 * </ul>
 *
 * Valkey trims entries that are pending or above a cursor. To match Valkey, entries of the last two kinds are kept only
 * if there are signs that several replicas change the stream concurrently.
 */
final class SparedEntries {

    /**
     * How long a pending entry is kept after its first delivery. After this time, a consumer that trims is assumed to
     * have seen that the entry is pending, and to have chosen its bound accordingly. Without a limit, one entry that is
     * never acknowledged would stop all trimming.
     */
    private static final long FRESH_MILLIS = 60_000;

    private record Progress(SlotGroup group, PassedOrigins passed, boolean isContended) {}

    private final SlotStream stream;
    private final List<Progress> groups = new ArrayList<>();

    /**
     * If the bound is an id that {@code XADD *} has generated, the number of the actor that generated it. It is 0 if
     * the bound is a time, or an id that a client chose.
     */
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
     * Null if no group needs the entry. Otherwise the id up to which this entry and all following entries are kept
     * unchecked, because checking each of them would make every trim walk the backlog of a group.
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

    /**
     * Whether an entry above the cursor may be late at another replica. One sign is that this replica has added the
     * entry and another node has generated the bound, because both are then adding entries.
     */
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
