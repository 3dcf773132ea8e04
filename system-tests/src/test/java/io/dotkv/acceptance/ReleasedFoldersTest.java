package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.ScanRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The data folder of each release opens whole, and the contexts and tokens that the release gave out still work. */
@Tag("acceptance")
final class ReleasedFoldersTest {
    @TempDir
    private Path folder = Path.of("");

    private RunningNode opened(Release release, String... options) throws IOException {
        release.unpack("data.tar.gz", folder.resolve("n1"));
        return new RunningNode("n1", RunningNode.freePort(), folder, options).startWith("--accept-copy");
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void aFolderHasAllItsDataAndTakesWrites(Release release) throws IOException {
        Transcript reads = Transcript.of(release.lines("reads.txt"));
        try (RunningNode node = opened(release)) {
            node.awaitServing();
            assertThat(reads.differences(JsonFacts.VALUES, folder, "--endpoint", node.endpoint()))
                    .isEmpty();
            assertThat(JsonFacts.VALUES.of(Calls.command(node.endpoint(), "scrub", "-o", "json")))
                    .contains("[0].damagedRows = 0", "[0].unreadable = 0");

            // The context of the release covers the two siblings that it saw, and no later value.
            String context =
                    reads.answerTo("$ get siblings -o json").get("context").getAsString();
            Calls.put(node, "siblings", "merged", context, Consistency.QUORUM);
            Calls.put(node, "siblings", "concurrent", context, Consistency.QUORUM);
            assertThat(Calls.values(Calls.get(node, "siblings", Consistency.QUORUM)))
                    .containsExactlyInAnyOrder("merged", "concurrent");
            if (!release.isFirst()) {
                assertScanAndSequenceContinue(release, node);
            }
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource(Release.SINCE_SECOND)
    void aFirstStartThatIsKilledAgainAndAgainKeepsTheDataAndTheRequestIds(Release release) throws IOException {
        Transcript reads = Transcript.of(release.lines("reads.txt"));
        Path engine = folder.resolve("n1/storage/rocksdb");
        try (RunningNode node = opened(release)) {
            // The migration makes these one after the other.
            for (String made : List.of("events", "events/0000000001.events", "journal", "journal/0")) {
                while (node.isAlive() && !Files.exists(engine.resolve(made))) {
                    Thread.onSpinWait();
                }
                node.kill();
                node.startWith("--accept-copy");
            }
            node.awaitServing();
            Calls.command(
                    node.endpoint(), "update", "counter", "counter", "add", "5000000000", "--request-id", "counted");

            assertThat(reads.differences(JsonFacts.VALUES, folder, "--endpoint", node.endpoint()))
                    .isEmpty();
        }
    }

    private static void assertScanAndSequenceContinue(Release release, RunningNode node) {
        ScanRequest second = ScanRequest.newBuilder()
                .setPrefix("plain")
                .setPageSize(1)
                .setPageToken(release.lines("page-token.txt").getFirst())
                .build();
        assertThat(node.replication().scan(second).getEntries(0).getKey()).isEqualTo("plain-2");
        assertThat(Calls.command(node.endpoint(), "next", "ids").strip()).isEqualTo("11");
    }

    @Test
    void aSingleNodeOfTheFirstReleaseGrowsToThreeReplicas() throws IOException {
        Release release = Release.all().getFirst();
        String soon = "--rebalance-after=1s";
        try (RunningNode first = opened(release, soon);
                RunningNode second = new RunningNode("n2", RunningNode.freePort(), folder, soon);
                RunningNode third = new RunningNode("n3", RunningNode.freePort(), folder, soon)) {
            second.startWith("--seeds", first.endpoint(), "--expect", "3");
            third.startWith("--seeds", first.endpoint(), "--expect", "3");
            first.awaitServing();
            Calls.await("all partitions have three replicas", () -> {
                String status = Run.of("cluster", "status", "-o", "json", "-e", first.endpoint())
                        .out();
                return status.contains("have 3 of 3 replicas") && status.contains("\"moves\":[]");
            });
            Calls.command(first.endpoint(), "cluster", "converge", "--wait");
            first.kill();
            assertThat(Calls.values(Calls.answered("a get", () -> Calls.get(second, "siblings", Consistency.QUORUM))))
                    .containsExactly("two", "one");
        }
    }
}
