package io.dotkv.storage.local;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.HintPage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hint.HintStore;
import io.dotkv.storage.shard.EngineHealth;

/** Answers the calls that keep hints and hand them out. Threading: the readers. */
record HintCalls(HintStore hints, EngineHealth engineHealth, Clock clock) {

    /** A call that was meant for an earlier process must not open a registration whose fences are forgotten. */
    Outcome<HintPage> next(StorageState state, Requests.NextHints request) {
        return state.actor() == null ? Outcome.refused(state.withoutBoot()) : Outcome.done(hints.next(request));
    }

    Outcome<Long> keep(StorageState state, Requests.KeepHint request) {
        if (clock.monotonicNanos() - request.deadlineNanos() > 0) {
            return Outcome.refused(state.expired());
        }
        if (engineHealth.shedsWrites() || engineHealth.failure() != null) {
            return Outcome.refused(state.refuse(Refusal.Reason.OVERLOADED, "the engine takes no writes at present"));
        }
        if (state.assignment().rules().isClosed(request.delta().key())) {
            return Outcome.refused(state.stale(request.placement()));
        }
        try {
            return hints.keep(request);
        } catch (DamagedDataException e) {
            return Outcome.refused(state.damaged(e));
        } catch (EngineException e) {
            return Outcome.unknown(String.valueOf(e.getMessage()));
        }
    }
}
