package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterSettings;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.RuleChoice;
import io.dotkv.cluster.local.LocalCluster;
import io.dotkv.gossip.local.LocalGossip;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.node.NodeAssembly;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.io.IOException;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node, from its start to its end: all layers, assembled as in the launcher. It begins on what the
 * disk has, and is over when its {@link NodeProcess} dies.
 */
final class NodeLife {
    private final SimulatedNode node;
    private final SimulationContext context;
    private final NodeProcess endpoint;
    private final NodeAssembly layers;
    private final Storage offered;
    private final LocalCluster cluster;
    private final Cluster seen;
    private final LocalReplication replication;
    private final long beganNanos;
    private @Nullable ClusterView view;
    private @Nullable Actor actor;
    private NodeIdentity self = NodeIdentity.UNKNOWN;

    /** @param failed is told why the process cannot go on */
    NodeLife(
            SimulatedNode node,
            SimulationContext context,
            NodeProcess endpoint,
            MountedDisk mounted,
            Consumer<Throwable> failed)
            throws IOException {
        NodeId id = node.id();
        Clock clock = node.clock();
        SimulationContext.ClusterProfile profile = context.profile();
        RandomSource random = node.random();
        this.node = node;
        this.context = context;
        this.endpoint = endpoint;
        this.beganNanos = context.time().monotonicNanos();
        this.layers = new NodeAssembly(new NodeAssembly.ProcessPorts(
                clock,
                endpoint.scheduler(),
                endpoint.scheduler(),
                endpoint.scheduler()::execute,
                random::fork,
                failed,
                HeapPool.unbounded()));
        LocalStorage storage = layers.storage(
                context.fittings().engine(id, mounted.engine()),
                mounted.identities(),
                profile.storage(),
                node.disk().machineBoot(),
                new ScheduledWorkers(endpoint.scheduler(), node.disk()));
        storage.onDefect(defect -> context.defect("the storage of " + id + " failed by a defect: " + defect));
        this.offered = new ObservedStorage(context.fittings().storage(id, storage), node, endpoint, context);
        PeerTransports transports = new PeerTransports(context.network(), endpoint, context.fittings());
        LocalGossip gossip = layers.gossip(id.name(), transports, mounted.generations());
        RandomSource secrets = random.fork();
        this.cluster = layers.cluster(
                clusterSettings(),
                mounted.cluster(),
                gossip,
                context.fittings().transport(id, transports),
                count -> bytes(secrets, count));
        var _ = cluster.watch(shown -> self = shown.identity());
        this.seen = context.fittings().cluster(id, cluster);
        this.replication = layers.replication(
                seen,
                Optional.of(context.fittings().client(id, id, offered)),
                new SimulatedDirectory(node.id(), context, endpoint),
                transports,
                transports,
                profile.replication());
        endpoint.serve(new NodeProcess.Services(
                offered,
                gossip,
                cluster,
                seen,
                new ObservedReplication(context.fittings().replication(id, replication), node, endpoint, context),
                replication.admin(),
                replication.links(),
                clock,
                new NodeProcess.Identities(storage::identity, () -> self)));
    }

    /** Begins to talk to others. */
    void begin() {
        var _ = seen.watch(changed -> {
            view = changed;
            node.showed(changed);

            context.viewed(node, changed);
        });
        layers.start();
    }

    NodeProcess endpoint() {
        return endpoint;
    }

    /** The storage that it offers. */
    Storage storage() {
        return offered;
    }

    LocalCluster cluster() {
        return cluster;
    }

    LocalReplication replication() {
        return replication;
    }

    /** The newest view that it has shown. */
    Optional<ClusterView> view() {
        return Optional.ofNullable(view);
    }

    /** The storage issues dots as this actor from now on. */
    void worksAs(Actor assumed) {
        actor = assumed;
        context.assumed(endpoint, assumed);
    }

    /** Whether its storage issues dots. */
    boolean hasActor() {
        return actor != null;
    }

    /** For how long it has run. */
    long ageNanos() {
        return context.time().monotonicNanos() - beganNanos;
    }

    /** Closes all layers, as in a graceful end. */
    void close() {
        layers.close();
    }

    private ClusterSettings clusterSettings() {
        Optional<String> address = Optional.of(node.host().address());
        Addresses addresses = new Addresses(address, address, address, address);
        SimulationContext.ClusterProfile profile = context.profile();
        ClusterSettings defaults = ClusterSettings.defaults(node.id(), addresses, context.seeds(), profile.nodes());
        return defaults.with(defaults.own().with(context.roleOf(node.id())).in(node.region()))
                .with(defaults.forming()
                        .withLayout(profile.partitions(), profile.replicas())
                        .with(profile.counts())
                        .with(new RuleChoice(Collections.emptySortedMap(), context.firstRules())));
    }

    private static byte[] bytes(RandomSource random, int count) {
        byte[] bytes = new byte[count];
        for (int at = 0; at < count; at++) {
            bytes[at] = (byte) random.nextInt(256);
        }
        return bytes;
    }
}
