package io.dotkv.redis.shard;

import static io.dotkv.redis.shard.SimulatedShards.KEYS;
import static io.dotkv.redis.shard.SimulatedShards.NODES;
import static io.dotkv.redis.shard.SimulatedShards.keysOf;
import static io.dotkv.redis.shard.SimulatedShards.third;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.net.HostPort;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.cluster.ClusterShard;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.shard.SimulatedShards.Tampering;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShardClientTest {

    private static final String OWN = keysOf(0).getFirst();
    private static final String OTHER = keysOf(1).getFirst();
    private static final String MOVED =
            "-MOVED " + RedisSlots.of(Bytes.utf8(OTHER).array()) + " db:2";

    @AutoClose
    private final SimulatedShards shards = new SimulatedShards(Tampering.NONE);

    private final SessionClient client = shards.client(0);

    @Test
    void eachCommandOfAPipelineIsRedirectedByItself() {
        List<String> keys = List.of(OWN, OWN, OTHER, OWN);
        keys.forEach(key -> client.send("APPEND " + key + " w"));

        assertThat(keys.stream().map(_ -> client.read())).containsExactly("2", "3", MOVED, "4");
        assertThat(shards.share(0).passedOn()).isZero();
        shards.redis.client().expect("GET " + OTHER + " > v");
    }

    @Test
    void aReplicaNamesItsPrimaryOnlyIfThereIsOneShard() {
        shards.homes[0] = SlotSet.NONE;
        shards.homes[1] = SimulatedShards.third(0).with(SimulatedShards.third(1));
        shards.settle();
        assertThat(nodesAt(2)).contains("db:1@0 slave - ");

        shards.homes[1] = SlotSet.ALL;
        shards.homes[2] = SlotSet.NONE;
        shards.settle();
        assertThat(nodesAt(2)).contains("db:1@0 slave " + ClusterShard.idOf(new HostPort("db", 2)));
    }

    private String nodesAt(int node) {
        return SessionClient.text(shards.share(node).replies().orElseThrow().nodes());
    }

    @Test
    void keysOfSeveralHomesAndOtherDatabasesAreServedHere() {
        client.expect("MGET " + OTHER + " " + OWN + " > [v, v]");
        client.expect("SELECT 2 > OK\nGET " + OTHER + " > null");

        assertThat(shards.share(0).passedOn()).isOne();
    }

    @Test
    void aTransactionIsRedirectedOnlyAtItsBeginning() {
        client.expect("WATCH " + OTHER + " > " + MOVED);
        client.expect("MULTI > OK\nDEL " + OTHER + " > " + MOVED);
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(client.exec("GET " + OWN, "GET " + OTHER)).isEqualTo("[v, v]");

        client.expect("WATCH " + OWN + " > OK");
        shards.rotate();
        shards.settle();
        assertThat(client.exec("DEL " + OWN)).isEqualTo("[1]");
    }

    @Test
    void aBlockedPopAndAShardChannelOutlastAChangeOfTheHome() {
        String name = "{" + OWN + "}";
        SessionClient listener = shards.client(0);
        listener.call("SSUBSCRIBE " + name);
        client.block("BLPOP " + name + " 0");

        shards.rotate();
        shards.settle();
        shards.client(2).expect("RPUSH " + name + " job > 1\nSPUBLISH " + name + " news > 1");

        assertThat(client.read()).endsWith("job]");
        assertThat(listener.read()).endsWith("news]");
    }

    @Test
    void eachPrimaryListsAndFlushesItsOwnSlots() {
        for (int node : NODES) {
            assertThat(shards.keys(node)).containsExactlyInAnyOrderElementsOf(keysOf(node));
            assertThat(shards.scanFrom(node, "0", () -> {})).containsExactlyInAnyOrderElementsOf(keysOf(node));
            assertThat(shards.client(node).call("RANDOMKEY")).isIn(keysOf(node));
            shards.client(node).expect("DBSIZE > " + keysOf(node).size() + "\nFLUSHDB > OK\nRANDOMKEY > null");
        }
        shards.redis.client().expect("DBSIZE > 0");
    }

    @Test
    void aRandomKeyIsFoundBehindAPageOfOtherSlots() {
        SessionClient writer = shards.client(1);
        IntStream.range(0, 1_001).forEach(number -> writer.send("SET !{" + OTHER + "}" + number + " v"));
        shards.settle();

        assertThat(client.call("RANDOMKEY")).isIn(keysOf(0));
    }

    @Test
    void onlyNotificationsOfOwnSlotsArrive() {
        client.call("PSUBSCRIBE __key*");
        for (String key : List.of(OTHER, OWN)) {
            shards.redis.client().call("PUBLISH __keyevent@0__:set " + key);
            shards.redis.client().call("PUBLISH __keyspace@0__:" + key + " set");
        }

        assertThat(client.read()).endsWith(":set, " + OWN + "]");
        assertThat(client.read()).endsWith(":" + OWN + ", set]");
    }

    @Test
    void aCursorKeepsItsSlotsForAnyPauseAndAtAnotherNode() {
        List<String> first = new ArrayList<>();
        String cursor = shards.scan(0, shards.scan(0, "0", first), first);
        assertThat(cursor).isNotEqualTo("0");
        shards.rotate();
        shards.redis.pass(Duration.ofSeconds(70));
        assertThat(shards.scanFrom(0, "0", () -> {})).containsExactlyInAnyOrderElementsOf(keysOf(1));
        assertThat(shards.scanFrom(1, "0", () -> {})).containsExactlyInAnyOrderElementsOf(keysOf(2));

        assertThat(Iterables.concat(first, shards.scanFrom(0, cursor, () -> {})))
                .containsExactlyInAnyOrderElementsOf(keysOf(0));
        assertThat(Iterables.concat(first, shards.scanFrom(1, cursor, () -> {})))
                .containsAll(keysOf(0));
    }

    /** As redis-py does, the client keeps the first pages of the other primaries when one fails. */
    @ParameterizedTest
    @ValueSource(ints = {9, 1_000})
    void begunScansTakeOverTheSlotsOfAPrimaryThatFailsBeforeItsFirstPage(int count) {
        List<String> found = new ArrayList<>();
        List<String> cursors = List.of(shards.scan(0, "0", count, found), shards.scan(1, "0", count, found));

        shards.stop(2);
        shards.homes[1] = third(1).with(third(2));
        shards.settle();

        assertThat(cursors).doesNotContain("0");
        found.addAll(shards.scanFrom(0, cursors.getFirst(), () -> {}));
        found.addAll(shards.scanFrom(1, cursors.getLast(), () -> {}));
        assertThat(found).containsAll(KEYS);
    }

    @Test
    void aScanWhoseFirstPageHadAllKeysEndsAtItsSecond() {
        List<String> found = new ArrayList<>();

        assertThat(shards.scan(0, shards.scan(0, "0", 1_000, found), found)).isEqualTo("0");
        assertThat(found).containsExactlyInAnyOrderElementsOf(keysOf(0));
    }

    @Test
    void aCursorThatNoNodeKnowsCoversAllSlots() {
        assertThat(shards.scanFrom(0, "12345", () -> {})).containsAll(KEYS);
    }

    @Test
    void theFirstNodeStandsInForAHomeWithoutThePort() {
        shards.stop(1);
        shards.settle();

        assertThat(shards.primaries(2)).isEqualTo(shards.primaries(0)).containsExactly(0, 2);
        assertThat(Iterables.concat(shards.keys(0), shards.keys(2))).containsExactlyInAnyOrderElementsOf(KEYS);
        shards.client(2).expect("GET " + OTHER + " > v");
    }

    @Test
    void theListedPrimariesCoverAllKeysIfOnlyOneNodeHasNoticedAFailure() {
        shards.deafen(0, Duration.ofHours(1));
        shards.stop(1);
        shards.settle();

        assertThat(shards.primaries(2).stream().flatMap(node -> shards.keys(node).stream()))
                .containsAll(KEYS);
    }

    @Test
    void withoutHomesThereIsOneShardAndNoRedirect() {
        Arrays.fill(shards.homes, SlotSet.NONE);
        shards.settle();

        for (int node : NODES) {
            assertThat(shards.primaries(node)).containsExactly(0);
            shards.client(node).expect("GET " + OTHER + " > v\nDBSIZE > " + KEYS.size());
        }
    }

    @Test
    void aReplicaServesReadsOnRequest() {
        Arrays.setAll(shards.homes, node -> node == 1 ? SlotSet.ALL : SlotSet.NONE);
        shards.settle();

        client.expect("GET " + OTHER + " > " + MOVED);
        client.session().readsAtReplicas(true);
        client.expect("GET " + OTHER + " > v\nDEL " + OTHER + " > " + MOVED);
    }

    @Test
    void nodesBehindOneAddressAreOneShard() {
        HostPort shared = new HostPort("balancer", 1);
        SlotMap map = new SlotMap(
                new NodeId("b"),
                shared,
                third(1),
                List.of(new ShardOffer(new NodeId("a"), shared, third(0), third(0), false)));

        assertThat(map.covered()).isEqualTo(SlotSet.ALL);
        assertThat(map.otherHomeOf(0)).isNull();
    }

    @Test
    void aNodeThatIsCutOffListsNobody() {
        assertThat(new SlotMap(new NodeId("a"), new HostPort("db", 1), null, List.of()).shards())
                .isEmpty();
    }

    @Test
    void aMalformedOfferIsIgnored() {
        assertThat(ShardOffer.decode("a", Bytes.EMPTY)).isEmpty();
        assertThat(ShardOffer.decode("a", Bytes.wrap(new byte[5_000]))).isEmpty();
    }
}
