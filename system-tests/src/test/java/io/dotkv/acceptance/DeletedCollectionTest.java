package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.Run;
import io.dotkv.proto.storage.v1.ScanRequest;
import io.dotkv.proto.storage.v1.ScanResponse;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A very large set is deleted on three nodes with their default memory. No write of another key fails meanwhile, no
 * node ends, and all free its rows. {@code -Ddotkv.collection.members} sets its size.
 */
@Tag("acceptance")
@Tag("soak")
final class DeletedCollectionTest {

    /** More than the log keeps of a sweep, so the node that was away gets a full answer. */
    private static final int MEMBERS = Integer.getInteger("dotkv.collection.members", 600_000);

    private static final int AT_ONCE = 1_000;
    private static final Duration PATIENCE = Calls.PATIENCE.plusMillis(MEMBERS / 2);

    private final Map<String, Integer> ports = new TreeMap<>();
    private final List<PipelineAnswer> failedWrites = new ArrayList<>();
    private long writes;
    private long slowestNanos;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherKeysAreWrittenWhileItsRowsGo(boolean isNodeAway) {
        try (RunningCluster cluster = new RunningCluster(3, this::start)) {
            RunningNode n3 = cluster.node(3);
            fill();
            Calls.await(PATIENCE, "all have the set", () -> isWhole(cluster));
            if (isNodeAway) {
                n3.stop();
                Calls.await(
                        "a write is acknowledged without n3",
                        () -> send("SET other 0").isDone());
            }

            assertThat(send("DEL big").words()).containsExactly("1");
            if (isNodeAway) {
                writeUntil("n1 has swept", () -> !hasElements(cluster.node(1)));
                start(n3);
                n3.awaitServing();
            }
            writeUntil("all have swept", () -> cluster.nodes().stream().noneMatch(DeletedCollectionTest::hasElements));
            writeUntil("the cluster is whole", () -> isWhole(cluster));

            System.out.println(MEMBERS + " members: the slowest of " + writes + " writes took "
                    + slowestNanos / 1_000_000 + " ms");
            assertThat(failedWrites).isEmpty();
            assertThat(cluster.nodes()).allMatch(RunningNode::isAlive);
        }
    }

    private void start(RunningNode node) {
        node.startWith(
                "--catch-up-writes",
                "0",
                "--redis",
                "127.0.0.1:" + ports.computeIfAbsent(node.name(), _ -> RunningNode.freePort()));
    }

    private void fill() {
        for (int first = 0; first < MEMBERS; first += AT_ONCE) {
            String add = IntStream.range(first, Math.min(MEMBERS, first + AT_ONCE))
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(" ", "SADD big ", ""));
            Calls.await("the members are added", () -> send(add).isDone());
        }
        assertThat(send("SCARD big").words()).containsExactly(Integer.toString(MEMBERS));
    }

    /** The keys are spread over all partitions, and so over all shards. */
    private void writeUntil(String what, BooleanSupplier condition) {
        long beganNanos = System.nanoTime();
        Calls.await(PATIENCE, what, () -> {
            for (int count = 0; count < 20; count++) {
                long sentNanos = System.nanoTime();
                PipelineAnswer answer = send("SET other" + writes++ % 1_000 + " value");
                slowestNanos = Math.max(slowestNanos, System.nanoTime() - sentNanos);
                if (!answer.isDone()) {
                    failedWrites.add(answer);
                }
                Until.pause(Duration.ofMillis(100));
            }
            return condition.getAsBoolean();
        });
        System.out.println(what + " after "
                + Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds() + " s");
    }

    private PipelineAnswer send(String line) {
        return RedisCalls.send(new Pipeline(0, List.of(line), _ -> {}), ports.getOrDefault("n1", 0));
    }

    private static boolean isWhole(RunningCluster cluster) {
        return Run.of("cluster", "status", "--require", "whole", "-e", cluster.endpoints())
                        .exitCode()
                == 0;
    }

    /** The control row stays for as long as a replica is away. */
    private static boolean hasElements(RunningNode node) {
        ScanResponse response = node.storage()
                .scan(ScanRequest.newBuilder()
                        .setPrefix(ByteString.copyFrom(ElementRows.PREFIX.array()))
                        .setLimit(2)
                        .build());
        return !response.hasPage() || response.getPage().getRowsCount() > 1;
    }
}
