package io.dotkv.launcher.node;

import io.dotkv.cluster.Member;
import io.dotkv.replication.ports.StorageDirectory;
import io.dotkv.storage.Storage;
import io.dotkv.storage.grpc.RemoteStorage;
import io.dotkv.storage.grpc.exchange.ExchangePorts;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.grpc.Channel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The clients for the storages of other nodes. Each is created when it is first used. Any thread. */
final class PeerStorages implements StorageDirectory, AutoCloseable {
    /** Over all idle streams together, so that an idle node sends no more in a large cluster than in a small one. */
    private static final int IDLE_PROBES_PER_SECOND = 50;

    private final PeerChannels channels;
    private final Supplier<ExchangePorts> ports;
    private final ExchangeSettings settings;
    private final Map<String, RemoteStorage> storages = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private volatile String ownAddress = "";

    PeerStorages(PeerChannels channels, Supplier<ExchangePorts> ports, ExchangeSettings settings) {
        this.channels = channels;
        this.ports = ports;
        this.settings = settings;
    }

    @Override
    public Optional<Storage> storageOf(Member member) {
        return member.addresses().storage().map(address -> at(member.node().name(), address));
    }

    @Override
    public void keepOnly(List<Storage> used) {
        Set<Storage> kept = new HashSet<>(used);
        storages.forEach((address, storage) -> {
            if (kept.contains(storage)) {
                storage.probeWhenIdleEvery(Duration.ofSeconds(used.size()).dividedBy(IDLE_PROBES_PER_SECOND));
            } else if (!address.equals(ownAddress)) {
                storages.remove(address);
                addresses.values().removeIf(address::equals);
                storage.close();
            }
        });
    }

    /** The storage of this node in another process. It stays open. */
    Storage own(String name, String address) {
        ownAddress = address;
        return at(name, address);
    }

    /** The channel to the storage of a node, if it is in use and in another process. */
    Optional<Channel> channelOf(String name) {
        return Optional.ofNullable(addresses.get(name)).map(channels::to);
    }

    /** The storage at an address; the name is for messages. */
    private Storage at(String name, String address) {
        addresses.put(name, address);
        return storages.computeIfAbsent(
                address, any -> new RemoteStorage(name, channels.to(address), ports.get(), settings));
    }

    @Override
    public void close() {
        storages.values().forEach(RemoteStorage::close);
    }
}
