package io.dotkv.replication;

import com.sun.management.ThreadMXBean;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The replication and storage layers of three nodes on virtual time, which count what they do. They call each other's
 * storages directly, so the codecs and the transport are left out, and so is what an engine does inside.
 */
public final class CountingNodes {
    public static final StorageSettings DEFAULTS = StorageSettings.defaults(StorageSettings.Durability.SYNC, 2);

    static final long SYNC_NANOS = 10_000;

    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private final SimulatedTime time = new SimulatedTime(1);
    private final AgreeingCluster cluster = new AgreeingCluster(16, 3, "a", "b", "c");
    private final Map<NodeId, LocalStorage> storages = new LinkedHashMap<>();
    private final Map<NodeId, Storage> peers = new LinkedHashMap<>();
    private final List<Runnable> watchers = new ArrayList<>();
    private final List<LocalReplication> layers = new ArrayList<>();
    private final List<ClientApi> apis = new ArrayList<>();
    private final List<CountingEngine> engines = new ArrayList<>();
    private long reads;
    private long entries;
    private long writtenBytes;
    private long calls;
    private long cursors;
    private long allocatedInEngines;

    /**
     * Sums over all nodes.
     *
     * @param reads of single keys in engines
     * @param entries keys and ranges that were put or deleted
     * @param writtenBytes of their keys and values
     * @param calls from one node to another
     */
    public record Cost(double reads, double entries, double writtenBytes, double calls, double allocatedBytes) {
        public Cost since(Cost earlier, int requests) {
            return new Cost(
                    (reads - earlier.reads) / requests,
                    (entries - earlier.entries) / requests,
                    (writtenBytes - earlier.writtenBytes) / requests,
                    (calls - earlier.calls) / requests,
                    (allocatedBytes - earlier.allocatedBytes) / requests);
        }
    }

    public CountingNodes() {
        this(DEFAULTS);
    }

    public CountingNodes(StorageSettings settings) {
        cluster.now().members().forEach(member -> storages.put(member.node(), newStorage(storages.size(), settings)));
        storages.forEach((node, storage) -> peers.put(node, new PeerStorage(storage)));
        storages.forEach((node, storage) -> {
            layers.add(newReplication(node, storage));
            apis.add(new LocalClientApi(layers.getLast(), time));
        });
    }

    private LocalStorage newStorage(int seed, StorageSettings settings) {
        engines.add(new CountingEngine());
        return new LocalStorage(
                engines.getLast(),
                new MemoryIdentityStore(),
                settings,
                new StoragePorts(
                        time,
                        new SeededRandom(seed),
                        "boot",
                        new ScheduledWorkers(time, ScheduledWorkers.Pace.of(SYNC_NANOS, 1_000)),
                        failure -> {
                            throw new AssertionError(failure);
                        }));
    }

    private LocalReplication newReplication(NodeId node, Storage own) {
        return new LocalReplication(
                new MemberView(node),
                Optional.of(own),
                (_, member) -> Optional.ofNullable(peers.get(member.node())),
                (_, _) -> {},
                new ReplicationPorts(
                        time,
                        time,
                        time,
                        time::execute,
                        new SeededRandom(apis.size()),
                        ReplicationSettings.DEFAULTS,
                        why -> {
                            throw new AssertionError(why);
                        }));
    }

    public SimulatedTime time() {
        return time;
    }

    public LocalReplication layer(int node) {
        return layers.get(node);
    }

    /** The nodes in turn. */
    public ClientApi api(int request) {
        return apis.get(request % apis.size());
    }

    /** From now on the storage of this node refuses what clients add. */
    public void fill(int node) {
        engines.get(node).room = new Room(1000, 1000, 300);
    }

    /** How many cursors the engines and their snapshots have opened so far. */
    public long cursors() {
        return cursors;
    }

    /** The storage of a node, past its replication layer. */
    public LocalStorage storage(int node) {
        return List.copyOf(storages.values()).get(node);
    }

    /** All so far. */
    public Cost cost() {
        return new Cost((double) reads, (double) entries, (double) writtenBytes, (double) calls, (double)
                (THREADS.getCurrentThreadAllocatedBytes() - allocatedInEngines));
    }

    private final class CountingEngine extends ForwardingEngine implements Engine.Changes {
        private Room room = Room.UNLIMITED;

        CountingEngine() {
            super(new HeapEngine());
        }

        @Override
        public Room room() {
            return room;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            reads++;
            return super.get(key);
        }

        @Override
        public byte @Nullable [] getCached(byte[] key) {
            return get(key);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            cursors++;
            return super.scan(from, to);
        }

        @Override
        public Snapshot snapshot() {
            Snapshot snapshot = super.snapshot();
            return new Snapshot() {
                @Override
                public byte @Nullable [] get(byte[] key) {
                    return snapshot.get(key);
                }

                @Override
                public Cursor scan(byte[] from, byte[] to) {
                    cursors++;
                    return snapshot.scan(from, to);
                }

                @Override
                public void close() {
                    snapshot.close();
                }
            };
        }

        @Override
        public void write(Batch batch, boolean sync) {
            batch.applyTo(this);
            allocatedInEngines -= THREADS.getCurrentThreadAllocatedBytes();
            super.write(batch, sync);
            allocatedInEngines += THREADS.getCurrentThreadAllocatedBytes();
        }

        @Override
        public void put(byte[] key, byte[] value) {
            entries++;
            writtenBytes += key.length + value.length;
        }

        @Override
        public void delete(byte[] key) {
            entries++;
            writtenBytes += key.length;
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            put(from, to);
        }
    }

    private final class PeerStorage implements Storage {
        private final Storage storage;

        PeerStorage(Storage storage) {
            this.storage = storage;
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            calls++;
            return storage.call(call);
        }

        @Override
        public void mutate(Requests.Mutate request, MutationListener listener) {
            calls++;
            storage.mutate(request, listener);
        }

        @Override
        public CompletionStage<Outcome<Integer>> pull(
                Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
            calls++;
            return storage.pull(request, taker);
        }

        @Override
        public boolean isReachable() {
            return true;
        }

        @Override
        public void close() {}
    }

    /** The cluster as one of its members sees it. */
    private final class MemberView implements Cluster {
        private final NodeId self;

        MemberView(NodeId self) {
            this.self = self;
        }

        private ClusterView now() {
            ClusterView first = cluster.now();
            return new ClusterView(self, first.members().size(), first.agreement(), first.members());
        }

        @Override
        public CompletionStage<ClusterView> view() {
            return CompletableFuture.completedFuture(now());
        }

        @Override
        public Subscription watch(Consumer<ClusterView> listener) {
            watchers.add(() -> listener.accept(now()));
            listener.accept(now());
            return () -> {};
        }

        @Override
        public CompletionStage<AgreedBoot> boot(BootRequest request) {
            return agreeOn(
                            "",
                            new MemberChange.Boot(
                                    self, self.name(), 0, request.life(), request.storageId(), request.above()))
                    .thenApply(_ -> new AgreedBoot(request.above() + 1, 0));
        }

        @Override
        public CompletionStage<Void> agreeOn(String clusterId, StateChange change) {
            return cluster.agreeOn(clusterId, change).thenRun(() -> watchers.forEach(Runnable::run));
        }

        @Override
        public CompletionStage<Departed> remove(NodeId node, boolean force) {
            return cluster.remove(node, force);
        }

        @Override
        public CompletionStage<Departed> leaveForGood(boolean force) {
            return cluster.leaveForGood(force);
        }
    }
}
