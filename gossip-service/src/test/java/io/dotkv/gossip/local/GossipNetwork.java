package io.dotkv.gossip.local;

import io.dotkv.gossip.api.GenerationStore;
import io.dotkv.gossip.api.GossipExchange;
import io.dotkv.gossip.api.GossipExchangeAnswer;
import io.dotkv.gossip.api.GossipPorts;
import io.dotkv.gossip.api.GossipSettings;
import io.dotkv.gossip.api.GossipTransport;
import io.dotkv.gossip.api.Peer;
import io.dotkv.gossip.api.rumour.Rumour;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.Host;
import io.dotkv.kernel.simulated.SimulatedNetwork;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.testkit.LossyLinks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The gossip layers of many nodes on a {@link SimulatedNetwork}. */
public final class GossipNetwork {
    public static final long SECOND = 1_000_000_000L;
    private static final int SPREAD_MILLIS = 10;

    private final SimulatedTime time;
    private final RandomSource random;
    private final Map<String, LocalGossip> nodes = new TreeMap<>();
    private final List<Peer> peers = new ArrayList<>();
    private final Map<String, Host> hosts = new TreeMap<>();
    private final SimulatedNetwork<Node> network;
    private final Wire wire;

    private record Node(Host host, Scheduler scheduler) implements SimulatedNetwork.Endpoint {}

    /** Hears of every message that a node sends, lost ones too. */
    public interface Wire {
        void asked(String from, GossipExchange exchange, long nowNanos);

        void answered(String from, GossipExchangeAnswer answer);
    }

    public GossipNetwork(long seed, Wire wire) {
        this.time = new SimulatedTime(seed);
        this.random = new SeededRandom(seed);
        this.network = new SimulatedNetwork<>(random, new LossyLinks(SPREAD_MILLIS, 0), (_, _) -> {});
        this.wire = wire;
    }

    GossipNetwork(long seed) {
        this(seed, new Wire() {
            @Override
            public void asked(String from, GossipExchange exchange, long nowNanos) {}

            @Override
            public void answered(String from, GossipExchangeAnswer answer) {}
        });
    }

    /** So many nodes, n0 and so on, that are each other's peers and have met. */
    public void startMany(int count) throws IOException {
        startStrangers(count);
        introduce();
    }

    /** So many nodes that do not know of each other. */
    public void startStrangers(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            peers.add(new Peer("n" + i, "n" + i));
            start("n" + i, new MemoryGenerationStore(), time);
        }
    }

    /** Makes all nodes each other's peers, and lets them meet. */
    public void introduce() {
        nodes.values().forEach(node -> expectSuccess(node.setPeers(NodeIdentity.UNKNOWN, peers)));
        time.runFor(2 * SECOND);
    }

    LocalGossip start(String name, GenerationStore generations, Clock clock) throws IOException {
        Node process = new Node(hosts.computeIfAbsent(name, network::addHost), time.process());
        network.listen(process);
        GossipTransport transport = (peer, exchange, timeoutNanos) -> {
            wire.asked(name, exchange, time.monotonicNanos());
            return network.request(
                    process,
                    peer.address() + ":3000",
                    "gossip",
                    timeoutNanos,
                    false,
                    there -> answer(there.host.name(), exchange));
        };
        LocalGossip node = new LocalGossip(
                GossipSettings.defaults(name),
                new GossipPorts(transport, generations, clock, process.scheduler, random.fork()));
        nodes.put(name, node);
        node.start();
        return node;
    }

    private CompletionStage<GossipExchangeAnswer> answer(String name, GossipExchange exchange) {
        return node(name).exchange(exchange).thenApply(answer -> {
            wire.answered(name, answer);
            return answer;
        });
    }

    /** A call that is refused fails the test as time goes on. */
    public void expectSuccess(CompletionStage<?> call) {
        var _ = call.whenComplete((_, failure) -> {
            if (failure != null) {
                time.schedule(
                        () -> {
                            throw new AssertionError("a call was refused", failure);
                        },
                        0);
            }
        });
    }

    public SimulatedTime time() {
        return time;
    }

    public RandomSource random() {
        return random;
    }

    public LocalGossip node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    public List<Peer> peers() {
        return peers;
    }

    public void lose(int percent) {
        network.use(new LossyLinks(SPREAD_MILLIS, percent));
    }

    void cutOff(String name) {
        Host away = Objects.requireNonNull(hosts.get(name));
        for (Host other : hosts.values()) {
            network.cut(away, other);
            network.cut(other, away);
        }
    }

    void heal() {
        network.mendAll();
    }

    /** The names of the nodes that have heard of anything in the topic; filled as time goes. */
    public Set<String> hearers(String topic) {
        Set<String> heard = new HashSet<>();
        nodes.keySet().forEach(name -> listen(name, topic, rumour -> heard.add(name)));
        return heard;
    }

    public void publish(String name, String topic, String subject, Bytes payload) {
        expectSuccess(node(name).publish(topic, subject, payload));
    }

    void publish(String name, String topic, String subject, Bytes payload, Duration lifetime) {
        expectSuccess(node(name).publish(topic, subject, payload, lifetime));
    }

    public void listen(String name, String topic, Consumer<Rumour> listener) {
        var _ = node(name).subscribe(topic, listener);
    }
}
