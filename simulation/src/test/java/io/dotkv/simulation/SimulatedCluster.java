package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.NetworkProfile;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.machine.SimulatedEngine;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.workload.ClientPlace;
import io.dotkv.simulation.workload.ClientPorts;
import io.dotkv.storage.local.StorageSettings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A whole simulated cluster that a test tells what to do, step by step. Its nodes are n1, n2 and so on; it has formed
 * when the test begins. Nothing goes wrong but what the test makes go wrong.
 *
 * <p>{@link #close} ends all faults, lets the cluster come to rest and checks all invariants of {@link Run}, so a
 * scenario asserts only what is special about it.
 *
 * <p>With {@linkplain Setup#ofRegions regions}, the nodes are named after them, and a round trip between the first two
 * takes 80 ms. The invariants know what each level promises there. {@link ScriptedRegion} has the faults of a region.
 *
 * <pre>{@code
 * try (SimulatedCluster c = SimulatedCluster.of(Setup.ofRegions("eu=3,us=3").withLateRegion("ap", 1))) {
 *     c.region("us").cutOff();
 *     c.node("us1").locally().put("k", "v");
 *     c.heal();
 *     c.region("ap").start();
 *     c.setCounts("eu=3,us=3,ap=1");
 *     c.awaitMoves();
 *     c.node("ap1").at(Consistency.EACH_QUORUM).put("l", "w");
 * }
 * }</pre>
 */
public final class SimulatedCluster implements AutoCloseable {
    public static final long MILLI = World.MILLI;
    public static final long SECOND = World.SECOND;
    public static final int PARTITIONS = 4;
    private static final long PATIENCE_NANOS = 70 * SECOND;

    /** {@code -Ddotkv.trace} prints what happens. */
    private static final @Nullable Consumer<String> TRACE =
            System.getProperty("dotkv.trace") == null ? null : System.out::println;

    private final World world;
    private final WorldDriver driver;
    private final List<ScriptedNode> nodes;
    private final Map<ContextToken, List<Dot>> sessions = new HashMap<>();
    private final Map<String, ScriptedWrite> writes = new HashMap<>();
    private int requests;

    /**
     * What a scenario may choose.
     *
     * @param nodes how many form the cluster
     * @param lateNodes how many more there are, which a test starts
     * @param losesData whether disks may lose what they were told to keep; then less is promised
     */
    public record Setup(
            int nodes,
            int lateNodes,
            StorageSettings storage,
            ReplicationSettings replication,
            FaultHooks hooks,
            boolean losesData,
            SimulatedEngine engine,
            RegionProfile regions) {
        public static Setup of(int nodes) {
            return new Setup(
                    nodes,
                    0,
                    StorageSettings.defaults(StorageSettings.Durability.SYNC, 2),
                    ReplicationSettings.DEFAULTS,
                    FaultHooks.NONE,
                    false,
                    SimulatedEngine.MODEL,
                    RegionProfile.NONE);
        }

        /** Regions with as many nodes as replicas, 40 ms apart, from counts such as {@code eu=3,us=3}. */
        public static Setup ofRegions(String counts) {
            return of(0).with(RegionProfile.of(counts, 40 * MILLI));
        }

        /** With so many nodes in a region from the start. One that the counts do not name holds nothing. */
        public Setup withNodesIn(String region, int count) {
            return with(regions.withNodes(region, count));
        }

        /** With a further region, whose nodes a test starts. */
        public Setup withLateRegion(String region, int count) {
            return with(regions.with(new RegionProfile.Site(region, count, 0, true)));
        }

        private Setup with(RegionProfile other) {
            return new Setup(
                    other.nodes(false), other.nodes(true), storage, replication, hooks, losesData, engine, other);
        }

        public Setup with(StorageSettings other) {
            return new Setup(nodes, lateNodes, other, replication, hooks, losesData, engine, regions);
        }

        /** Without the cache of decoded rows, so that the engines see each read of a row. */
        public Setup withoutHotRows() {
            return with(storage.with(storage.replicas().withHotRowBytes(0)));
        }

        public Setup with(ReplicationSettings other) {
            return new Setup(nodes, lateNodes, storage, other, hooks, losesData, engine, regions);
        }

        public Setup with(FaultHooks other) {
            return new Setup(nodes, lateNodes, storage, replication, other, losesData, engine, regions);
        }

        /** With more nodes, which hold much data once they have joined. */
        public Setup withLateNodes(int count) {
            return new Setup(nodes, count, storage, replication, hooks, losesData, engine, regions);
        }

        public Setup with(SimulatedEngine other) {
            return new Setup(nodes, lateNodes, storage, replication, hooks, losesData, other, regions);
        }

        public Setup withDataLoss() {
            return new Setup(nodes, lateNodes, storage, replication, hooks, true, engine, regions);
        }

        RunProfile profile(int partitions) {
            return profile(partitions, 3, MILLI);
        }

        private RunProfile profile(int partitions, int replicas, long slowestNanos) {
            return new RunProfile(
                    nodes,
                    partitions,
                    replicas,
                    0,
                    0,
                    0,
                    0,
                    true,
                    new NetworkProfile(slowestNanos / 10, slowestNanos, 0, 0, 0, 0, 0),
                    losesData ? Map.of(Fault.LOST_DISK, Long.MAX_VALUE) : Map.of(),
                    0,
                    new SimulatedDisk.DiskProfile(MILLI / 3, MILLI / 10, 0),
                    storage,
                    replication,
                    new MemberChanges(lateNodes, false, Map.of()),
                    0,
                    LayoutChanges.NONE,
                    regions);
        }
    }

    private SimulatedCluster(Setup setup) {
        this(setup, setup.profile(PARTITIONS), 7);
    }

    private SimulatedCluster(Setup setup, RunProfile profile, long seed) {
        RandomSource random = new SeededRandom(seed);
        RunOptions options = new RunOptions(
                OptionalInt.empty(),
                false,
                setup.hooks,
                Optional.ofNullable(TRACE),
                RunOptions.Workload.BASIC,
                setup.engine,
                !setup.regions.isNone(),
                false);
        world = new World(seed, random, profile, options);
        driver = new WorldDriver(world, new AtomicLong());
        nodes = world.nodes().stream().map(node -> new ScriptedNode(this, node)).toList();
        world.founders().forEach(SimulatedNode::start);
        assertThat(driver.until(() -> WorldDriver.haveSettled(world.founders()), 60 * SECOND))
                .as("the cluster forms")
                .isTrue();
        // Every node has pulled from every other, so that none takes its replicas for old.
        pass(20 * SECOND);
    }

    public static SimulatedCluster of(int nodes) {
        return new SimulatedCluster(Setup.of(nodes));
    }

    public static SimulatedCluster of(Setup setup) {
        return new SimulatedCluster(setup);
    }

    /** Each founder is a replica of all partitions, and messages are as slow as on an overloaded machine. */
    public static SimulatedCluster overloaded(Setup setup, long seed) {
        return overloaded(setup, 40 * MILLI, seed);
    }

    /** @param slowestNanos the longest time that a message takes */
    public static SimulatedCluster overloaded(Setup setup, long slowestNanos, long seed) {
        return new SimulatedCluster(setup, setup.profile(2 * PARTITIONS, setup.nodes, slowestNanos), seed);
    }

    public static SimulatedCluster ofRegions(String counts) {
        return new SimulatedCluster(Setup.ofRegions(counts));
    }

    public ScriptedRegion region(String name) {
        List<ScriptedNode> there =
                nodes.stream().filter(node -> node.region().equals(name)).toList();
        assertThat(there).as("the nodes of %s", name).isNotEmpty();
        return new ScriptedRegion(this, name, there);
    }

    /** Agrees on other counts, such as {@code eu=3,us=0}, through the first node that runs. The moves then begin. */
    public void setCounts(String counts) {
        ScriptedNode asked =
                nodes.stream().filter(node -> node.machine().isUp()).findFirst().orElseThrow();
        RegionReplicas change = RegionReplicas.parse(counts);
        await(asked.admin().setReplicas(change));
        passUntil(() -> {
            RegionReplicas shown = world.agreed().orElseThrow().regions().replicas();
            return shown.with(change).equals(shown);
        });
    }

    /** The nodes, n1 first. */
    public List<ScriptedNode> nodes() {
        return nodes;
    }

    public ScriptedNode node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Nothing gets from one node to the others or back; nobody notices but by silence. */
    public void cut(String one, String... others) {
        for (String other : others) {
            cutOneWay(one, other);
            cutOneWay(other, one);
        }
    }

    public void cutOneWay(String from, String to) {
        world.network().cut(node(from).machine().host(), node(to).machine().host());
    }

    /** The connections between two nodes break: what was under way on them, and was not received, is lost. */
    public void disconnect(String one, String other) {
        world.network().reset(node(one).machine().host(), node(other).machine().host());
    }

    /** All ways are open again. What was sent over a connection while its way was cut arrives now. */
    public void heal() {
        world.network().mendAll();
    }

    /** Lets so much time pass. */
    public void pass(long nanos) {
        driver.pass(nanos);
        assertNothingViolated();
    }

    /** Lets time pass until there is a result. */
    public <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        boolean ended = driver.until(result::isDone, PATIENCE_NANOS);
        assertNothingViolated();
        assertThat(ended).as("a result in time").isTrue();
        return result.join();
    }

    /** Lets time pass until something has happened. */
    public void passUntil(BooleanSupplier condition) {
        assertThat(driver.until(condition, PATIENCE_NANOS))
                .as("it happens in time")
                .isTrue();
        assertNothingViolated();
    }

    /** Lets time pass until all nodes that run serve requests. */
    public void awaitReady() {
        passUntil(() -> world.nodes().stream().filter(SimulatedNode::isUp).allMatch(WorldDriver::serves));
    }

    /** Lets time pass until each partition is where the members ask for it. */
    public void awaitMoves() {
        passUntil(world::arePartitionsPlaced);
    }

    /** The newest layout that any node has shown. */
    public Layout layout() {
        return nodes.stream()
                .flatMap(node -> node.machine().view().stream())
                .flatMap(view -> view.agreement().stream())
                .map(Agreement::layout)
                .max(Comparator.comparingLong(Layout::version))
                .orElseThrow();
    }

    /** The names of the nodes that have a replica of the partition of a key. */
    public List<String> holdersOf(String key) {
        return layout().holdersOf(partitionOf(key)).stream().map(NodeId::name).toList();
    }

    /** Lets time pass until nothing is left to be done. All nodes run, and can reach each other. */
    public void settle() {
        assertThat(driver.isAtRest(driver.settle()))
                .as("the cluster comes to rest")
                .isTrue();
    }

    /** All replicas of a key have these plain values of it, and no others. */
    public void assertEverywhere(String key, String... values) {
        for (ScriptedNode node : nodes) {
            boolean holds = node.machine()
                    .view()
                    .flatMap(ClusterView::agreement)
                    .filter(agreement ->
                            agreement.layout().holdersOf(partitionOf(key)).contains(node.id()))
                    .isPresent();
            if (holds) {
                assertThat(node.has(key)).as("%s at %s", key, node.name()).containsExactlyInAnyOrder(values);
            }
        }
    }

    private void assertNothingViolated() {
        assertThat(world.invariants().violations()).isEmpty();
    }

    /** Ends all faults, starts what is down, and lets the cluster come to rest: everything must be as promised. */
    @Override
    public void close() {
        writes.values().forEach(write -> write.giveUp(world));
        nodes.forEach(ScriptedNode::start);
        world.calmDown();
        driver.rest();
        world.close();
        assertNothingViolated();
    }

    public long nowNanos() {
        return world.time().monotonicNanos();
    }

    /** Commands write these keys, so the invariants do not know their events. */
    public void commanded(String... keys) {
        for (String key : keys) {
            world.history().commanded(Key.of(key));
        }
    }

    /** How many writes were given events. */
    public int issued() {
        return world.history().issued();
    }

    public PartitionId partitionOf(String key) {
        return world.history().partitionOf(Key.of(key));
    }

    /** The ports of a client beside a node, which calls only that node, at a local level. */
    public ClientPorts clientAt(String name) {
        SimulatedNode node = node(name).machine();
        List<String> regions = world.shape().regions().names();
        return new ClientPorts(
                world,
                node.endpoint(),
                world.nodes(),
                world.random().fork(),
                world.history(),
                world.invariants()::violated,
                new ClientPlace(List.of(node), regions, regions, 0),
                StagedWrites.MAX_ATOMIC_WRITES);
    }

    World world() {
        return world;
    }

    String nextRequestId() {
        requests++;
        return "request-" + requests;
    }

    Map<ContextToken, List<Dot>> sessions() {
        return sessions;
    }

    Map<String, ScriptedWrite> writes() {
        return writes;
    }

    /** The value of an operation on strict keys or feeds, which must succeed. */
    public <T> T done(CompletionStage<Result<T>> stage) {
        return switch (await(stage)) {
            case Result.Done<T>(T value) -> value;
            case Result.Failed<T> failed ->
                throw new AssertionError(failed.failure().toString());
        };
    }
}
