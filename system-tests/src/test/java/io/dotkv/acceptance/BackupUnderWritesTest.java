package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.backup.BackupListener;
import io.dotkv.client.call.DotKvException;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups while scripts move money between accounts, and jobs between two lists. */
@Tag("acceptance")
@Nodes(3)
final class BackupUnderWritesTest {
    private static final int ACCOUNTS = 40;
    private static final int JOBS = 30;
    private static final String TRANSFER = """
            redis.call('DECRBY', KEYS[1], 7)
            redis.call('INCRBY', KEYS[2], 7)
            return redis.call('LMOVE', KEYS[3], KEYS[4], 'LEFT', 'RIGHT') and 1 or 0
            """;

    private final AtomicBoolean isBusy = new AtomicBoolean(true);
    private final AtomicInteger transferred = new AtomicInteger();
    private String endpoints = "";

    static IntStream nodes() {
        return Soak.IS_ON ? IntStream.of(1, 3, 5) : IntStream.of(3);
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void eachRestoredSumIsExactAndEachJobIsInOneList(int nodes, @TempDir Path folder) throws IOException {
        try (RunningCluster cluster =
                        new RunningCluster(nodes, node -> node.withRedis().start(), "--partitions", "8");
                RespClient client = cluster.node(nodes).connectRedis()) {
            endpoints = cluster.nodes().reversed().stream()
                    .map(RunningNode::endpoint)
                    .collect(Collectors.joining(","));
            for (int number = 0; number < JOBS; number++) {
                client.call("RPUSH", "live:waiting", number);
            }
            CompletableFuture<Integer> transfers = CompletableFuture.supplyAsync(
                    () -> transfer(cluster.node(nodes)), task -> new Thread(task).start());

            ByteString stream = run(0, ByteString.EMPTY, "backup create -").bytes();
            // With five nodes, the kill of one of its two homes could tear a transfer in the cluster itself.
            if (nodes == 3) {
                backUpThroughKillOf(cluster.node(1), folder);
            } else {
                run(0, ByteString.EMPTY, "backup create " + folder);
            }
            // A slow machine needs more backups to meet as many transfers.
            do {
                run(0, ByteString.EMPTY, "backup create --incremental " + folder);
            } while (transferred.get() <= JOBS && !transfers.isDone());
            isBusy.set(false);
            assertThat(transfers.join()).isGreaterThan(JOBS);

            assertThat(Run.of("backup", "show", folder.toString()).out()).containsPattern("instant +20");
            run(5, stream.substring(0, stream.size() - 40), "restore - --prefix live: --into stream:");
            run(0, stream, "restore - --prefix live: --into stream:");
            run(0, ByteString.EMPTY, "restore --backup 1 --prefix live: --into full: " + folder);
            run(0, ByteString.EMPTY, "restore --prefix live: --into changes: " + folder);
            for (String copy : List.of("stream:", "full:", "changes:")) {
                assertWhole(client, copy);
            }
        }
    }

    private void backUpThroughKillOf(RunningNode home, Path folder) throws IOException {
        List<String> failures = new CopyOnWriteArrayList<>();
        BackupListener killer = new BackupListener() {
            private int messages;

            @Override
            public synchronized void rows(long more) {
                if (++messages == 6) {
                    home.kill();
                    home.start();
                }
            }

            @Override
            public void retrying(DotKvException failure) {
                failures.add(failure.getMessage());
            }
        };
        try (DotKv db = DotKv.connect(endpoints).withTimeout(Duration.ofSeconds(30))) {
            db.admin().backups().withListener(killer).create(folder);
        }
        assertThat(failures).anyMatch(failure -> failure.contains("lost its instant"));
        home.awaitServing();
    }

    private int transfer(RunningNode node) {
        SplittableRandom random = new SplittableRandom(Program.SEED);
        try (RespClient client = node.connectRedis()) {
            for (; isBusy.get(); transferred.incrementAndGet()) {
                boolean isBack = random.nextBoolean();
                assertThat(client.call(
                                "EVAL",
                                TRANSFER,
                                4,
                                "live:" + random.nextInt(ACCOUNTS),
                                "live:" + random.nextInt(ACCOUNTS),
                                isBack ? "live:active" : "live:waiting",
                                isBack ? "live:waiting" : "live:active"))
                        .isIn(0L, 1L);
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(5));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return transferred.get();
    }

    private static void assertWhole(RespClient client, String prefix) {
        long sum = 0;
        for (int account = 0; account < ACCOUNTS; account++) {
            sum += Long.parseLong(client.text("INCRBY", prefix + account, 0));
        }
        assertThat(sum).as(prefix).isZero();
        assertThat(Stream.of("waiting", "active")
                        .flatMap(list -> ((List<?>) Objects.requireNonNull(client.call("LRANGE", prefix + list, 0, -1)))
                                .stream())
                        .map(job -> Integer.valueOf(job.toString())))
                .as(prefix)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, JOBS).boxed().toList());
    }

    private Run run(int exitCode, ByteString in, String line) {
        Run run = Run.withInput(in, (line + " -t 30s -e " + endpoints).split(" ", -1));
        assertThat(run.exitCode()).as("%s: %s", line, run.err()).isEqualTo(exitCode);
        return run;
    }
}
