package io.dotkv.storage.local;

import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.replica.SharedBudgets;
import io.dotkv.storage.shard.EngineHealth;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work of a storage until it is closed: it checks whether the engine accepts writes and has room, samples
 * the clocks, divides the budgets, increases the storage age, and syncs the log if batches are not synced individually.
 */
final class PeriodicWork {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicWork.class);
    /**
     * A copy of the engine that is so old is recognised beside the identity; a minute is left out while too many reads
     * wait.
     */
    private static final long AGE_NANOS = 60_000_000_000L;

    private final StoragePorts environment;
    private final EngineHealth engineHealth;
    private final AssignedReplicas assigned;
    private final PossibleLoss loss;
    private final ReadWorkers readers;
    private final PowerLossWait powerLoss = new PowerLossWait();
    private volatile boolean stopped;

    PeriodicWork(
            StoragePorts environment,
            EngineHealth engineHealth,
            AssignedReplicas assigned,
            PossibleLoss loss,
            ReadWorkers readers) {
        this.environment = environment;
        this.engineHealth = engineHealth;
        this.assigned = assigned;
        this.loss = loss;
        this.readers = readers;
    }

    void start(StorageSettings settings, RoomCheck room) {
        every(EngineHealth.LOOK_NANOS, () -> look(room, settings.replicas()));
        every(AGE_NANOS, () -> {
            var _ = readers.answer(this::age);
        });
        if (!settings.shards().sync()) {
            every(settings.periodicSync().toNanos(), () -> {
                var _ = engineHealth.sync();
            });
        }
    }

    void stop() {
        stopped = true;
    }

    private void every(long nanos, Runnable work) {
        environment
                .workers()
                .timer()
                .schedule(
                        () -> {
                            if (!stopped) {
                                work.run();
                                every(nanos, work);
                            }
                        },
                        nanos);
    }

    private Outcome<Long> age() {
        try {
            return Outcome.done(engineHealth.failure() == null ? assigned.age() : 0);
        } catch (EngineException e) {
            LOG.warn("Could not persist the age of the storage; retrying in a minute: {}", e.getMessage());
            throw e;
        }
    }

    private void look(RoomCheck room, ReplicaSettings settings) {
        long nowNanos = environment.clock().monotonicNanos();
        if (assigned.isReleasing()) {
            var _ = readers.answer(() -> {
                try {
                    assigned.release();
                } catch (EngineException e) {
                    engineHealth.fail(e);
                }
                return Outcome.done(true);
            });
        }
        StorageState state = assigned.state();
        if (state != null) {
            loss.look(state);
            powerLoss.look(state);
            SharedBudgets.divide(state.held(), settings.logBudget(), settings.latchBudget());
            for (Replica replica : state.held()) {
                replica.maintenance().peers().sample(replica.reading().clock(), nowNanos);
            }
        }
        if (engineHealth.failure() == null) {
            try {
                engineHealth.look(nowNanos);
                room.look();
            } catch (EngineException closing) {
                // Whoever needs the engine next finds out.
            }
        }
    }
}
