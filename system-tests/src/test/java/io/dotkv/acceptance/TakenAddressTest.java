package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.proto.cluster.v1.AddressMismatch;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.replication.v1.Consistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another process listens where a killed node did. */
@Tag("acceptance")
final class TakenAddressTest {
    @TempDir
    private Path folder;

    @Test
    void anotherDatabaseWithTheNameAndPortOfAMemberIsRefusedAndShown() {
        RunningCluster cluster = RunningCluster.shared();
        RunningNode member = cluster.node(2);
        Calls.put(member, "taken/mine", "mine", "", Consistency.ALL);
        cluster.node(1).kill();

        try (RunningNode stranger = new RunningNode("n1", cluster.node(1).port(), folder)) {
            stranger.start().awaitServing();
            Calls.put(stranger, "taken/theirs", "theirs");
            Calls.await(
                    "both members have met the stranger", () -> hasMet(member, "n1") && hasMet(cluster.node(3), "n1"));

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

    @Test
    void aNodeDoesNotUseTheStorageOfAnotherAtTheAddressOfItsOwn() {
        int port = RunningNode.freePort();
        try (RunningNode storage = new RunningNode("s1", port, folder, "--services", "storage");
                RunningNode member = new RunningNode(
                        "n1",
                        RunningNode.freePort(),
                        folder,
                        "--services",
                        "gossip,cluster,replication",
                        "--storage",
                        storage.endpoint());
                RunningNode stranger = new RunningNode("other", port, folder)) {
            storage.start();
            member.start().awaitServing();
            Calls.answered("a put", () -> Calls.put(member, "key", "mine"));
            storage.kill();
            stranger.start().awaitServing();
            Calls.put(stranger, "key", "theirs");
            Calls.await("the member has met the stranger", () -> hasMet(member, "n1"));

            assertThatThrownBy(() -> Calls.get(member, "key", Consistency.ONE)).hasMessageStartingWith("UNAVAILABLE");
            assertThatThrownBy(() -> Calls.put(member, "key", "lost")).hasMessageStartingWith("UNAVAILABLE");
            assertThat(Calls.values(Calls.get(stranger, "key", Consistency.ONE)))
                    .containsExactly("theirs");

            stranger.kill();
            storage.start();
            assertThat(Calls.values(Calls.answered("a get", () -> Calls.get(member, "key", Consistency.ONE))))
                    .containsExactly("mine");
        }
    }

    @Test
    void aNodeThatStartsBeforeItKnowsItsClusterDoesNotUseAStrangersStorageEither() throws IOException {
        Path elsewhere = Files.createDirectory(folder.resolve("stranger"));
        try (RunningNode stranger = new RunningNode("n1", RunningNode.freePort(), elsewhere);
                RunningNode member = new RunningNode(
                        "n1",
                        RunningNode.freePort(),
                        folder,
                        "--services",
                        "gossip,cluster,replication",
                        "--storage",
                        stranger.endpoint())) {
            stranger.start().awaitServing();
            Calls.put(stranger, "key", "theirs");
            member.start();
            Calls.await(
                    "the member has met the stranger", () -> Calls.answered("its view", () -> hasMet(member, "n1")));

            assertThatThrownBy(() -> Calls.get(member, "key", Consistency.ONE)).hasMessageStartingWith("UNAVAILABLE");
            assertThatThrownBy(() -> Calls.put(member, "key", "lost")).hasMessageStartingWith("UNAVAILABLE");
            assertThat(Calls.values(Calls.get(stranger, "key", Consistency.ONE)))
                    .containsExactly("theirs");
        }
    }

    private static boolean hasMet(RunningNode node, String inThePlaceOf) {
        return node.cluster().getCluster(GetClusterRequest.getDefaultInstance()).getMismatchesList().stream()
                .map(AddressMismatch::getNode)
                .anyMatch(inThePlaceOf::equals);
    }
}
