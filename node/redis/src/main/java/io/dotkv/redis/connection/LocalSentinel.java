package io.dotkv.redis.connection;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.net.HostPort;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.port.RedisPort;
import io.dotkv.redis.pubsub.PubSubCommands;
import io.dotkv.redis.sentinel.HeardOffers;
import io.dotkv.redis.sentinel.MasterChoice;
import io.dotkv.redis.sentinel.MasterChoice.Offer;
import io.dotkv.redis.sentinel.MasterNames;
import io.dotkv.redis.sentinel.MasterOrder;
import io.dotkv.replication.api.Consistency;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node as a sentinel. It exchanges offers of Redis ports and names of masters with the other nodes of its region
 * over the bus, and carries out what the {@link MasterChoice} decides. Any thread.
 */
public final class LocalSentinel {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Bytes SWITCH = Bytes.utf8("+switch-master");

    /** Redis publishes this for the former master, too. The library node-redis listens to it, and not to the switch. */
    private static final Bytes DEMOTED = Bytes.utf8("+slave");

    /** After a message on this channel, StackExchange.Redis asks all nodes for their roles again. */
    private static final Bytes RECONFIGURE = Bytes.utf8("__Booksleeve_MasterChanged");

    private final Bus bus;
    private final RedisPort port;
    private final NodeFacts node;
    private final Options options;
    private final Scheduler scheduler;
    private final Clock clock = new SystemClock();
    private final MasterChoice choice = new MasterChoice(clock.elapsedNanos());
    private final HeardOffers heard = new HeardOffers();
    private final MasterNames names = new MasterNames();

    /** The subscriptions by which the other nodes learn of the own offer and of the names. */
    private final Map<Topic, Bus.Listening> announced = new HashMap<>();

    private MasterOrder order = new MasterOrder(List.of(), List.of());
    private @Nullable NodeId self;
    private HostPort own;
    private boolean isOpen;

    /**
     * @param names of the masters that {@code SENTINEL MASTERS} lists
     * @param advertised where clients reach this node, if the operator has said that
     * @param level of the commands, which says whose majority a node needs
     */
    public record Options(List<String> names, Optional<HostPort> advertised, Consistency level) {}

    /**
     * What the node tells clients at one moment.
     *
     * @param candidates the master, and then the nodes that would follow it
     * @param others the other sentinels
     * @param own the address that this node offers
     * @param isAdvertised whether the operator has given that address
     */
    record Answer(List<HostPort> candidates, List<HostPort> others, HostPort own, boolean isAdvertised) {

        Optional<HostPort> master() {
            return candidates.stream().findFirst();
        }

        /** Whether clients are served at the address of this node. */
        boolean isServing() {
            return candidates.contains(own);
        }

        /**
         * The address of a node for a client whose connection has arrived at {@code reached}. If all nodes run on one
         * machine, the client is given the address that it uses for that machine.
         */
        HostPort addressFor(String reached, HostPort address) {
            boolean isOneMachine = Stream.concat(Stream.of(address), others.stream())
                    .allMatch(each -> each.host().equals(own.host()));
            return isOneMachine && !isAdvertised
                    ? new HostPort(HostPort.parse(reached).host(), address.port())
                    : address;
        }
    }

    public LocalSentinel(Bus bus, RedisPort port, NodeFacts node, Options options, Scheduler scheduler) {
        this.own = options.advertised.orElse(new HostPort("localhost", 0));
        this.bus = bus;
        this.port = port;
        this.node = node;
        this.options = options;
        this.scheduler = scheduler;
    }

    /** Begins to offer the port, and to watch the other nodes. */
    public synchronized void start(HostPort listening) {
        own = options.advertised.orElse(listening);
        isOpen = true;
        lookAgainAndAgain();
    }

    /** Ends the offer, so that all nodes name another master. */
    public synchronized void stop() {
        isOpen = false;
        look();
    }

    /** Takes note of the members, each time they change. */
    public synchronized void follow(ClusterView view) {
        self = view.self();
        order = MasterOrder.of(view, options.level);
    }

    List<String> listedNames() {
        return options.names;
    }

    /** Answers a client, and remembers the names by which it has asked. */
    synchronized Answer ask(List<String> asked) {
        asked.forEach(names::add);
        look();
        return answer();
    }

