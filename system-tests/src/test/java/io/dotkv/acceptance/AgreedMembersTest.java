package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Run;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc.ClusterServiceBlockingStub;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.LeaveForGoodRequest;
import io.dotkv.proto.cluster.v1.RemoveMemberRequest;
import io.dotkv.proto.replication.v1.Consistency;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real processes that join, restart without one of three, are removed, and leave. */
@Tag("acceptance")
@Tag("soak")
final class AgreedMembersTest {
    @Test
    void nodesJoinAndGoForGoodAndTwoOfThreeAreEnoughToStart() {
        try (RunningCluster cluster = new RunningCluster("--rebalance-after", "500ms", "--partitions", "16")) {
            RunningNode n1 = cluster.node(1);
            RunningNode n2 = cluster.node(2);
            RunningNode n3 = cluster.node(3);
            Calls.put(n1, "key", "first");
            n3.kill();
            for (RunningNode restarted : List.of(n1, n2)) {
                restarted.kill();
                restarted.start().awaitServing();
            }
            // Each has a boot of its own: it gives the dot itself, also when the other is asked by nobody.
            Calls.put(n1, "key", "with two of three");
            Calls.put(n2, "other", "with two of three");

            try (RunningNode n4 = cluster.further("n4", cluster.folder());
                    RunningNode n5 = cluster.further("n5", cluster.folder())) {
                n4.start().awaitServing();
                n5.start().awaitServing();
                Calls.put(n4, "key", "through a node that joined later");
                assertThat(Calls.values(Calls.get(n5, "key", Consistency.QUORUM)))
                        .containsExactly("through a node that joined later");
                assertThat(List.of(n1.sees("n4").getNumber(), n1.sees("n5").getNumber()))
                        .containsExactlyInAnyOrder(4, 5);

                // Without n3, too few acceptors would be left.
                n3.start().awaitServing();
                Calls.await("n5 knows that n3 is back", () -> n5.sees("n3", Health.ALIVE));
                n4.kill();
                Calls.await("n4 is removed", () -> remove(n1, "n4"));
                n4.start();
                Calls.await("n4 was refused and has ended", () -> !n4.isAlive());
                assertThat(n4.logTail()).contains("was removed from the cluster");

                assertThat(stub(n5).leaveForGood(LeaveForGoodRequest.getDefaultInstance())
                                .getNode())
                        .isEqualTo("n5");
                Calls.await("n5 has handed over its partitions and has ended", () -> !n5.isAlive());
                Calls.await(
                        "both are gone for all",
                        () -> n2.sees("n4").getNumber() == 0 && n2.sees("n5").getNumber() == 0);
            }
            assertThat(Calls.values(Calls.get(n2, "key", Consistency.QUORUM)))
                    .containsExactly("through a node that joined later");
        }
    }

    @Test
    void aRecoveryReportsWhatMayBeMissingAndLeadsBackToAWholeCluster() {
        try (RunningCluster cluster = new RunningCluster("--rebalance-after", "500ms", "--partitions", "4")) {
            RunningNode n1 = cluster.node(1);
            Calls.answered("all have it", () -> Calls.put(n1, "key", "kept", "", Consistency.ALL));
            cluster.nodes().forEach(RunningNode::kill);
            Run recovery = Run.of(
                    "cluster",
                    "recover",
                    "--data",
                    cluster.folder().resolve("n1").toString(),
                    "--lost",
                    "n2,n3",
                    "--yes");
            assertThat(recovery.out()).as(recovery.err()).hasLineCount(5).containsPattern("n1 +\\{\\d\\.1:1");
            n1.start().awaitServing();
            try (RunningNode n4 = cluster.further("n4", cluster.folder()).start();
                    RunningNode n5 = cluster.further("n5", cluster.folder()).start()) {
                n5.awaitServing();
                Calls.await(
                        "three replicas answer",
                        () -> Calls.get(n4, "key", Consistency.ALL).getAnsweredByCount() == 3);
                assertThat(Calls.values(Calls.get(n5, "key", Consistency.ONE))).containsExactly("kept");
                Calls.await(
                        "the cluster is whole",
                        () -> Run.of("cluster", "status", "--require", "whole", "-e", n1.endpoint())
                                        .exitCode()
                                == 0);
            }
        }
    }

    private static ClusterServiceBlockingStub stub(RunningNode node) {
        return ClusterServiceGrpc.newBlockingStub(node.channel()).withDeadlineAfter(15, TimeUnit.SECONDS);
    }

    /** Whether it is removed; it is refused as long as it is not known to be dead. */
    private static boolean remove(RunningNode asked, String name) {
        try {
            return stub(asked)
                    .removeMember(RemoveMemberRequest.newBuilder().setNode(name).build())
                    .getNode()
                    .equals(name);
        } catch (StatusRuntimeException refused) {
            assertThat(refused.getStatus().getCode()).isIn(Status.Code.FAILED_PRECONDITION, Status.Code.UNAVAILABLE);
            return false;
        }
    }
}
