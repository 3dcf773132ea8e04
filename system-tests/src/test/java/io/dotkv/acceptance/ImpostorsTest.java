package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.proto.replication.v1.Consistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process has the name, the data or the address of a member. */
@Tag("acceptance")
final class ImpostorsTest extends OnSharedCluster {
    @Test
    void aSecondNodeWithATakenNameIsRefusedAndTheFirstGoesOn() throws IOException {
        Path folder = Files.createDirectories(cluster.folder().resolve("impostor"));
        try (RunningNode impostor = cluster.further("n1", folder).start()) {
            assertThat(impostor.awaitEnd()).isNotZero();
            assertThat(impostor.logTail()).contains("the name n1 is taken");
        }
        Calls.put(cluster.node(1), "still", "here");
        assertThat(cluster.node(1).serves()).isTrue();
    }

    @Test
    void aProcessOnACopyOfARunningNodesFolderEndsWithASentenceAndHarmsNobody() throws IOException {
        Calls.put(cluster.node(1), "copied", "apples", "", Consistency.ALL);
        // A running node adds and deletes files.
        cluster.node(1).pause();
        copy(cluster.folder().resolve("n1"), cluster.folder().resolve("copy/n1"));
        cluster.node(1).resume();
        cluster.repair();

        try (RunningNode copy = cluster.further("n1", cluster.folder().resolve("copy"))) {
            assertThat(copy.start().awaitEnd()).isNotZero();

            assertThat(copy.logTail()).contains("the name n1 is taken").contains("copies of one data folder");
        }
        for (RunningNode node : cluster.nodes()) {
            assertThat(node.isAlive()).isTrue();
            String value = "pears of " + node.name();
            Calls.answered("a put", () -> Calls.put(node, "copied", value, "", Consistency.ALL));
            assertThat(Calls.values(Calls.answered("a get", () -> Calls.get(node, "copied", Consistency.QUORUM)))
                            .getFirst())
                    .isEqualTo(value);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : List.copyOf(files.toList())) {
                Path target = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }

    @Test
    void anotherDatabaseWithTheNameAndPortOfAMemberIsRefusedAndShown(@TempDir Path folder) {
        RunningNode member = cluster.node(2);
        Calls.put(member, "taken/mine", "mine", "", Consistency.ALL);
        cluster.node(1).kill();

        try (RunningNode stranger = new RunningNode("n1", cluster.node(1).port(), folder)) {
            stranger.start().awaitServing();
            Calls.put(stranger, "taken/theirs", "theirs");
            Calls.await(
                    "both members have met the stranger",
                    () -> member.hasMetStrangerAs("n1") && cluster.node(3).hasMetStrangerAs("n1"));

            assertThatThrownBy(() -> Calls.put(member, "taken/late", "late", "", Consistency.ALL))
                    .hasMessageStartingWith("UNAVAILABLE");
            Calls.answered("a put at QUORUM", () -> Calls.put(member, "taken/late", "late"));
            assertThat(Calls.command(member.endpoint(), "cluster", "status"))
                    .containsPattern("n1 +down")
                    .contains("At " + stranger.endpoint() + ", the address of n1, answers node n1 of another cluster");
            Calls.await(
                    "the member logs it",
                    () -> member.logLines().stream()
                            .anyMatch(line -> line.contains("answers in the place of node n1")));
            assertThat(Calls.values(Calls.get(stranger, "taken/late", Consistency.ONE)))
                    .isEmpty();
            assertThat(Calls.values(Calls.get(stranger, "taken/theirs", Consistency.ONE)))
                    .containsExactly("theirs");
        }

        cluster.repair();
        assertThat(Calls.values(Calls.answered("a get", () -> Calls.get(member, "taken/mine", Consistency.ALL))))
                .containsExactly("mine");
        assertThat(Calls.values(Calls.answered("a get", () -> Calls.get(member, "taken/theirs", Consistency.ALL))))
                .isEmpty();
    }
}
