package io.dotkv.replication.command;

import com.google.common.collect.ImmutableSet;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.commands.Command;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.Quorum;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeEpoch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Chooses the replicas at which commands run, under one topology. Any thread. */
record TopologyTargets(Topology topology, Consistency level, LagCheck lag, Homes homes) implements CommandTargets {

    @Override
    public PartitionId partitionOf(Key key) {
        return topology.partitionOf(key);
    }

    @Override
    public @Nullable NodeId preferred(PartitionId partition, Predicate<NodeId> test) {
        ReplicaClient home =
                isSingleNode() || (topology.hasRegions() && !isLocal()) ? null : homes.known(topology, partition);
        if (home != null
                && (hasEpochs(partition) || topology.ranked(partition, level).contains(home))
                && test.test(home.node())) {
            return home.node();
        }
        NodeId silent = null;
        for (ReplicaClient replica : topology.ranked(partition, level)) {
            if (replica.isReachable() && test.test(replica.node())) {
                if (!replica.isSilent()) {
                    return replica.node();
                }
                silent = silent == null ? replica.node() : silent;
            }
        }
        return silent;
    }

    @Override
    public @Nullable Failure tooFew(PartitionId partition, KeyRequest command) {
        if (topology.hasEnough(partition, level, command.writes())) {
            return null;
        }
        Candidates candidates = topology.candidates(partition, topology.targetsOfWrite(partition, level), level);
        Quorum quorum = command.writes() ? candidates.writes() : candidates.reads();
        return FailureMessages.tooFew(
                CommandCoordination.subjectOf(command), candidates, quorum, candidates.reachable());
    }

    @Override
    public boolean mayLag(PartitionId partition, NodeId node) {
        return !topology.isAlone(partition) && lag.mayLag(topology, partition, topology.replica(node), level);
    }

    @Override
    public boolean awaitsReplicas() {
        return topology.awaitsReplicas(level);
    }

    @Override
    public boolean runsWithoutWriteIds(NodeId node) {
        ReplicaClient own = topology.all().getFirst();
        return own.node().equals(node) && own.isOwn() && own.storage().isInProcess() && topology.hasHomes(level);
    }

    @Override
    public boolean isOwn(NodeId node) {
        return topology.replica(node).isOwn();
    }

    @Override
    public boolean isLocal() {
        return topology.isLocal(level);
    }

    @Override
    public boolean takesPrograms(NodeId node) {
        return !lag.avoids(node) && !topology.replica(node).isSilent();
    }

    @Override
    public boolean packsChanges() {
        return topology.hasHomes(level);
    }

    /** Whether all partitions have the same home. */
    boolean hasCommonHome() {
        return !topology.homeOrder(level).isEmpty();
    }

    @Override
    public boolean isSingleNode() {
        return topology.all().size() == 1;
    }

    @Override
    public boolean hasEpochs(PartitionId partition) {
        return topology.hasEpochs(partition, level);
    }

    @Override
    public @Nullable NodeId homeOf(PartitionId partition) {
        ReplicaClient home = homes.usable(topology, partition);
        return home == null ? null : home.node();
    }

    @Override
    public HomeEpoch epochOf(PartitionId partition) {
        return homes.epochOf(partition);
    }

    /** The epochs on which the replies of these requests rely, if they have run in one call of this epoch. */
    List<ProgramEpochs.Use> usesOf(List<? extends KeyRequest> requests, HomeEpoch epoch) {
        if (epoch.isNone()) {
            return List.of();
        }
        List<ProgramEpochs.Use> uses = new ArrayList<>(requests.size());
        for (KeyRequest request : requests) {
            if (request instanceof Command) {
                uses.add(new ProgramEpochs.Use(partitionOf(request.key()), epoch));
            }
        }
        return uses;
    }

    TopologyTargets under(Topology newest) {
        return new TopologyTargets(newest, level, lag, homes);
    }

    /** Whether a node comes first for the keys of all requests, and no other one is known to be their home still. */
    boolean isFirstForAll(NodeId node, List<? extends KeyRequest> requests) {
        for (KeyRequest request : requests) {
            if (!isFirstFor(node, partitionOf(request.key()))) {
                return false;
            }
        }
        return true;
    }

    boolean isFirstFor(NodeId node, PartitionId partition) {
        return topology.ranked(partition, level).getFirst().node().equals(node)
                && node.equals(preferred(partition, _ -> true));
    }

    /**
     * The node at which a command runs. Null if too few replicas are reachable. Also null if the preferred replica may
     * lack acknowledged writes, so that the key has to be copied to it first.
     */
    @Nullable
    NodeId nodeOf(KeyRequest command) {
        PartitionId partition = partitionOf(command.key());
        NodeId node = preferred(partition, _ -> true);
        return node == null || tooFew(partition, command) != null || mayLag(partition, node) ? null : node;
    }

    /** The replica that comes first for a key, reachable or not, so that all nodes choose the same replica. */
    NodeId firstOf(Key key) {
        return topology.ranked(partitionOf(key), level).getFirst().node();
    }

    @Override
    public boolean haveSameReplicas(PartitionId some, PartitionId other) {
        return hasCommonHome() || topology.ranked(some, level).containsAll(topology.ranked(other, level));
    }

    @Override
    public int copiesOfBatch(PartitionId partition) {
        return topology.hasRegions() || needsAll() ? 0 : majorityOf(partition);
    }

    @Override
    public boolean allowsFolding(RunCommands operation) {
        return !operation.needsDeltas() && !topology.hasRegions() && !needsAll();
    }

    @Override
    public int majorityOf(PartitionId partition) {
        return topology.ranked(partition, level).size() / 2 + 1;
    }

    /** The region of these homes; empty in a cluster without regions. */
    String region() {
        return topology.hasRegions() ? topology.region() : "";
    }

    private boolean needsAll() {
        return level == Consistency.ALL;
    }

    /** Whether a committed batch is too little: at {@code ALL}, and while the commands move to another region. */
    boolean needsMoreThanBatch(PartitionId partition) {
        Placement placement = topology.layout().placementOf(partition);
        return needsAll()
                || (topology.hasRegions()
                        && placement.isMoving()
                        && !regionServing(placement.current()).equals(regionServing(placement.next())));
    }

    private String regionServing(int[] replicas) {
        Regions regions = topology.agreement().state().regions();
        return regions.named(regions.serving(replicas, topology.region())[0]);
    }

    /** Whether a call to a home can lose its answer while this process lives on. */
    boolean needsTicket(NodeId home) {
        return !runsWithoutWriteIds(home);
    }

    /** What the commands have in common that can travel in one call; null as for {@link #nodeOf}. */
    CommandPath.@Nullable Place placeOf(KeyRequest command) {
        NodeId node = nodeOf(command);
        PartitionId partition = partitionOf(command.key());
        return node == null
                ? null
                : new CommandPath.Place(
                        node,
                        hasEpochs(partition)
                                ? ImmutableSet.copyOf(topology.ranked(partition, level))
                                : ImmutableSet.of());
    }

    /** The same for a command of a program. Two calls that reach one home side by side could begin two parts there. */
    CommandPath.@Nullable Place placeOfStep(KeyRequest command) {
        NodeId node = nodeOf(command);
        PartitionId partition = partitionOf(command.key());
        return node == null || (hasEpochs(partition) && homes.known(topology, partition) == null)
                ? null
                : new CommandPath.Place(node, ImmutableSet.of());
    }
}
