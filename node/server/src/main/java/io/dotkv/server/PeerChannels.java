package io.dotkv.server;

import com.google.common.collect.Iterators;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.net.HostPort;
import io.dotkv.wire.identity.AddressedChannel;
import io.dotkv.wire.identity.Identification;
import io.dotkv.wire.identity.Mismatches;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The channels to other processes. Each is created when it is first used, and is addressed to a node. The layers of one
 * node at one address share a connection. Another node that is thought to be at that address has its own, which can be
 * given up without disturbing the first. Each further stream of the data path has a connection of its own too. Any
 * thread.
 */
public final class PeerChannels implements AutoCloseable {
    private static final int KEEP_ALIVE_SECONDS = 10;
    private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;
    static final int MAX_TRIED = 256;

    /** By address, then by the name of the node; the name is empty if the first caller named none. */
    private final Map<String, Map<String, Pinned>> channels = new LinkedHashMap<>();

    private final Map<Target, ManagedChannel> addressed = new ConcurrentHashMap<>();

    /** The channels to whoever is at an address, the least recently used first. */
    private final SequencedMap<Target, ManagedChannel> tried = new LinkedHashMap<>(16, 0.75f, true);

    /** The addresses whose connections stay open. */
    private final Set<String> kept = new HashSet<>();

    private final Mismatches mismatches = new Mismatches(new SystemClock());
    private final PeerCuts cuts = new PeerCuts();
    /** The connections of further streams, which nothing else uses. */
    private final Map<Further, Pinned> further = new HashMap<>();

    private final Iterator<EventExecutor> loops;
    private final Class<? extends Channel> channelType;
    private final WireCompression compression;
    private final Guard guard;
    private final UnaryOperator<HostPort> route;

    private record Target(NodeIdentity meant, String address, Identification identification) {}

    private record Further(String address, String name, int stream) {}

    /** A channel with the event loop on which all its connections run. */
    public record Pinned(ManagedChannel channel, Executor loop) {}

    public PeerChannels(EventLoops loops, WireCompression compression, Guard guard) {
        this(loops, compression, guard, UnaryOperator.identity());
    }

    /** @param route gives the address to connect to, for that of another process */
    public PeerChannels(EventLoops loops, WireCompression compression, Guard guard, UnaryOperator<HostPort> route) {
        this.route = route;
        this.guard = guard;
        this.compression = compression;
        this.loops = Iterators.cycle(loops.workers());
        this.channelType = loops.channelType();
    }

    /** To a layer of another node. */
    public ManagedChannel to(NodeIdentity meant, String address, Identification identification) {
        return addressed.computeIfAbsent(
                new Target(meant, address, identification),
                _ -> new AddressedChannel(
                        kept(address, meant.node()).channel, address, () -> meant, identification, mismatches));
    }

    /**
     * To whoever is at an address that may be no node's, for one call. A discovery service can name ever new addresses,
     * so only the connections to the last ones stay open.
     */
    public synchronized ManagedChannel toAny(NodeIdentity meant, String address, Identification identification) {
        ManagedChannel channel = tried.computeIfAbsent(
                new Target(meant, address, identification),
                _ -> new AddressedChannel(
                        shared(address, "").channel, address, () -> meant, identification, mismatches));
        if (tried.size() > MAX_TRIED) {
            String oldest = tried.pollFirstEntry().getKey().address();
            if (!kept.contains(oldest)) {
                tried.keySet().removeIf(target -> target.address().equals(oldest));
                Objects.requireNonNull(channels.remove(oldest)).values().forEach(each -> each.channel.shutdown());
            }
        }
        return channel;
    }

    /** To a layer of this node in another process. */
    public ManagedChannel toOwn(Supplier<NodeIdentity> self, String address, Identification identification) {
        return new AddressedChannel(kept(address, "").channel, address, self, identification, mismatches);
    }

    /**
     * For the streams of the data path to one storage. The first has the connection that the layers share.
     *
     * @param name of the node; empty for this node in another process
     */
    public synchronized List<Pinned> forStreams(
            String name, Supplier<NodeIdentity> meant, String address, Identification identification, int streams) {
        return IntStream.range(0, streams)
                .mapToObj(stream -> stream == 0
                        ? kept(address, name)
                        : further.computeIfAbsent(new Further(address, name, stream), _ -> open(address)))
                .map(each -> new Pinned(
                        new AddressedChannel(each.channel, address, meant, identification, mismatches), each.loop))
                .toList();
    }

    /** Who has lately answered in the place of whom. */
    public List<Mismatches.Mismatch> mismatches() {
        return mismatches.current();
    }

    /** For a demo, which cuts nodes off. */
    public PeerCuts cuts() {
        return cuts;
    }

    private synchronized Pinned kept(String address, String name) {
        kept.add(address);
        return shared(address, name);
    }

    private synchronized Pinned shared(String address, String name) {
        Map<String, Pinned> byName = channels.computeIfAbsent(address, _ -> new LinkedHashMap<>());
        if (name.isEmpty() && !byName.isEmpty()) {
            return byName.values().iterator().next();
        }
        // The first named node takes over the connection by which its address was tried as a seed.
        Pinned unnamed = byName.remove("");
        return byName.computeIfAbsent(name, _ -> unnamed != null ? unnamed : open(address));
    }

    private Pinned open(String address) {
        EventLoop loop = (EventLoop) loops.next();
        HostPort endpoint = route.apply(HostPort.parse(address.strip()).reachable());
        // Not forTarget: brackets of an IPv6 address are no part of a target's path.
        ManagedChannel channel = guard.secure(NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()))
                .eventLoopGroup(loop)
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
        return new Pinned(channel, loop);
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(byName -> byName.values().forEach(each -> each.channel.shutdownNow()));
        further.values().forEach(each -> each.channel.shutdownNow());
    }
}
