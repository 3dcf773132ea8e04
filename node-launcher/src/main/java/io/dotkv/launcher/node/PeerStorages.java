package io.dotkv.launcher.node;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.replication.api.StorageDirectory;
import io.dotkv.server.PeerChannels;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.grpc.RemoteStorage;
import io.dotkv.storage.grpc.exchange.ExchangePorts;
import io.dotkv.storage.grpc.exchange.ExchangeRoutes;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.grpc.Channel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clients for the storages of other nodes. Each is created when it is first used, and speaks to one node only: two
 * members at one address have two clients, of which one at most is reachable. Any thread.
 */
final class PeerStorages implements StorageDirectory, AutoCloseable {
    /** Over all idle streams together, so that an idle node sends no more in a large cluster than in a small one. */
    private static final int IDLE_PROBES_PER_SECOND = 50;

    private final PeerChannels channels;
    private final Function<Executor, ExchangePorts> ports;
    private final int loops;
    private final ExchangeSettings settings;
    private final ByteBudget pageMemory;
    private final Map<Target, Client> peers = new ConcurrentHashMap<>();
    private volatile @Nullable Client own;
    private volatile Partitioning partitioning = new Partitioning(1);
    private volatile int members;

    private record Target(NodeIdentity node, String address) {}

    private record Client(String name, Channel channel, RemoteStorage storage) {}

    PeerStorages(
            PeerChannels channels,
            Function<Executor, ExchangePorts> ports,
            ExchangeSettings settings,
            int loops,
            long pageBytes) {
        this.pageMemory = new ByteBudget(pageBytes);
        this.loops = loops;
        this.channels = channels;
        this.ports = ports;
        this.settings = settings;
    }

    /** A client keeps the number of streams that it was created with, so that no call overtakes another. */
    void follow(Agreement agreement) {
        partitioning = new Partitioning(
                agreement.layout().partitions(), agreement.layout().rules());
        members = agreement.nodes().size();
    }

    @Override
    public Optional<Storage> storageOf(String clusterId, Member member) {
        NodeIdentity node = new NodeIdentity(clusterId, member.node().name());
        return member.addresses()
                .storage()
                .map(address -> peers.computeIfAbsent(
                                new Target(node, address),
                                _ -> client(
                                        node.node(),
                                        channels.forStreams(
                                                node.node(), () -> node, address, Identifications.STORAGE, streams())))
                        .storage());
    }

    @Override
    public void keepOnly(List<Storage> used) {
        Set<Storage> kept = new HashSet<>(used);
        peers.forEach((target, client) -> {
            if (!kept.contains(client.storage)) {
                peers.remove(target);
                client.storage.close();
            }
        });
        Duration interval = Duration.ofSeconds(used.size()).dividedBy(IDLE_PROBES_PER_SECOND);
        all().forEach(client -> client.storage.probeWhenIdleEvery(interval));
    }

    /** The storage of this node in another process. It stays open, and is reached before it has its assignment. */
    Storage own(String name, Supplier<NodeIdentity> self, String address) {
        Client client = client(
                name, channels.forStreams("", self, address, Identifications.STORAGE.takingUnknown(), streams()));
        own = client;
        return client.storage;
    }

    /** The channel to the storage of a node, if it is in use and in another process. */
    Optional<Channel> channelOf(String name) {
        return all().filter(client -> client.name.equals(name)).findFirst().map(Client::channel);
    }

    private int streams() {
        return ExchangeRoutes.streams(loops, members - 1);
    }

    private Client client(String name, List<PeerChannels.Pinned> connections) {
        ExchangeRoutes routes = new ExchangeRoutes(
                connections.stream()
                        .map(each -> new ExchangeRoutes.Route(each.channel(), ports.apply(each.loop())))
                        .toList(),
                () -> partitioning,
                true);
        return new Client(
                name, connections.getFirst().channel(), new RemoteStorage(name, routes, settings, pageMemory));
    }

    private Stream<Client> all() {
        return Stream.concat(Stream.ofNullable(own), peers.values().stream());
    }

    @Override
    public void close() {
        all().forEach(client -> client.storage.close());
    }
}
