package io.dotkv.redis.shard;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.net.HostPort;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import io.dotkv.redis.cluster.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shard ports of a {@link SimulatedRedis}. A test says of which slots each node believes to be the home. The number
 * of a node's port is its index plus 1.
 */
final class SimulatedShards implements AutoCloseable {

    static final List<Integer> NODES = List.of(0, 1, 2);
    static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(number -> number + ":key").toList();

    final SimulatedRedis redis = new SimulatedRedis();
    final SlotSet[] homes = {third(0), third(1), third(2)};
    final Set<Integer> silent = new TreeSet<>();

    /** For how long each node hears no changes of the offers. */
    private final long[] deafUntilNanos = new long[3];

    private final LocalShard[] shards = new LocalShard[3];
    private final Tampering tampering;

    /** Plants a fault in what a node learns. */
    record Tampering(UnaryOperator<ShardOffer> heard, boolean allRespond) {
        static final Tampering NONE = new Tampering(offer -> offer, false);
    }

    SimulatedShards(Tampering tampering) {
        this.tampering = tampering;
        NODES.forEach(this::start);
        SessionClient writer = redis.client();
        KEYS.forEach(key -> writer.expect("SET " + key + " v > OK"));
        settle();
    }

    static SlotSet third(int index) {
        return SlotSet.range(index * RedisSlots.COUNT / 3, (index + 1) * RedisSlots.COUNT / 3);
    }

    static List<String> keysOf(int third) {
        return KEYS.stream().filter(key -> third(third).hasKey(Bytes.utf8(key))).toList();
    }

    void start(int node) {
        List<NodeId> names = Stream.of("a", "b", "c").map(NodeId::new).toList();
        ShardPorts ports = new ShardPorts(
                names.get(node),
                redis.time(),
                redis.time(),
                () -> homes[node],
                other -> tampering.allRespond || !silent.contains(names.indexOf(other)),
                () -> true);
        deafen(node, Duration.ZERO);
        shards[node] = new LocalShard(ports, new LaggingBoard(node));
        shards[node].start(new HostPort("db", node + 1), Optional.empty());
    }

    void stop(int node) {
        shards[node].stop();
    }

    void deafen(int node, Duration duration) {
        deafUntilNanos[node] = redis.time().monotonicNanos() + duration.toNanos();
    }

    void settle() {
        redis.pass(Duration.ofSeconds(7));
    }

    /** Each node takes the slots of the next one. */
    void rotate() {
        Collections.rotate(Arrays.asList(homes), -1);
    }

    ShardClient share(int node) {
        return shards[node].connect("db", () -> false);
    }

    SessionClient client(int node) {
        SessionClient client = redis.client(node, 0);
        client.session().share(share(node));
        return client;
    }

    /** The primaries that a node lists. */
    List<Integer> primaries(int node) {
        return share(node).replies().orElseThrow().listed().stream()
                .map(shard -> shard.primary().address().port() - 1)
                .toList();
    }

    /** Adds the keys of one call, and returns the next cursor. */
    String scan(int node, String cursor, List<String> found) {
        return scan(node, cursor, 9, found);
    }

    String scan(int node, String cursor, int count, List<String> found) {
        SessionClient client = client(node);
        client.send("SCAN " + cursor + " COUNT " + count);
        List<Reply> reply = ((Reply.Items) client.reply()).items();
        found.addAll(texts(reply.getLast()));
        return SessionClient.text(reply.getFirst());
    }

    List<String> scanFrom(int node, String first, Runnable afterEachCall) {
        List<String> found = new ArrayList<>();
        String cursor = first;
        do {
            cursor = scan(node, cursor, found);
            afterEachCall.run();
        } while (!cursor.equals("0"));
        return found;
    }

    List<String> keys(int node) {
        SessionClient client = client(node);
        client.send("KEYS *");
        return texts(client.reply());
    }

    private static List<String> texts(Reply array) {
        return ((Reply.Items) array).items().stream().map(SessionClient::text).toList();
    }

    @Override
    public void close() {
        redis.close();
    }

    private final class LaggingBoard implements OfferBoard {
        private final int node;
        private final OfferBoard real;
        private List<ShardOffer> last = List.of();

        LaggingBoard(int node) {
            this.node = node;
            this.real = new BusOfferBoard(redis.bus(node));
        }

        @Override
        public void announce(@Nullable ShardOffer own) {
            real.announce(own);
        }

        @Override
        public List<ShardOffer> heard() {
            if (redis.time().monotonicNanos() - deafUntilNanos[node] >= 0) {
                last = real.heard().stream().map(tampering.heard).toList();
            }
            return last;
        }
    }
}
