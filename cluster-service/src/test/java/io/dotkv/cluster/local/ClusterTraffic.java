package io.dotkv.cluster.local;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterTransport;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.cluster.grpc.ClusterWire;
import io.dotkv.gossip.api.GossipExchange;
import io.dotkv.gossip.api.GossipTransport;
import io.dotkv.gossip.api.Peer;
import io.dotkv.gossip.grpc.GossipWire;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.simulated.Host;
import io.dotkv.kernel.simulated.SimulatedNetwork;
import io.dotkv.kernel.testkit.LossyLinks;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The gossip and cluster calls of a {@link SimulatedCluster} on a {@link SimulatedNetwork}. It counts the bytes of the
 * messages' real encodings when asked to. The host of a node that has crashed is silent.
 */
public final class ClusterTraffic {
    private static final int SPREAD_MILLIS = 20;

    private final SimulatedNetwork<StallingProcess> network;
    private final Map<String, Host> hosts = new TreeMap<>();
    private final Map<String, List<String>> names = new HashMap<>();
    private boolean counting;
    private boolean gossipIsDown;
    private @Nullable UnaryOperator<String> clusterIdAt;
    private int exchanges;
    private int lookUps;
    private long clusterBytes;
    private long gossipBytes;

    ClusterTraffic(RandomSource random) {
        this.network = new SimulatedNetwork<>(random, new LossyLinks(SPREAD_MILLIS, 0), (_, _) -> {});
    }

    Host hostAt(String address) {
        return hosts.computeIfAbsent(address, _ -> network.addHost(address.substring(0, address.indexOf(':'))));
    }

    /** The host of a node gets a second address. */
    void alias(String address, SimulatedNode node) {
        hosts.put(address, node.host());
    }

    private String firstAddress(String address) {
        Host host = hosts.get(address);
        return host == null ? address : host.address();
    }

    void listen(StallingProcess process) {
        network.listen(process);
    }

    /** A host name that stands for several addresses. */
    public void name(String seed, List<String> addresses) {
        names.put(seed, addresses);
    }

    public void lose(int percent) {
        network.use(new LossyLinks(SPREAD_MILLIS, percent));
    }

    /** Cuts the way from one node to another, one way only. */
    public void cut(SimulatedNode from, SimulatedNode to) {
        network.cut(from.host(), to.host());
    }

    /** Cuts every way between these nodes and the others that there are now. */
    void divide(Set<SimulatedNode> side) {
        Set<Host> inside = side.stream().map(SimulatedNode::host).collect(Collectors.toSet());
        for (Host other : hosts.values()) {
            for (Host one : inside.contains(other) ? Set.<Host>of() : inside) {
                network.cut(one, other);
                network.cut(other, one);
            }
        }
    }

    public void heal() {
        network.mendAll();
    }

    /** Counts bytes from now on. */
    void count() {
        counting = true;
        clusterBytes = 0;
        gossipBytes = 0;
    }

    /** Whether gossip gets through; the cluster layer's own messages do all the same. */
    void gossipIsDown(boolean down) {
        gossipIsDown = down;
    }

    /** From now on an exchange for the nodes of a cluster reaches no other node, as in the real transport. */
    void checkClusters(UnaryOperator<String> ofAddress) {
        clusterIdAt = ofAddress;
    }

    /** How many seeds were resolved. */
    int lookUps() {
        return lookUps;
    }

    /** How many exchanges of state were begun. */
    int exchanges() {
        return exchanges;
    }

    /** The bytes of the cluster layer's messages. */
    long clusterBytes() {
        return clusterBytes;
    }

    /** The bytes of the gossip layer's messages. */
    long gossipBytes() {
        return gossipBytes;
    }

    GossipTransport gossip(StallingProcess from) {
        return (Peer peer, GossipExchange exchange, long timeoutNanos) -> {
            if (gossipIsDown) {
                return CompletableFuture.failedStage(new IOException("gossip is down"));
            }
            countGossip(exchange, GossipWire::sizeBytes);
            return network.request(
                    from,
                    firstAddress(peer.address()),
                    "gossip",
                    timeoutNanos,
                    false,
                    target -> target.node()
                            .gossip()
                            .exchange(exchange)
                            .thenApply(given -> countGossip(given, GossipWire::sizeBytes)));
        };
    }

    private <M> M countGossip(M message, ToIntFunction<M> size) {
        if (counting) {
            gossipBytes += size.applyAsInt(message);
        }
        return message;
    }

    private <M> M countCluster(M message, ToIntFunction<M> size) {
        if (counting) {
            clusterBytes += size.applyAsInt(message);
        }
        return message;
    }

    ClusterTransport cluster(StallingProcess from) {
        return new ClusterTransport() {
            @Override
            public ClusterPeer at(NodeIdentity meant, String address, long timeoutNanos) {
                return new Way(from, meant.clusterId(), address, timeoutNanos);
            }

            @Override
            public CompletionStage<List<String>> resolve(String seed) {
                lookUps++;
                return CompletableFuture.completedStage(names.getOrDefault(seed, List.of(seed)));
            }
        };
    }

    private final class Way implements ClusterPeer {
        private final StallingProcess from;
        private final String clusterId;
        private final String address;
        private final long timeoutNanos;

        private Way(StallingProcess from, String clusterId, String address, long timeoutNanos) {
            this.clusterId = clusterId;
            this.from = from;
            this.address = address;
            this.timeoutNanos = timeoutNanos;
        }

        private <T> CompletionStage<T> send(
                Function<ClusterPeer, CompletionStage<T>> handler, ToIntFunction<T> sizeOfAnswer) {
            return network.request(
                    from,
                    firstAddress(address),
                    "call",
                    timeoutNanos,
                    false,
                    target -> handler.apply(target.node().cluster())
                            .thenApply(given -> countCluster(given, sizeOfAnswer)));
        }

        @Override
        public CompletionStage<ProbeAnswer> probe(Probe probe) {
            countCluster(probe, ClusterWire::sizeBytes);
            return send(target -> target.probe(probe), ClusterWire::sizeBytes);
        }

        @Override
        public CompletionStage<Optional<Member>> probeIndirectly(IndirectProbe probe) {
            countCluster(probe, ClusterWire::sizeBytes);
            return send(target -> target.probeIndirectly(probe), ClusterWire::sizeOfFound);
        }

        @Override
        public CompletionStage<Knowledge> exchange(Knowledge knowledge) {
            exchanges++;
            countCluster(knowledge, ClusterWire::sizeBytes);
            return send(
                    target -> isMeant()
                            ? target.exchange(knowledge)
                            : CompletableFuture.failedStage(new IOException("a stranger")),
                    ClusterWire::sizeBytes);
        }

        private boolean isMeant() {
            return clusterIdAt == null || clusterId.isEmpty() || clusterId.equals(clusterIdAt.apply(address));
        }

        @Override
        public CompletionStage<FormAnswer> form(FormStep step) {
            return send(target -> target.form(step), answer -> 0);
        }

        @Override
        public CompletionStage<AcceptorAnswer> ask(AcceptorQuestion question) {
            return send(target -> target.ask(question), answer -> 0);
        }

        @Override
        public CompletionStage<BootGrants.Answer> grantBoot(BootGrants.Request request) {
            return send(target -> target.grantBoot(request), answer -> 0);
        }

        @Override
        public CompletionStage<Decided> propose(Proposal proposal) {
            return send(target -> target.propose(proposal), answer -> 0);
        }

        @Override
        public CompletionStage<Optional<Accepted>> agreed(String clusterId, long version) {
            return send(target -> target.agreed(clusterId, version), answer -> 0);
        }
    }
}
