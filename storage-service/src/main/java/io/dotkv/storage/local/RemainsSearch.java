package io.dotkv.storage.local;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Remains;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hint.HintStore;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DatabaseRows;

/** Finds out what a storage has of a database. It reads the disk, so it runs on a reader. */
record RemainsSearch(Engine engine, StagedPrograms programs, HintStore hints, AssignedReplicas assigned, Clock clock) {

    /** Rows come last, because the undoing of a program can bring some back. */
    Outcome<Remains> find(StorageState state, HomeCall.FindRemains call) {
        if (state.actor() == null
                || assigned.isReleasing()
                || !state.held().stream().allMatch(replica -> replica.reading().voting())) {
            return Outcome.done(Remains.PARTITIONS);
        } else if (state.placement() < call.placement() || !hasStoredPlacements(state)) {
            return Outcome.done(Remains.OLD_LAYOUT);
        } else if (programs.haveWritten(call.database())) {
            return Outcome.done(Remains.PROGRAMS);
        }
        try {
            return Outcome.done(hints.isEmpty() ? inRows(state, call.database()) : Remains.HINTS);
        } catch (DamagedDataException | MalformedException e) {
            return Outcome.refused(state.damaged(e));
        }
    }

    private static boolean hasStoredPlacements(StorageState state) {
        return state.assignment().held().stream().allMatch(held -> {
            Replica replica = state.replicaOf(held.partition());
            return replica != null && !replica.isStaleAfter(held.placement());
        });
    }

    private Remains inRows(StorageState state, int database) throws MalformedException {
        Remains found = Remains.NOTHING;
        for (Replica replica : state.held()) {
            Remains here = new DatabaseRows(engine, replica.partition(), database).remainsAt(clock.wallMillis());
            if (here == Remains.KEYS) {
                return here;
            }
            found = here == Remains.NOTHING ? found : here;
        }
        return found;
    }
}
