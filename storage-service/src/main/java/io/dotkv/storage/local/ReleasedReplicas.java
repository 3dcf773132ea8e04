package io.dotkv.storage.local;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that a storage holds no longer. They take no more changes, and can be pulled from until the replicas
 * that are left have everything. Then their data is deleted.
 *
 * <p>One call after the other, where nothing else is said.
 */
final class ReleasedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(ReleasedReplicas.class);

    private final Engine engine;
    private final ConcurrentSkipListMap<PartitionId, Replica> released = new ConcurrentSkipListMap<>();

    /** The last event that this process issued in each partition that it has released: no event is issued twice. */
    private final Map<PartitionId, Long> issued = new HashMap<>();

    ReleasedReplicas(Engine engine) {
        this.engine = engine;
    }

    /** Releases replicas that an assignment does not have, or that it has as new ones; returns the others. */
    List<Replica> release(Assignment assignment, List<Replica> present) {
        Map<PartitionId, HeldPartition> held = new HashMap<>();
        assignment.held().forEach(each -> held.put(each.partition(), each));
        List<Replica> staying = new ArrayList<>();
        for (Replica replica : present) {
            HeldPartition partition = held.get(replica.partition());
            boolean stays = partition != null && !isOutdated(partition, replica.madeUnder());
            if (stays) {
                staying.add(replica);
            } else {
                released.put(replica.partition(), replica);
            }
        }
        return staying;
    }

    /** Adds a replica that was found in the engine and that no shard writes. */
    void add(Replica replica) {
        replica.release();
        released.put(replica.partition(), replica);
    }

    /** Whether a replica that was made under this placement number is not the one that the assignment means. */
    static boolean isOutdated(HeldPartition held, long madeUnder) {
        return held.joining() && madeUnder != held.placement();
    }

    /** Whether there are none. Any thread. */
    boolean isEmpty() {
        return released.isEmpty();
    }

    /** Whether the data of the partition has still to be deleted. Any thread. */
    boolean contains(PartitionId partition) {
        return released.containsKey(partition);
    }

    /** The replica of a partition that was released. Any thread. */
    Optional<Replica> find(PartitionId partition) {
        return Optional.ofNullable(released.get(partition));
    }

    /** The partitions whose data is kept. */
    List<ReleasedPartition> partitions() {
        return released.values().stream().map(ReleasedReplicas::describe).toList();
    }

    private static ReleasedPartition describe(Replica replica) {
        return new ReleasedPartition(replica.partition(), replica.madeUnder());
    }

    /** The counter of the last event that this process issued in the partition before it was released; 0 for none. */
    long issuedIn(PartitionId partition) {
        return issued.getOrDefault(partition, 0L);
    }

    /** Has a replica changed when the turn comes at its shard. */
    interface Turn {
        void change(Replica replica, Runnable change);
    }

    /**
     * Deletes the data of the partitions that were handed over. Also of those that have events of actors which were
     * retired without them: some may be discarded by now, and must not come back. First the replicas forget what they
     * know: whoever pulls would take deleted rows under their clock for deleted keys.
     *
     * @param own who issues events here
     * @return whether any was deleted
     */
    boolean delete(Assignment assignment, @Nullable Actor own, Turn turn) {
        List<Replica> ready =
                released.values().stream().filter(Replica::isClearable).toList();
        Set<ReleasedPartition> handedOver = new HashSet<>(assignment.handedOver());
        for (Replica replica : released.values()) {
            if (!replica.isAbandoned()) {
                turn.change(replica, replica::release);
            } else if (!replica.knowsNothing()
                    && (handedOver.contains(describe(replica))
                            || replica.holdsRetiredEvents(assignment.retirements()))) {
                turn.change(replica, replica::abandon);
            }
        }
        if (ready.isEmpty()) {
            return false;
        }
        Engine.Batch batch = new Engine.Batch();
        for (Replica replica : ready) {
            if (own != null) {
                issued.merge(replica.partition(), replica.localWrites().lastIssued(own), Math::max);
            }
            new PartitionStore(replica.partition()).clear(batch);
        }
        // Not before: what is left of a partition that comes back would pass for its data.
        engine.write(batch, true);
        ready.forEach(replica -> {
            released.remove(replica.partition());
            EngineKeys keys = new EngineKeys(replica.partition());
            engine.reclaim(keys.start(), keys.end());
        });
        LOG.info("Deleted the data of {} partitions that other nodes hold now.", ready.size());
        return true;
    }
}
