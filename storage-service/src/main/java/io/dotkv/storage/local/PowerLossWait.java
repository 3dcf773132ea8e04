package io.dotkv.storage.local;

import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.EngineHealth;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the wait of replicas that have only lost power, when the replicas that they still need do not answer. Otherwise
 * one machine that does not survive a loss of power would keep all others from voting.
 *
 * <p>It watches the storage as a whole, because a partition can wait long for its turn in a pull. It counts looks
 * instead of time, so that a pause of the process is no wait. One call after the other.
 */
final class PowerLossWait {
    private static final Logger LOG = LoggerFactory.getLogger(PowerLossWait.class);
    private static final long PATIENCE_SECONDS = 30;
    private static final long PATIENCE_LOOKS = TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS) / EngineHealth.LOOK_NANOS;

    private long progress;
    private long idleLooks;

    /** Called every {@link EngineHealth#LOOK_NANOS}. */
    void look(StorageState state) {
        long present = 0;
        for (Replica replica : state.held()) {
            present += replica.catchUp().progress();
        }
        idleLooks = present == progress ? idleLooks + 1 : 0;
        progress = present;
        if (idleLooks < PATIENCE_LOOKS) {
            return;
        }
        idleLooks = 0;
        List<Replica> waiting = state.held().stream()
                .filter(replica -> replica.catchUp().hasOnlyLostPower())
                .toList();
        if (!waiting.isEmpty()) {
            LOG.warn(
                    "After a loss of power, {} partitions of node {} have waited {} s for other replicas. They vote now, "
                            + "with what their journals had.",
                    waiting.size(),
                    state.assignment().node(),
                    PATIENCE_SECONDS);
            waiting.forEach(replica -> AssignedReplicas.change(state, replica, replica.catchUp()::stopWaiting));
        }
    }
}
