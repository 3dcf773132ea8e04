package io.dotkv.commands.stream;

import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Run;
import java.util.List;

/**
 * Computes the state in which a consumer group delivers its latest entries again, because the records that list them as
 * pending may be lost. This class writes nothing. Used by one thread.
 *
 * <p>The stored record of a group reflects all deliveries so far, including a delivery that got no answer and is on one
 * disk only. If that disk is lost, the entries of that delivery count as delivered without being pending, and so look
 * acknowledged. A replica sees from its clock that it lacks events that came before the write of the group's record.
 * Making an entry pending takes one event. So if the first missing event lies n events before that write, at most the
 * latest n deliveries are <i>in doubt</i>.
 */
final class DoubtedDeliveries {

    /** The most entries that are looked up for each actor that has added entries. */
    private static final int MAX_LOOKUPS = SlotStream.STEP;

    private final SlotGroup group;
    private final long count;

    DoubtedDeliveries(SlotGroup group) {
        this.group = group;
        // The retirement of an actor closes its gaps in the clock. Before that happens, the number of deliveries in
        // doubt is stored in the record of the group. So both the record and the clock are asked.
        long doubted = Math.max(group.state().doubted(), group.stream().eventsSinceGap(group.state()));
        // A group without consumers has no pending entries to lose.
        this.count = doubted == 0 || group.consumers().isEmpty() ? 0 : doubted;
    }

    boolean exist() {
        return count > 0;
    }

    /** The state of the group in which the entries in doubt count as not yet delivered, unless they are pending. */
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

    /**
     * Marks the latest {@code count} entries that one actor has added as not delivered, unless they are pending. An
     * entry that this replica lacks does not count towards that number: it may have been deleted, and the group skips a
     * deleted entry without making it pending. If such an entry may instead still arrive, and has one of the {@code
     * count} highest numbers, it is marked too.
     *
     * @param ofWriter the ranges of the actor's entries that count as delivered. An actor numbers its entries from 1 on
     * @param passed the entries of all actors that count as delivered. An entry is marked by removing it from here
     */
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
