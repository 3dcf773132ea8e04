package io.dotkv.commands.stream;

import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Run;
import java.util.List;

/**
 * Takes back the latest deliveries of a consumer group whose pending entries may be lost. It changes nothing. One
 * thread.
 *
 * <p>The record of a group tells of all deliveries so far, also of one that got no answer and is on one disk only. If
 * that disk is lost, its entries are passed without being pending, and look acknowledged. A replica can tell that it
 * lacks events from before the record. Each pending entry took one event, so the events since the first missing one
 * limit how many deliveries are in doubt.
 */
final class DoubtedDeliveries {

    /** For each writer of entries. */
    private static final int MAX_LOOKUPS = SlotStream.STEP;

    private final SlotGroup group;
    private final long count;

    DoubtedDeliveries(SlotGroup group) {
        this.group = group;
        long doubted = Math.max(group.state().doubted(), group.stream().eventsSinceGap(group.state()));
        // A group without consumers has no pending entries to lose.
        this.count = doubted == 0 || group.consumers().isEmpty() ? 0 : doubted;
    }

    boolean exist() {
        return count > 0;
    }

    /** The group with these entries as late ones, unless they are pending. */
    Group takenBack() {
        Group state = group.state().undoubted();
        if (count == 0) {
            return state;
        }
        PassedOrigins passed = new PassedOrigins(state.passed());
        state.passed().stream()
                .map(run -> run.first().token())
                .distinct()
                .forEach(token -> takeBack(
                        state.passed().stream()
                                .filter(run -> run.first().token() == token)
                                .toList(),
                        passed));
        return new Group(state.name(), state.start(), state.cursor(), state.entriesRead(), passed.runs()).contended();
    }

    /** Deleted entries are passed without an event, so they do not count. */
    private void takeBack(List<Run> ofWriter, PassedOrigins passed) {
        int looked = 0;
        int found = 0;
        for (Run run : ofWriter.reversed()) {
            for (long number = run.lastNumber();
                    number >= Math.max(1, run.first().number()) && found < count && looked < MAX_LOOKUPS;
                    number--) {
                Origin origin = new Origin(run.first().token(), number);
                Entry entry = group.stream().entry(origin);
                if (entry == null
                        ? looked < count && group.stream().mayArrive(origin)
                        : group.pending(entry.id()) == null) {
                    passed.remove(origin);
                }
                looked++;
                found += entry == null ? 0 : 1;
            }
        }
    }
}
