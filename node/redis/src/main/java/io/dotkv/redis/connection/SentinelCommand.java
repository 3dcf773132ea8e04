package io.dotkv.redis.connection;

import com.google.common.hash.Hashing;
import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.net.HostPort;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.replication.api.Consistency;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code SENTINEL}, as far as clients use it to find a server. Every node is a sentinel that names itself as the
 * master, so a client that has reached a sentinel has also found a master that it can reach.
 *
 * <p>Some libraries never ask again, and wait for {@code +switch-master}. So when another node disappears, this node
 * tells its own subscribers to switch to it. With regions, it knows only the nodes of its own.
 *
 * <p>Any thread.
 */
public final class SentinelCommand {

    private static final Topic SWITCH = Topic.channel("+switch-master");
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int MAX_NAMES = 64;

    private final Bus bus;
    private final NodeFacts node;
    private final Options options;
    private final Scheduler scheduler;

    /** For the names that clients have asked for lately, the address that they were given. */
    private final LinkedHashMap<String, HostPort> given = new LinkedHashMap<>();

    /** The other nodes that were seen at the last look or since. */
    private final Set<HostPort> known = new LinkedHashSet<>();

    private Bus.@Nullable Listening announcement;
    private volatile boolean lacksMajority;

    /**
     * @param names of the masters that {@code SENTINEL MASTERS} lists
     * @param advertised where clients reach this node; empty for the address of their connection
     * @param level of the commands, which says whose majority a node needs
     */
    public record Options(List<String> names, Optional<HostPort> advertised, Consistency level) {}

    public SentinelCommand(Bus bus, NodeFacts node, Options options, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.bus = bus;
        this.node = node;
        this.options = options;
    }

    public void addTo(CommandTable table) {
        Subcommands all = new Subcommands("sentinel");
        all.add("GET-MASTER-ADDR-BY-NAME <name>", 1, 1, this::address);
        all.add("GET-PRIMARY-ADDR-BY-NAME <name>", 1, 1, this::address);
        for (String word : List.of("MASTER", "PRIMARY")) {
            all.add(word + " <name>", 1, 1, (client, words) -> master(client, nameIn(words)));
        }
        for (String word : List.of("MASTERS", "PRIMARIES")) {
            all.add(
                    word,
                    0,
                    0,
                    (client, _) -> Reply.array(options.names.stream()
                            .map(name -> master(client, name))
                            .toList()));
        }
        for (String word : List.of("REPLICAS", "SLAVES")) {
            all.add(word + " <name>", 1, 1, (_, _) -> Reply.array(List.of()));
        }
        all.add(
                "SENTINELS <name>",
                1,
                1,
                (_, _) -> Reply.array(others().stream()
                        .map(other -> ConnectionCommands.mapOf(fieldsOf(idOf(other), other, "sentinel")))
                        .toList()));
        all.add("MYID", 0, 0, (client, _) -> Reply.text(idOf(addressFor(client))));
        table.add(CommandSpec.local("sentinel", -2, all, CommandSpec.Flag.NO_SCRIPT));
    }

    /** Makes the port known to the other nodes, and begins to look for those that disappear. */
    public synchronized void start(HostPort listening) {
        announcement = bus.subscribe(
                Topic.redisAddress(options.advertised.orElse(listening).toString()), (_, _) -> {});
        look();
    }

    public synchronized void stop() {
        if (announcement != null) {
            announcement.close();
            announcement = null;
        }
    }

    /** Takes note of the members, each time they change. */
    public void follow(ClusterView view) {
        lacksMajority = lacksMajority(view, options.level);
    }

    /** Whether fewer than half of the members are alive that commands at a level depend on. */
    static boolean lacksMajority(ClusterView view, Consistency level) {
        Agreement agreed = view.agreement().orElse(null);
        if (agreed == null || level == Consistency.ONE) {
            return false;
        }
        Regions regions = agreed.state().regions();
        if (level == Consistency.LOCAL_QUORUM && !regions.isOn()) {
            return false;
        }
        int[] all = agreed.state().numbers().stream().toArray();
        OptionalInt own = agreed.numberOf(view.self());
        int[] needed =
                level.isLocalWithRegions() && own.isPresent() ? regions.within(all, regions.of(own.getAsInt())) : all;
        return 2 * Arrays.stream(needed).filter(view.living()::get).count() < needed.length;
    }

    private boolean isUp() {
        return node.isServing().getAsBoolean() && !lacksMajority;
    }

    /** A node that loses its majority was probably cut off itself, and sends its clients to a node that it has lost. */
    private synchronized void look() {
        if (announcement == null) {
            return;
        }
        var _ = scheduler.schedule(this::look, LOOK_NANOS);
        List<HostPort> present = others();
        known.stream().filter(other -> !present.contains(other)).findFirst().ifPresent(gone -> {
            boolean isUp = isUp();
            given.forEach((name, own) -> announce(name, isUp ? gone : own, isUp ? own : gone));
        });
        known.clear();
        known.addAll(present);
    }

    private void announce(String name, HostPort from, HostPort to) {
        bus.publishHere(
                SWITCH, Bytes.utf8(name + " " + from.host() + " " + from.port() + " " + to.host() + " " + to.port()));
    }

    private List<HostPort> others() {
        return bus.redisAddresses().stream()
                .map(address -> HostPort.parse(Subcommands.text(address)))
                .toList();
    }

    private static String nameIn(List<Bytes> words) {
        return ClientCommand.label("Master names", words.getFirst());
    }

    private HostPort addressFor(ClientConnection client) {
        return options.advertised.orElseGet(() -> HostPort.parse(client.localAddress()));
    }

    private synchronized HostPort give(ClientConnection client, String name) {
        HostPort own = addressFor(client);
        known.addAll(others());
        given.putLast(name, own);
        if (given.size() > MAX_NAMES) {
            given.pollFirstEntry();
        }
        return own;
    }

    /** After a nil, a client asks the next sentinel. */
    private Reply address(ClientConnection client, List<Bytes> words) {
        HostPort own = give(client, nameIn(words));
        return isUp()
                ? Reply.array(List.of(Reply.text(own.host()), Reply.text(Integer.toString(own.port()))))
                : Reply.NIL_ARRAY;
    }

    private Reply master(ClientConnection client, String name) {
        Map<String, Reply> fields = fieldsOf(name, give(client, name), isUp() ? "master" : "s_down,o_down,master");
        fields.put("role-reported", Reply.text("master"));
        fields.put("num-slaves", Reply.text("0"));
        fields.put("num-other-sentinels", Reply.text(Integer.toString(others().size())));
        fields.put("quorum", Reply.text("1"));
        return ConnectionCommands.mapOf(fields);
    }

    private static Map<String, Reply> fieldsOf(String name, HostPort address, String flags) {
        Map<String, Reply> fields = new LinkedHashMap<>();
        fields.put("name", Reply.text(name));
        fields.put("ip", Reply.text(address.host()));
        fields.put("port", Reply.text(Integer.toString(address.port())));
        fields.put("runid", Reply.text(idOf(address)));
        fields.put("flags", Reply.text(flags));
        return fields;
    }

    private static String idOf(HostPort address) {
        return Hashing.sha256()
                .hashUnencodedChars(address.toString())
                .toString()
                .substring(0, 40);
    }
}