    /** The answer, if this node has dismissed its Sentinel clients and still cannot serve. */
    synchronized Optional<Answer> redirection() {
        look();
        return choice.hasDismissed() && !names.all().isEmpty() ? Optional.of(answer()) : Optional.empty();
    }

    /** The answer as of the last time that this node has checked the other nodes. */
    synchronized Answer answer() {
        return new Answer(choice.candidates(), choice.others(), own, options.advertised.isPresent());
    }

    private synchronized void lookAgainAndAgain() {
        if (isOpen) {
            var _ = scheduler.schedule(this::lookAgainAndAgain, LOOK_NANOS);
            look();
        }
    }

    /** Whether this node is ready for commands, and reaches enough members for them. */
    public synchronized boolean canServe() {
        return isOpen
                && node.isServing().getAsBoolean()
                && !order.lacksMajority(node.peers().responds());
    }

    private void look() {
        Optional<HostPort> offered = canServe() ? Optional.of(own) : Optional.empty();
        names.hear(bus.masterNames().stream().map(Subcommands::text).toList());
        announce(Stream.concat(
                        offered.stream().map(address -> Topic.redisAddress(address.toString())),
                        names.all().stream().map(Topic::masterName))
                .toList());
        long nowNanos = clock.elapsedNanos();
        heard.hear(streams(), node.peers().responds(), nowNanos);
        List<HostPort> before = choice.candidates();
        choice.look(offers(offered), node.peers().responds(), nowNanos).forEach(this::carryOut);
        if (node.isClusterMode() && !choice.candidates().equals(before)) {
            var _ = port.survey(client -> {
                send(client, RECONFIGURE, "*");
                return Optional.empty();
            });
        }
    }

    private Map<NodeId, Optional<HostPort>> streams() {
        Map<String, Optional<Bytes>> addresses = bus.redisAddresses();
        Map<NodeId, Optional<HostPort>> streams = new HashMap<>();
        for (NodeId member : order.members()) {
            if (addresses.containsKey(member.name())) {
                Optional<Bytes> address = addresses.get(member.name());
                streams.put(member, address.map(Subcommands::text).map(HostPort::parse));
            }
        }
        return streams;
    }

    private List<Offer> offers(Optional<HostPort> ofThisNode) {
        List<Offer> offers = new ArrayList<>();
        for (NodeId member : order.from(node.peers().home().get())) {
            boolean isOwn = member.equals(self);
            (isOwn ? ofThisNode : heard.of(member)).ifPresent(address -> offers.add(new Offer(member, address, isOwn)));
        }
        return offers;
    }

    /** A topic for which the bus has no room is tried again at the next look. */
    private void announce(List<Topic> topics) {
        for (Topic topic : List.copyOf(announced.keySet())) {
            if (!topics.contains(topic)) {
                Optional.ofNullable(announced.remove(topic)).ifPresent(Bus.Listening::close);
            }
        }
        for (Topic topic : topics) {
            Bus.Listening added = announced.containsKey(topic) ? null : bus.subscribe(topic, (_, _) -> {});
            if (added != null) {
                announced.put(topic, added);
            }
        }
    }

    private void carryOut(MasterChoice.Effect effect) {
        List<String> inUse = names.all();
        // Without Sentinel clients, nobody would ask for another node.
        if (inUse.isEmpty()) {
            return;
        }
        switch (effect) {
            case MasterChoice.Switch(HostPort from, HostPort to) -> publish(inUse, from, to);
            case MasterChoice.Dismiss _ -> {
                var _ = port.finish();
            }
        }
    }

    /** Each subscriber gets messages of its own, because the addresses can depend on its connection. */
    private void publish(List<String> inUse, HostPort from, HostPort to) {
        Answer answer = answer();
        var _ = port.survey(client -> {
            if (PubSubCommands.hasSubscribed(client.session())) {
                HostPort former = answer.addressFor(client.localAddress(), from);
                String master = words(answer.addressFor(client.localAddress(), to));
                for (String name : inUse) {
                    send(client, SWITCH, name + " " + words(former) + " " + master);
                    send(client, DEMOTED, "slave " + former + " " + words(former) + " @ " + name + " " + master);
                }
            }
            return Optional.empty();
        });
    }

    private static void send(ClientConnection client, Bytes channel, String message) {
        PubSubCommands.publishTo(client.session(), channel, Bytes.utf8(message));
    }

    private static String words(HostPort address) {
        return address.host() + " " + address.port();
    }
}
