package io.dotkv.simulation;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.DepartedNodes;
import io.dotkv.simulation.history.Trace;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.NodeNetwork;
import io.dotkv.simulation.machine.NodeProcess;
import io.dotkv.simulation.machine.SimulatedClock;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.machine.SimulationContext;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import java.util.List;
import java.util.Optional;

/**
 * Another database on the same network: a cluster of one, whose node has the name of a member, and whose dots look like
 * those of the members. Its events are in no history, so the invariants find whatever of them gets into the cluster.
 */
final class Stranger implements SimulationContext {
    private static final int KEYS = 20;

    private final World world;
    private final Trace trace;
    private final DepartedNodes departures = new DepartedNodes();
    private final Attempts attempts = new Attempts(() -> 0);
    private final SimulatedNode node;
    private int writes;

    Stranger(World world, NodeId name, RandomSource random) {
        this.world = world;
        this.trace = new Trace(world.time(), Optional.empty());
        this.node = new SimulatedNode(
                name,
                this,
                new SimulatedDisk(random.fork(), world.shape().disk()),
                new SimulatedClock(world.time(), 0, 0),
                random.fork());
    }

    /** Starts it. It writes keys of its own whenever it starts. */
    void begin() {
        node.start();
    }

    SimulatedNode node() {
        return node;
    }

    /** Whether it has formed its cluster and written to it. */
    boolean hasData() {
        return writes > 0;
    }

    @Override
    public void assumed(NodeProcess process, Actor actor) {
        process.in(100 * MILLI, () -> {
            for (int key = 0; key < KEYS && writes < 10 * KEYS; key++) {
                var _ = node.replication()
                        .write(new Operation.Write(
                                Key.of("stranger" + key),
                                Optional.of(Bytes.utf8("strange")),
                                Optional.empty(),
                                Consistency.ONE,
                                "stranger-" + writes++,
                                node.clock().monotonicNanos() + SECOND));
            }
        });
    }

    @Override
    public void viewed(SimulatedNode viewer, ClusterView view) {
        if (view.members().size() > 1) {
            defect("it has taken nodes of the cluster for its own members: " + view.members());
        }
    }

    @Override
    public void defect(String how) {
        world.defect("the other database: " + how);
    }

    @Override
    public void restartLater(SimulatedNode ended) {
        world.time().schedule(ended::start, SECOND);
    }

    @Override
    public String hostNameOf(NodeId id) {
        return "stranger";
    }

    @Override
    public ClusterProfile profile() {
        ClusterProfile usual = world.profile();
        return new ClusterProfile(1, usual.partitions(), 1, RegionReplicas.NONE, usual.storage(), usual.replication());
    }

    @Override
    public MemberRole roleOf(NodeId id) {
        return world.roleOf(id);
    }

    @Override
    public List<String> seeds() {
        return List.of();
    }

    @Override
    public SimulatedTime time() {
        return world.time();
    }

    @Override
    public NodeNetwork network() {
        return world.network();
    }

    @Override
    public Trace trace() {
        return trace;
    }

    @Override
    public FaultHooks fittings() {
        return FaultHooks.NONE;
    }

    @Override
    public DepartedNodes departures() {
        return departures;
    }

    @Override
    public void mayVote(PartitionId partition) {}

    @Override
    public void issued(SimulatedNode issuer, Requests.Mutate request, StampedWrite write) {}

    @Override
    public Attempts attempts() {
        return attempts;
    }

    @Override
    public void late(String request) {}
}
