package io.dotkv.replication.strict.paxos;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.strict.BallotPromise;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a coordinator remembers of the strict keys of one partition. Nothing depends on it being current. Any thread.
 */
public final class ProposerRoute {
    private static final long FIRST_BACKOFF_MICROS = 2_000;
    private static final long LONGEST_BACKOFF_MICROS = 200_000;

    private final RandomSource random;
    private final long client;
    private final BallotPromise highest = new BallotPromise();
    private final LinkedHashSet<Long> open = new LinkedHashSet<>();
    private long sequence;

    public ProposerRoute(RandomSource random) {
        this.random = random;
        this.client = random.nextLong();
    }

    /** The highest ballot that any replica has told. */
    public PartitionBallot ballot() {
        return highest.ballot();
    }

    public void saw(PartitionBallot ballot) {
        highest.raise(ballot);
    }

    /**
     * The replica to ask to propose: the one with the highest ballot, or else the first of the layout. So coordinators
     * agree on one without an election. With regions, a partition without a proposer gets one in the region that uses
     * it first, which prepares its ballot without a further round trip.
     */
    public Optional<NodeId> proposer(Topology topology, PartitionId partition, Predicate<NodeId> isAvoided) {
        int[] readers = topology.layout().placementOf(partition).readers();
        List<NodeId> nodes = topology.layout().named(readers);
        if (topology.hasRegions() && ballot().node() == 0) {
            for (ReplicaClient near : topology.rotated(partition, Consistency.LOCAL_QUORUM)) {
                if (near.isReachable() && !isAvoided.test(near.node())) {
                    return Optional.of(near.node());
                }
            }
        }
        NodeId found = null;
        for (int index = 0; index < readers.length; index++) {
            NodeId node = nodes.get(index);
            if ((found == null || readers[index] == ballot().node())
                    && topology.replica(node).isReachable()
                    && !isAvoided.test(node)) {
                found = node;
            }
        }
        return Optional.ofNullable(found);
    }

    /** A random pause that grows with the number of failed attempts. */
    public synchronized long backoffNanos(int attempts) {
        return 1000L
                * random.nextInt(
                        (int) Math.min(LONGEST_BACKOFF_MICROS, FIRST_BACKOFF_MICROS << Math.min(attempts, 10)));
    }

    /** An id for a transaction whose client gave none. {@link #close} is due when it has ended. */
    public synchronized TransactionId open() {
        open.add(++sequence);
        return new TransactionId(client, sequence, open.getFirst(), TransactionId.KEEP_MILLIS);
    }

    public synchronized void close(TransactionId id) {
        open.remove(id.sequence());
    }
}
