package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.LeaveForGoodRequest;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.Transfers;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A node joins a cluster under load and takes its share of the data, and then one of the first nodes leaves. */
@Tag("acceptance")
@Tag("soak")
final class ElasticClusterTest {
    private static final int CLIENTS = 4;
    private static final int KEYS_OF_CLIENT = 50;
    private static final int LOADED = 3_000;
    private static final int VALUE_BYTES = 100;
    private static final int PARTITIONS = 256;
    private static final Duration MOVE = Duration.ofMinutes(10);

    private final List<RunningNode> endpoints = new CopyOnWriteArrayList<>();
    private final AtomicBoolean enough = new AtomicBoolean();
    private final AtomicInteger puts = new AtomicInteger();
    private final AtomicInteger retries = new AtomicInteger();

    @Test
    void aClusterGrowsAndShrinksWhileClientsWriteAndRead() throws Exception {
        int all = Program.SOAK ? PARTITIONS : 16;
        int share = all * 3 / 4;
        int rest = all * 2 / 3;
        try (RunningCluster cluster = new RunningCluster("--rebalance-after", "500ms", "--partitions", "" + all);
                RunningNode n4 = cluster.further("n4", cluster.folder());
                ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
                AutoCloseable _ = () -> enough.set(true)) {
            load(cluster, LOADED);
            endpoints.addAll(cluster.nodes());
            List<Future<Map<String, String>>> work = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> clients.submit(() -> writeAndRead(client)))
                    .toList();

            String n2 = cluster.node(2).endpoint();
            assertThat(Calls.command(n2, "cluster", "plan", "--join", "n4"))
                    .contains(share + " partitions would move")
                    .containsPattern("n4 would copy about 2,\\d+ keys");
            endpoints.add(n4.start().awaitServing());
            awaitShares(cluster.node(2), Map.of("n1", share, "n2", share, "n3", share, "n4", share));
            Transfers copied = n4.storage()
                    .describe(DescribeRequest.getDefaultInstance())
                    .getLoad()
                    .getTransfers();
            assertThat(copied.getPartitionsIn()).isEqualTo(share);
            assertThat(copied.getBytesIn()).isGreaterThan(LOADED / 2L * VALUE_BYTES);
            Calls.command(n2, "cluster", "set", "n4", "--capacity", "3");
            awaitShares(cluster.node(2), Map.of("n1", rest + 1, "n2", rest + 1, "n3", rest, "n4", all));

            RunningNode n1 = cluster.node(1);
            assertThat(n1.cluster()
                            .leaveForGood(LeaveForGoodRequest.getDefaultInstance())
                            .getPartitions())
                    .isBetween(rest, rest + 1);
            awaitShares(cluster.node(2), Map.of("n2", all, "n3", all, "n4", all));
            assertThat(n1.awaitEnd()).as("exit code of n1").isZero();

            enough.set(true);
            Map<String, String> acknowledged = new HashMap<>();
            for (Future<Map<String, String>> each : work) {
                acknowledged.putAll(each.get());
            }
            System.out.printf(Locale.ROOT, "%d puts, %d calls repeated%n", puts.get(), retries.get());
            assertThat(acknowledged).hasSize(CLIENTS * KEYS_OF_CLIENT);
            assertThat(contents(n4, "own-")).isEqualTo(acknowledged);
            assertThat(contents(n4, "loaded-")).hasSize(LOADED);
        }
    }

    /** Partitions move while a node is killed and starts again. */
    private void step(String change, RunningNode asked, Map<String, Integer> shares) {
        RunningNode killed = endpoints.get(new Random().nextInt(endpoints.size()));
        long startNanos = System.nanoTime();
        int before = retries.get();
        int putsBefore = puts.get();
        Until.pause(Duration.ofSeconds(5));
        killed.kill();
        Until.pause(Duration.ofSeconds(5));
        killed.start().awaitServing();
        awaitShares(asked, shares);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%s: %.0f s, %.0f puts per second, %d calls repeated%n",
                change + ", " + killed.name() + " killed",
                seconds,
                (puts.get() - putsBefore) / seconds,
                retries.get() - before);
    }

    @Test
    @EnabledIfSystemProperty(named = "dotkv.figures", matches = "full")
    void aClusterGrowsToFiveNodesAndShrinksAgainWithAKillInEachStep() throws Exception {
        int loaded = Integer.getInteger("dotkv.elastic.keys", 1_000_000);
        try (RunningCluster cluster = new RunningCluster("--rebalance-after", "500ms");
                RunningNode n4 = cluster.further("n4", cluster.folder());
                RunningNode n5 = cluster.further("n5", cluster.folder());
                ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
                AutoCloseable _ = () -> enough.set(true)) {
            load(cluster, loaded);
            endpoints.addAll(cluster.nodes());
            List<Future<Map<String, String>>> work = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> clients.submit(() -> writeAndRead(client)))
                    .toList();
            RunningNode asked = cluster.node(2);
            endpoints.add(n4.start().awaitServing());
            Map<String, Integer> ofFour = Map.of("n1", 192, "n2", 192, "n3", 192, "n4", 192);
            step("3 to 4 nodes", asked, ofFour);
            endpoints.add(n5.start().awaitServing());
            step("4 to 5 nodes", asked, Map.of("n1", 154, "n2", 154, "n3", 154, "n4", 153, "n5", 153));
            endpoints.remove(n5);
            n5.cluster().leaveForGood(LeaveForGoodRequest.getDefaultInstance());
            step("5 to 4 nodes", asked, ofFour);
            endpoints.remove(n4);
            n4.cluster().leaveForGood(LeaveForGoodRequest.getDefaultInstance());
            step("4 to 3 nodes", asked, Map.of("n1", 256, "n2", 256, "n3", 256));
            enough.set(true);
            Map<String, String> acknowledged = new HashMap<>();
            for (Future<Map<String, String>> each : work) {
                acknowledged.putAll(each.get());
            }
            assertThat(contents(asked, "own-")).isEqualTo(acknowledged);
            assertThat(Calls.command(asked.endpoint(), "count", "--prefix", "loaded-", "--output", "raw"))
                    .isEqualToIgnoringWhitespace(Integer.toString(loaded));
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "dotkv.figures", matches = "full")
    void oneReplicaBecomesThreeAndFiveAndOneAgain() throws Exception {
        try (RunningCluster cluster = new RunningCluster(1, RunningNode::start, "--rebalance-after", "500ms");
                ExecutorService clients = Executors.newSingleThreadExecutor()) {
            load(cluster, LOADED);
            RunningNode n1 = cluster.node(1);
            endpoints.add(n1);
            Future<Map<String, String>> work = clients.submit(() -> writeAndRead(0));
            try {
                for (int size : new int[] {3, 5, 3, 1}) {
                    resize(cluster, size);
                    Calls.command(n1.endpoint(), "cluster", "replicas", Integer.toString(size));
                    awaitShares(
                            n1, endpoints.stream().collect(Collectors.toMap(RunningNode::name, node -> PARTITIONS)));
                    System.out.printf(
                            Locale.ROOT, "%d replicas: %d puts, %d calls repeated%n", size, puts.get(), retries.get());
                }
            } finally {
                enough.set(true);
            }
            assertThat(work.get()).isEqualTo(contents(n1, "own-"));
            assertThat(contents(n1, "loaded-")).hasSize(LOADED);
        }
    }

    private void resize(RunningCluster cluster, int size) {
        while (endpoints.size() < size) {
            RunningNode node = new RunningNode(
                    "n" + (endpoints.size() + 1),
                    RunningNode.freePort(),
                    cluster.folder(),
                    "--seeds",
                    cluster.node(1).endpoint(),
                    "--expect",
                    "1");
            cluster.nodes().add(node);
            endpoints.add(node.start().awaitServing());
        }
        while (endpoints.size() > size) {
            endpoints.removeLast().cluster().leaveForGood(LeaveForGoodRequest.getDefaultInstance());
        }
    }

    private static void load(RunningCluster cluster, int loaded) throws IOException {
        Path file = cluster.folder().resolve("loaded.tsv");
        Random random = new Random(1);
        byte[] value = new byte[VALUE_BYTES * 3 / 4];
        try (BufferedWriter lines = Files.newBufferedWriter(file)) {
            for (int key = 0; key < loaded; key++) {
                random.nextBytes(value);
                lines.write("loaded-" + key + "\t" + Base64.getEncoder().encodeToString(value) + "\n");
            }
        }
        Calls.command(cluster.node(1).endpoint(), "load", file.toString());
    }

    /** Waits until the members hold so many partitions, in any order within one, and none moves. */
    private static void awaitShares(RunningNode asked, Map<String, Integer> shares) {
        Calls.await(MOVE, "the partitions are divided as " + shares, () -> {
            GetClusterResponse cluster = asked.cluster().getCluster(GetClusterRequest.getDefaultInstance());
            Map<String, Integer> found = new HashMap<>();
            cluster.getMembersList().stream()
                    .filter(member -> member.getPartitions() > 0)
                    .forEach(member -> found.put(member.getNode(), member.getPartitions()));
            return cluster.getPartitionsJoining() + cluster.getPartitionsLeaving() == 0
                    && sorted(found).equals(sorted(shares))
                    && found.keySet().equals(shares.keySet());
        });
    }

    private static List<Integer> sorted(Map<String, Integer> shares) {
        return shares.values().stream().sorted().toList();
    }

    /** Replaces values of keys that no other client writes, and finds each in the next read; the last ones. */
    private Map<String, String> writeAndRead(int client) {
        Random random = new Random(client);
        Map<String, String> acknowledged = new HashMap<>();
        for (int round = 0; !enough.get() || round < KEYS_OF_CLIENT; round++) {
            String key = "own-" + client + "-" + round % KEYS_OF_CLIENT;
            GetResponse read = untilAnswered(random, node -> Calls.get(node, key, Consistency.QUORUM));
            if (acknowledged.containsKey(key)) {
                assertThat(Calls.values(read)).as(key).containsOnly(acknowledged.get(key));
            }
            PutRequest put = PutRequest.newBuilder()
                    .setKey(key)
                    .setValue("round " + round)
                    .setContext(read.getContext())
                    .setRequestId(client + "-" + round)
                    .build();
            untilAnswered(random, node -> node.replication().put(put));
            acknowledged.put(key, "round " + round);
            puts.incrementAndGet();
            Until.pause(Duration.ofMillis(Program.SOAK ? 0 : 30));
        }
        return acknowledged;
    }

    /** Repeats a call through any node while it fails in a way that allows this. */
    private <T> T untilAnswered(Random random, Function<RunningNode, T> call) {
        long end = System.nanoTime() + Calls.PATIENCE.toNanos();
        while (true) {
            try {
                List<RunningNode> nodes = List.copyOf(endpoints);
                return call.apply(nodes.get(random.nextInt(nodes.size())));
            } catch (StatusRuntimeException failure) {
                assertThat(failure.getStatus().getCode())
                        .as("%s", failure)
                        .isIn(Status.Code.UNAVAILABLE, Status.Code.ABORTED, Status.Code.DEADLINE_EXCEEDED);
                assertThat(System.nanoTime()).as("%s", failure).isLessThan(end);
                retries.incrementAndGet();
                Until.pause(Duration.ofMillis(20));
            }
        }
    }

    private static Map<String, String> contents(RunningNode node, String prefix) {
        ScanRequest.Builder request = ScanRequest.newBuilder().setPrefix(prefix).setPageSize(10_000);
        List<Entry> entries = new ArrayList<>();
        do {
            var page = node.replication().scan(request.build());
            entries.addAll(page.getEntriesList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        Map<String, String> contents = new HashMap<>();
        entries.forEach(entry -> entry.getValuesList()
                .forEach(value ->
                        contents.merge(entry.getKey(), value.getValue(), (one, other) -> one + " and " + other)));
        return contents;
    }
}
