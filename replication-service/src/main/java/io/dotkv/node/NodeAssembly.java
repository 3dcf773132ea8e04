package io.dotkv.node;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterPorts;
import io.dotkv.cluster.api.ClusterSettings;
import io.dotkv.cluster.api.ClusterStore;
import io.dotkv.cluster.api.ClusterTransport;
import io.dotkv.cluster.grpc.ProtoMemberFormat;
import io.dotkv.cluster.local.LocalCluster;
import io.dotkv.gossip.api.GenerationStore;
import io.dotkv.gossip.api.Gossip;
import io.dotkv.gossip.api.GossipPorts;
import io.dotkv.gossip.api.GossipSettings;
import io.dotkv.gossip.api.GossipTransport;
import io.dotkv.gossip.local.LocalGossip;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.LinkTransport;
import io.dotkv.replication.api.PullPrompt;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.StorageDirectory;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.identity.IdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.ports.Workers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Creates the layers of one process, the lowest first. Production and simulations both use it. A process may run some
 * layers alone; then it passes the client of a layer that runs elsewhere to the one above. Layers answer calls as soon
 * as they are made, begin to work at {@link #start}, and are closed from the top down.
 */
public final class NodeAssembly implements AutoCloseable {
    private final ProcessPorts process;
    private final List<Runnable> starts = new ArrayList<>();
    private final Deque<Runnable> ends = new ArrayDeque<>();

    /**
     * What all layers use of the process around them.
     *
     * @param scheduler runs the timers of all layers but the storage
     * @param watches runs the watches of the change feeds
     * @param planner computes layouts, which can take a second
     * @param random gives each layer randomness of its own
     * @param fatal is told why the process cannot go on
     */
    public record ProcessPorts(
            Clock clock,
            Scheduler scheduler,
            Scheduler watches,
            Executor planner,
            Supplier<RandomSource> random,
            Consumer<Throwable> fatal,
            HeapPool heap) {}

    /** The cluster layer has stopped: its state cannot be saved, or the node is a member no more. */
    public static final class ClusterStoppedException extends IllegalStateException {
        ClusterStoppedException(String why) {
            super(why);
        }
    }

    public NodeAssembly(ProcessPorts process) {
        this.process = process;
    }

    /** @param machineBoot names the present boot of the machine */
    public LocalStorage storage(
            Engine engine, IdentityStore identity, StorageSettings settings, String machineBoot, Workers workers) {
        LocalStorage storage = new LocalStorage(
                engine,
                identity,
                settings,
                new StoragePorts(process.clock, process.random.get(), machineBoot, workers, process.fatal));
        process.heap.count(storage::heldBytes);
        onClose(storage::close);
        return storage;
    }

    public LocalGossip gossip(String node, GossipTransport transport, GenerationStore generations) throws IOException {
        LocalGossip gossip = new LocalGossip(
                GossipSettings.defaults(node),
                new GossipPorts(transport, generations, process.clock, process.scheduler, process.random.get()));
        onStart(gossip::start);
        onClose(gossip::close);
        return gossip;
    }

    /** @param secureBytes gives so many unpredictable bytes */
    public LocalCluster cluster(
            ClusterSettings settings,
            ClusterStore store,
            Gossip gossip,
            ClusterTransport transport,
            IntFunction<byte[]> secureBytes)
            throws IOException {
        LocalCluster cluster = new LocalCluster(
                settings,
                new ClusterPorts(
                        store,
                        gossip,
                        transport,
                        new ProtoMemberFormat(),
                        process.clock,
                        process.scheduler,
                        process.random.get(),
                        secureBytes),
                why -> process.fatal.accept(new ClusterStoppedException(why)));
        onStart(cluster::start);
        return cluster;
    }

    /**
     * @param own the storage of this node, if it has one
     * @param others the way to the storages of the others
     */
    public LocalReplication replication(
            Cluster cluster,
            Optional<Storage> own,
            StorageDirectory others,
            PullPrompt prompt,
            LinkTransport links,
            ReplicationSettings settings) {
        LocalReplication replication = new LocalReplication(
                cluster,
                own,
                others,
                prompt,
                new ReplicationPorts(
                        process.clock,
                        process.scheduler,
                        process.watches,
                        process.planner,
                        process.random.get(),
                        settings,
                        why -> process.fatal.accept(new IllegalStateException(why)),
                        links,
                        process.heap));
        onClose(replication::close);
        return replication;
    }

    /** What else begins to work with the layers, after those that there are already. */
    public void onStart(Runnable start) {
        starts.add(start);
    }

    /** What else is to be closed with the layers, before those that there are already. */
    public void onClose(Runnable end) {
        ends.push(end);
    }

    /** Begins to work, once other nodes can call. */
    public void start() {
        starts.forEach(Runnable::run);
    }

    /** Closes everything, from the top down. The other members were told before that this node leaves. */
    @Override
    public void close() {
        ends.forEach(Runnable::run);
    }
}
