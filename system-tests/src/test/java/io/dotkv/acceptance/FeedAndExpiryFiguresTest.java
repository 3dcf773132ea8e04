package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.google.common.math.Quantiles;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.Kind;
import io.dotkv.proto.feed.v1.Mode;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.ScanRequest;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Measures the figures of feeds and expiry for docs/performance.md. */
@Tag("acceptance")
@Tag("figures")
@Tag("soak")
@EnabledIfSystemProperty(named = "dotkv.figures", matches = "full")
final class FeedAndExpiryFiguresTest {
    private static final int KEYS = Integer.getInteger("dotkv.figures.keys", 1_000_000);
    private static final Duration LONG = Duration.ofMinutes(20);

    private static void load(RunningCluster cluster, String name, IntFunction<String> line) {
        try {
            Path file = Files.write(
                    cluster.folder().resolve(name),
                    IntStream.range(0, KEYS).mapToObj(line).toList());
            Calls.command(
                    cluster.nodes().stream().map(RunningNode::endpoint).collect(Collectors.joining(",")),
                    "load",
                    file.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void print(String format, Object... values) {
        System.out.printf(Locale.ROOT, format + "%n", values);
    }

    @Test
    void everyChangeArrivesThroughKillsAndAMove() throws Exception {
        try (RunningCluster cluster = new RunningCluster("--retain", "1h");
                RunningNode n4 = new RunningNode(
                        "n4",
                        RunningNode.freePort(),
                        cluster.folder(),
                        "--seeds",
                        cluster.node(2).endpoint(),
                        "--expect",
                        "3",
                        "--retain",
                        "1h");
                ExecutorService threads = Executors.newCachedThreadPool()) {
            var consumers = Stream.of(Mode.STATES, Mode.CAUSAL_EVENTS)
                    .map(mode -> threads.submit(() -> consume(cluster, mode)))
                    .toList();
            Future<?> loading = threads.submit(() -> load(cluster, "keys.tsv", key -> key + "\tvalue"));
            Until.pause(Duration.ofSeconds(5));
            n4.start().awaitServing();
            Calls.command(n4.endpoint(), "cluster", "moves", "--wait");
            for (int node = 1; node <= 2; node++) {
                print("n%d is killed; the load has ended: %s", node, loading.isDone());
                cluster.node(node).kill();
                cluster.repair();
                Until.pause(Duration.ofSeconds(20));
            }
            loading.get();
            for (Future<?> consumer : consumers) {
                consumer.get();
            }
        }
    }

    /** Ends when it has every key. It changes the node every minute, and after a failure. */
    private static void consume(RunningCluster cluster, Mode mode) {
        WatchRequest.Builder request = WatchRequest.newBuilder().setMode(mode).setFromBeginning(true);
        BitSet keys = new BitSet();
        Map<String, Long> last = new HashMap<>();
        Multiset<Kind> kinds = TreeMultiset.create();
        long endNanos = System.nanoTime() + LONG.toNanos();
        for (int turn = 0; keys.cardinality() < KEYS; turn++) {
            assertThat(System.nanoTime())
                    .as("%s has %d keys", mode, keys.cardinality())
                    .isLessThan(endNanos);
            try {
                var answers = FeedServiceGrpc.newBlockingStub(
                                cluster.node(1 + turn % 3).channel())
                        .withDeadlineAfter(60, TimeUnit.SECONDS)
                        .watch(request.build());
                while (keys.cardinality() < KEYS) {
                    WatchResponse answer = answers.next();
                    answer.getChangesList().forEach(change -> kinds.add(change.getKind()));
                    answer.getChangesList().stream().filter(Change::hasKey).forEach(change -> take(change, keys, last));
                    request = answer.getToken().isEmpty() ? request : request.setToken(answer.getToken());
                }
            } catch (StatusRuntimeException broken) {
                Until.pause(Duration.ofMillis(200));
            }
        }
        print("%s: all %,d keys, with %s", mode, KEYS, kinds);
    }

    private static void take(Change change, BitSet keys, Map<String, Long> lastOfWriter) {
        int key = Integer.parseInt(change.getKey());
        if (change.hasTime() && !keys.get(key)) {
            String[] id = change.getId().split(":", 2);
            assertThat(Long.parseLong(id[1])).isGreaterThan(lastOfWriter.getOrDefault(id[0], 0L));
            lastOfWriter.put(id[0], Long.valueOf(id[1]));
        }
        keys.set(key);
    }

    @Test
    void latencyAndCostOfWatchers() throws Exception {
        try (RunningCluster cluster = new RunningCluster()) {
            // The first round warms up.
            for (int watchers : new int[] {100, 100, 0, 1, 100}) {
                Queue<Long> nanos = new ConcurrentLinkedQueue<>();
                try (ExecutorService threads = Executors.newCachedThreadPool();
                        Context.CancellableContext watching = Context.ROOT.withCancellation()) {
                    IntStream.range(0, watchers).forEach(each -> {
                        var _ = threads.submit(watching.wrap(() -> watch(cluster.node(1 + each % 3), nanos)));
                    });
                    Until.pause(Duration.ofSeconds(3));
                    long cpuMillis = cpuMillis(cluster);
                    long startNanos = System.nanoTime();
                    for (int put = 1; put <= 1000; put++) {
                        Calls.put(cluster.node(2), "k" + put, Long.toString(System.nanoTime()));
                        LockSupport.parkNanos(startNanos + put * 20_000_000L - System.nanoTime());
                    }
                    double cores = (cpuMillis(cluster) - cpuMillis) * 1e6 / (System.nanoTime() - startNanos);
                    Until.isTrue("all changes arrive", () -> nanos.size() >= 1000 * watchers);
                    print(
                            "%d watchers: %.2f cores; percentiles in ms %s",
                            watchers,
                            cores,
                            watchers == 0
                                    ? ""
                                    : Quantiles.percentiles()
                                            .indexes(50, 99)
                                            .compute(nanos.stream()
                                                    .map(each -> each / 1e6)
                                                    .toList()));
                }
            }
        }
    }

    private static void watch(RunningNode node, Queue<Long> nanos) {
        FeedServiceGrpc.newBlockingStub(node.channel())
                .watch(WatchRequest.getDefaultInstance())
                .forEachRemaining(answer -> answer.getChangesList()
                        .forEach(change -> nanos.add(System.nanoTime()
                                - Long.parseLong(change.getContent()
                                        .getRegister()
                                        .getValues(0)
                                        .getValue()))));
    }

    private static long cpuMillis(RunningCluster cluster) {
        return cluster.nodes().stream()
                .mapToLong(node -> ProcessHandle.of(node.pid())
                        .orElseThrow()
                        .info()
                        .totalCpuDuration()
                        .orElseThrow()
                        .toMillis())
                .sum();
    }

    @Test
    void keysThatExpireTogetherLeaveNothing() {
        try (RunningCluster cluster = new RunningCluster()) {
            Instant at = Instant.now().plusSeconds(30 + KEYS / 3_000);
            load(
                    cluster,
                    "keys.jsonl",
                    key -> ("{'key':'" + key + "','content':{'register':{'values':[{'value':'" + UUID.randomUUID()
                                    + UUID.randomUUID() + UUID.randomUUID()
                                    + "'}]},'expiries':[{'type':'REGISTER','expiresAt':'" + at + "'}]}}")
                            .replace('\'', '"'));
            for (int seconds : new int[] {0, 60, 120}) {
                Until.isTrue(LONG, "the time has come", () -> Instant.now().isAfter(at.plusSeconds(seconds)));
                for (RunningNode node : cluster.nodes()) {
                    var described = node.storage().describe(DescribeRequest.getDefaultInstance());
                    int rows = node.storage()
                            .scan(ScanRequest.newBuilder().setLimit(1).build())
                            .getPage()
                            .getRowsCount();
                    print(
                            "%d s after the expiry, %s has %s rows, %d log records, %.1f MB",
                            Duration.between(at, Instant.now()).toSeconds(),
                            node.name(),
                            rows == 0 ? "no" : "some",
                            described.getLogRecordsEstimate(),
                            described.getDiskBytes() / 1e6);
                    assertThat(rows == 0 || seconds < 120).isTrue();
                    assertThat(Calls.get(node, "1", Consistency.ONE).getValuesList())
                            .isEmpty();
                }
            }
        }
    }

    /** New sessions come at the rate at which old ones expire. At full size it takes 75 minutes. */
    @Test
    void aSessionStoreKeepsItsSize() {
        int lifetimeSeconds = 180 * Program.SCALE;
        try (RunningCluster cluster = new RunningCluster()) {
            Instant begin = Instant.now();
            for (int second = 1; second <= lifetimeSeconds * 5 / 2; second++) {
                PutManyRequest.Builder sessions = PutManyRequest.newBuilder();
                for (int each = 0; each < KEYS / lifetimeSeconds; each++) {
                    String id = UUID.randomUUID().toString();
                    sessions.addPutsBuilder()
                            .setKey(id)
                            .setValue(id + UUID.randomUUID() + UUID.randomUUID())
                            .getTtlBuilder()
                            .setSeconds(lifetimeSeconds);
                }
                RunningNode coordinator = cluster.node(1 + second % 3);
                Calls.answered(
                        LONG,
                        "the sessions are sent",
                        () -> coordinator.replication().putMany(sessions.build()));
                LockSupport.parkUntil(begin.plusSeconds(second).toEpochMilli());
                if (second % (lifetimeSeconds / 6) == 0) {
                    var described = coordinator.storage().describe(DescribeRequest.getDefaultInstance());
                    print(
                            "after %d min: about %d keys, %.0f MB",
                            Duration.between(begin, Instant.now()).toMinutes(),
                            described.getKeysEstimate(),
                            described.getDiskBytes() / 1e6);
                }
            }
            String live = Calls.command(cluster.node(1).endpoint(), "count", "-o", "raw")
                    .strip();
            print("%s sessions are live", live);
            assertThat(Long.parseLong(live)).isBetween(KEYS * 8L / 10, KEYS * 11L / 10);
        }
    }
}
