package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.Consistency;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code docs/operate/engines.md} says, with real processes. */
@Tag("acceptance")
@Tag("soak")
final class EnginesInUseTest {
    private static final String LARGE = "v".repeat(1_000_000);
    private static final int KEYS = 200;

    @Test
    void aNodeInMemoryRefusesWhenItIsFullKeepsItsDataOverAStopAndLosesItInAKill(@TempDir Path folder) {
        try (RunningNode node =
                new RunningNode("n1", RunningNode.freePort(), folder, "--engine=memory", "--memory-mib=512")) {
            node.start().awaitServing();
            Calls.answered("a put", () -> Calls.put(node, "kept", "apples"));
            assertThatThrownBy(() -> {
                        for (int number = 0; number < KEYS; number++) {
                            Calls.put(node, "large " + number, LARGE);
                        }
                    })
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refused ->
                                    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED))
                    .hasMessageContainingAll("the storage is full", "--memory-mib");
            assertThat(Calls.command(node.endpoint(), "cluster", "status"))
                    .contains("% full", "refuses writes that add data");

            assertThat(node.stop()).isZero();
            node.start().awaitServing();
            assertThat(values(node, "kept")).containsExactly("apples");
            assertThat(values(node, "large 60")).containsExactly(LARGE);
            assertThat(node.logLines()).noneMatch(line -> line.contains("may be missing"));

            for (int number = 0; number < 20; number++) {
                Calls.command(node.endpoint(), "delete", "large " + number);
            }
            Calls.answered("a put after deletes", () -> Calls.put(node, "kept", "pears"));

            node.kill();
            node.start().awaitServing();
            assertThat(values(node, "kept")).isEmpty();
            assertThat(node.logLines()).anyMatch(line -> line.contains("the data of its last process is lost"));
        }
    }

    @Test
    void aLogWhoseIndexIsFullRefusesWritesUntilItGetsMoreMemory(@TempDir Path folder) {
        IntFunction<String> longKey = number -> number + "k".repeat(1000);
        try (RunningNode node = new RunningNode("n1", RunningNode.freePort(), folder, "--engine=log")) {
            node.startWith("--block-cache-mib=8", "--memtable-mib=8").awaitServing();
            Calls.answered("a put", () -> Calls.put(node, "kept", "apples"));
            assertThatThrownBy(() -> {
                        for (int number = 0; number < 20_000; number++) {
                            Calls.put(node, longKey.apply(number), "v");
                        }
                    })
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "the storage is full");
            assertThat(values(node, "kept")).containsExactly("apples");
            Calls.command(node.endpoint(), "delete", longKey.apply(0));

            node.kill();
            node.startWith("--block-cache-mib=64", "--memtable-mib=8").awaitServing();

            Calls.answered("a put with more memory", () -> Calls.put(node, "new", "pears"));
            assertThat(values(node, longKey.apply(0))).isEmpty();
            assertThat(values(node, longKey.apply(1))).containsExactly("v");
        }
    }

    @Test
    void aNodeChangesItsEngineByStartingOnAnEmptyFolder() throws IOException {
        try (RunningCluster cluster = new RunningCluster()) {
            for (int number = 0; number < KEYS; number++) {
                String key = "key " + number;
                Calls.answered("a put", () -> Calls.put(cluster.node(1), key, key, "", Consistency.ALL));
            }
            RunningNode changed = cluster.node(3);

            assertThat(changed.stop()).isZero();
            Files.move(
                    cluster.folder().resolve(changed.name()), cluster.folder().resolve("old"));
            Calls.answered("a put meanwhile", () -> Calls.put(cluster.node(1), "meanwhile", "pears"));
            changed.startWith("--engine", "log").awaitServing();
            Calls.await("its partitions are whole", () -> {
                Run status = Run.of("cluster", "status", "--require", "whole", "-e", cluster.endpoints());
                return status.exitCode() == 0 && status.out().contains("log, sync");
            });

            cluster.node(1).kill();
            cluster.node(2).kill();
            for (int number = 0; number < KEYS; number++) {
                assertThat(values(changed, "key " + number)).containsExactly("key " + number);
            }
            assertThat(values(changed, "meanwhile")).containsExactly("pears");
        }
    }

    private static List<String> values(RunningNode node, String key) {
        return Calls.values(Calls.answered("a get of " + key, () -> Calls.get(node, key, Consistency.ONE)));
    }
}
