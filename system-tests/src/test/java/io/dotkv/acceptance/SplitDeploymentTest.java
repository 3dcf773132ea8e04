package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetHealthRequest;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.Consistency;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("acceptance")
final class SplitDeploymentTest {
    @TempDir
    private Path folder;

    @Test
    void theLayersOfANodeRunInThreeProcessesAndAnyOfThemMayRestart() {
        int storagePort = RunningNode.freePort();
        int memberPort = RunningNode.freePort();
        int replicationPort = RunningNode.freePort();
        try (RunningNode storage = new RunningNode("s1", storagePort, folder, "--services", "storage");
                RunningNode member = new RunningNode(
                        "n1",
                        memberPort,
                        folder,
                        "--services",
                        "gossip,cluster,replication",
                        "--storage",
                        "localhost:" + storagePort);
                RunningNode coordinator = new RunningNode(
                        "r1",
                        replicationPort,
                        folder,
                        "--services",
                        "replication",
                        "--cluster",
                        "localhost:" + memberPort)) {
            storage.start();
            member.start().awaitServing();
            coordinator.start().awaitServing();

            Calls.put(coordinator, "key", "through the third process");
            assertThat(Calls.values(Calls.get(member, "key", Consistency.QUORUM)))
                    .containsExactly("through the third process");

            Calls.await("the coordinator sees its own write, and the key in the storage of n1", () -> {
                List<NodeActivity> nodes = NodeServiceGrpc.newBlockingStub(coordinator.channel())
                        .getActivity(GetActivityRequest.getDefaultInstance())
                        .getNodesList();
                assertThat(nodes).extracting(NodeActivity::getNode).containsExactly("n1", "r1");
                return nodes.getFirst().getData().getKeysEstimate() == 1
                        && nodes.getFirst().getRequests().getReads() > 0
                        && nodes.getLast().getRequests().getWrites() > 0;
            });

            awaitVerdict(coordinator, "the only copy of the data is on this one node");
            storage.kill();
            awaitVerdict(coordinator, "n1 is down: no partition can serve QUORUM");
            storage.start();
            Calls.answered(
                    "a write after the storage's restart", () -> Calls.put(coordinator, "key", "after the restart"));
            assertThat(Calls.values(Calls.get(member, "key", Consistency.QUORUM)))
                    .containsExactly("after the restart");

            member.kill();
            member.start().awaitServing();
            assertThat(Calls.values(Calls.get(member, "key", Consistency.QUORUM)))
                    .containsExactly("after the restart");
        }
    }

    private static void awaitVerdict(RunningNode node, String words) {
        Calls.await(
                "the verdict says: " + words,
                () -> NodeServiceGrpc.newBlockingStub(node.channel())
                        .getHealth(GetHealthRequest.getDefaultInstance())
                        .getVerdict()
                        .contains(words));
    }
}
