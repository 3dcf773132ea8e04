package io.dotkv.server;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.net.HostPort;
import io.dotkv.wire.identity.AddressedChannel;
import io.dotkv.wire.identity.Identification;
import io.dotkv.wire.identity.Mismatches;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The channels to other processes. Each is created when it is first used, and is addressed to a node. The layers of one
 * node at one address share a connection. Another node that is thought to be at that address has its own, which can be
 * given up without disturbing the first. Any thread.
 */
public final class PeerChannels implements AutoCloseable {
    private static final int KEEP_ALIVE_SECONDS = 10;
    private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;
    static final int MAX_TRIED = 256;

    /** By address, then by the name of the node; the name is empty if the first caller named none. */
    private final Map<String, Map<String, ManagedChannel>> channels = new LinkedHashMap<>();

    private final Map<Target, ManagedChannel> addressed = new ConcurrentHashMap<>();

    /** The channels to whoever is at an address, the least recently used first. */
    private final SequencedMap<Target, ManagedChannel> tried = new LinkedHashMap<>(16, 0.75f, true);

    /** The addresses whose connections stay open. */
    private final Set<String> kept = new HashSet<>();

    private final Mismatches mismatches = new Mismatches(new SystemClock());
    private final PeerCuts cuts = new PeerCuts();
    private final EventLoopGroup loops;
    private final Class<? extends Channel> channelType;
    private final WireCompression compression;
    private final Guard guard;
    private final UnaryOperator<HostPort> route;

    private record Target(NodeIdentity meant, String address, Identification identification) {}

    public PeerChannels(EventLoops loops, WireCompression compression, Guard guard) {
        this(loops, compression, guard, UnaryOperator.identity());
    }

    /** @param route gives the address to connect to, for that of another process */
    public PeerChannels(EventLoops loops, WireCompression compression, Guard guard, UnaryOperator<HostPort> route) {
        this.route = route;
        this.guard = guard;
        this.compression = compression;
        this.loops = loops.workers();
        this.channelType = loops.channelType();
    }

    /** To a layer of another node. */
    public ManagedChannel to(NodeIdentity meant, String address, Identification identification) {
        return addressed.computeIfAbsent(
                new Target(meant, address, identification),
                _ -> new AddressedChannel(
                        kept(address, meant.node()), address, () -> meant, identification, mismatches));
    }

    /**
     * To whoever is at an address that may be no node's, for one call. A discovery service can name ever new addresses,
     * so only the connections to the last ones stay open.
     */
    public synchronized ManagedChannel toAny(NodeIdentity meant, String address, Identification identification) {
        ManagedChannel channel = tried.computeIfAbsent(
                new Target(meant, address, identification),
                _ -> new AddressedChannel(shared(address, ""), address, () -> meant, identification, mismatches));
        if (tried.size() > MAX_TRIED) {
            String oldest = tried.pollFirstEntry().getKey().address();
            if (!kept.contains(oldest)) {
                tried.keySet().removeIf(target -> target.address().equals(oldest));
                Objects.requireNonNull(channels.remove(oldest)).values().forEach(ManagedChannel::shutdown);
            }
        }
        return channel;
    }

    /** To a layer of this node in another process. */
    public ManagedChannel toOwn(Supplier<NodeIdentity> self, String address, Identification identification) {
        return new AddressedChannel(kept(address, ""), address, self, identification, mismatches);
    }

    /** Who has lately answered in the place of whom. */
    public List<Mismatches.Mismatch> mismatches() {
        return mismatches.current();
    }

    /** For a demo, which cuts nodes off. */
    public PeerCuts cuts() {
        return cuts;
    }

    private synchronized ManagedChannel kept(String address, String name) {
        kept.add(address);
        return shared(address, name);
    }

    private synchronized ManagedChannel shared(String address, String name) {
        Map<String, ManagedChannel> byName = channels.computeIfAbsent(address, _ -> new LinkedHashMap<>());
        if (name.isEmpty() && !byName.isEmpty()) {
            return byName.values().iterator().next();
        }
        // The first named node takes over the connection by which its address was tried as a seed.
        ManagedChannel unnamed = byName.remove("");
        return byName.computeIfAbsent(name, _ -> unnamed != null ? unnamed : open(address));
    }

    private ManagedChannel open(String address) {
        HostPort endpoint = route.apply(HostPort.parse(address.strip()).reachable());
        // Not forTarget: brackets of an IPv6 address are no part of a target's path.
        return guard.secure(NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()))
                .eventLoopGroup(loops)
                .channelFactory(
                        cuts.sockets(endpoint, new ConnectTimeout().sockets(channelType)), InetSocketAddress.class)
                .directExecutor()
                .maxInboundMessageSize(NodeServer.MAX_MESSAGE_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(false)
                .disableRetry()
                .intercept(compression.ofCalls())
                .build();
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(byName -> byName.values().forEach(ManagedChannel::shutdownNow));
    }
}
