package io.dotkv.replication;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.replica.EpochAcceptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Five members with a {@link PromisingStorage} each. At first, members 1 to 3 hold both partitions, and prefer 1. */
public final class PromisingCluster {

    public static final long MILLI = 1_000_000;
    public static final PartitionId FIRST = new PartitionId(0);
    public static final PartitionId SECOND = new PartitionId(1);

    public final SimulatedTime time = new SimulatedTime(1);
    public final AgreeingCluster register = new AgreeingCluster(2, 3, "n1", "n2", "n3");
    public final ReplicationPorts ports = new ReplicationPorts(
            time, time, time, Runnable::run, new SeededRandom(1), ReplicationSettings.DEFAULTS, _ -> {});

    private final Map<NodeId, PromisingStorage> storages = new TreeMap<>();
    private final TopologyTracker topologies = new TopologyTracker(
            Optional.empty(), (_, member) -> Optional.of(storage(member.node())), ReplicationSettings.DEFAULTS.calls());

    public PromisingCluster() {
        for (String name : List.of("n4", "n5")) {
            register.change(new MemberChange.Join(new NodeId(name), name, Optional.empty()));
        }
    }

    public PromisingStorage storage(int member) {
        return storage(new NodeId("n" + member));
    }

    private PromisingStorage storage(NodeId node) {
        return storages.computeIfAbsent(node, _ -> new PromisingStorage(node, this));
    }

    public Topology topology() {
        return topologies.of(register.now()).orElseThrow();
    }

    public Placement placementOf(PartitionId partition) {
        return register.state().layout().placementOf(partition.number());
    }

    public void beginMove(PartitionId partition, Integer... next) {
        register.change(new LayoutChange.Move(
                register.state().layout().version(), new TreeMap<>(Map.of(partition, List.of(next)))));
    }

    public void advanceMove(PartitionId partition) {
        register.change(new LayoutChange.Advance(register.state().layout().version(), List.of(partition)));
    }

    /** These members promise or inherit an epoch, unless they have it, and grant a lease for it. */
    public void lease(PartitionId partition, HomeEpoch epoch, int... members) {
        for (int member : members) {
            EpochAcceptor acceptor = storage(member).acceptor(partition);
            HomeEpoch before = acceptor.promised();
            EpochRequest.Action action = before.isNone() ? EpochRequest.Action.PROMISE : EpochRequest.Action.INHERIT;
            acceptor.take(new EpochRequest(partition, action, before, epoch), false, time.monotonicNanos());
            acceptor.take(new EpochRequest(partition, EpochRequest.Action.LEASE, epoch), false, time.monotonicNanos());
        }
    }
}
