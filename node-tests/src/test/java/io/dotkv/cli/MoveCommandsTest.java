package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.Run;
import io.dotkv.proto.cluster.v1.AwaitedMember;
import io.dotkv.proto.cluster.v1.AwaitedReason;
import io.dotkv.proto.cluster.v1.ControlMovesRequest;
import io.dotkv.proto.cluster.v1.Departure;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.LeaveForGoodRequest;
import io.dotkv.proto.cluster.v1.MovePhase;
import io.dotkv.proto.cluster.v1.MoveSettings;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import io.dotkv.proto.cluster.v1.RebalanceRequest;
import io.dotkv.proto.cluster.v1.RemoveMemberRequest;
import io.dotkv.proto.cluster.v1.SetReplicasRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MoveCommandsTest extends FakeClusterTest {
    /** Partition 0 moves from n3 to n4, and so does partition 3. */
    private static GetLayoutResponse.Builder moving(GetLayoutResponse.Builder layout) {
        for (int partition : new int[] {0, 3}) {
            layout.getPartitionsBuilder(partition)
                    .addAllPrevious(List.of("n1", "n2", "n3"))
                    .addAllNext(List.of("n1", "n2", "n4"))
                    .setPhase(MovePhase.JOINING);
        }
        return layout.addAwaited(AwaitedMember.newBuilder()
                .setNode("n4")
                .setReason(AwaitedReason.COPIES_DATA)
                .setPartitions(2)
                .setSinceMillis(12_000));
    }

    private static PlanLayoutResponse.Builder plan() {
        return PlanLayoutResponse.newBuilder()
                .addMoves(PartitionReplicas.newBuilder()
                        .setPartition(7)
                        .addAllPrevious(List.of("n1", "n2", "n3"))
                        .addAllNext(List.of("n2", "n1"))
                        .setPhase(MovePhase.STABLE))
                .setReplicas(2)
                .setWantedReplicas(3)
                .setSafe(true);
    }

    @Test
    void statusAndLayoutShowWhichPartitionsMoveAndWhatTheyWaitFor() {
        cluster.membership.layoutChange = MoveCommandsTest::moving;
        for (String command : List.of("cluster status", "cluster layout")) {
            assertThat(expect(0, command).out()).contains("""
                            2 of 256 partitions move:
                            FROM  TO  PARTITIONS  PHASE
                            n3    n4  2           joining

                            n4  [                    ]   0 %  0 B of 4.0 kB, 2 partitions joining, 0 B/s
                            n4 copies the data of 2 partitions, for 12 s so far.
                            n1 has not been able to pull from n9 for 40 s: it sends nothing.
                            """);
        }
        assertThat(run("cluster status -o json").out())
                .contains("\"moves\":[{\"from\":[\"n3\"],\"to\":[\"n4\"],\"phase\":\"JOINING\",\"partitions\":2}]")
                .contains(
                        "\"awaited\":[{\"node\":\"n4\",\"reason\":\"COPIES_DATA\",\"partitions\":2,\"sinceMillis\":12000}]");
        assertThat(run("cluster layout -o json").out()).contains("\"phase\": \"JOINING\"", "\"awaited\"");
    }

    @Test
    void anOperatorIsToldWhatToDoAboutADeadNodeThatMovesWaitFor() {
        cluster.membership.layoutChange = layout -> {
            GetLayoutResponse.Builder moving = moving(layout);
            moving.getAwaitedBuilder(0).setReason(AwaitedReason.NOT_ALIVE);
            return moving;
        };
        assertThat(run("cluster status").out())
                .contains(
                        "2 partitions cannot move on without n4, which has not been alive for 12 s. Start it, or remove "
                                + "it with \"dotkv cluster remove n4\".");
    }

    @Test
    void aPlanSaysFromWhomToWhomPartitionsWouldMoveAndWhetherThatIsSafe() {
        cluster.membership.plan = plan().build();
        assertThat(expect(0, "cluster plan --leave n3").out()).isEqualTo("""
                        FROM  TO  PARTITIONS
                        n3    -   1

                        1 partition would move.
                        Each partition then has 2 of 3 replicas.
                        Safe: no acknowledged write is lost, and requests continue.
                        """);
        assertThat(run("cluster plan -o raw --remove n3").out()).isEqualTo("7\tn1,n2,n3\tn2,n1\n");
        cluster.membership.plan = plan().clearMoves()
                .setSafe(false)
                .setReason("too few would remain")
                .build();
        assertThat(expect(6, "cluster plan --replicas 2").out())
                .startsWith("No partition would move.\n")
                .endsWith("Not safe: too few would remain.\n");
        assertThat(cluster.membership.changes)
                .containsExactly(
                        PlanLayoutRequest.newBuilder().setLeave("n3").build(),
                        PlanLayoutRequest.newBuilder().setRemove("n3").build(),
                        PlanLayoutRequest.newBuilder().setReplicas(2).build());
        expect(2, "cluster plan --leave n3 --replicas 2");
        expect(2, "cluster plan --replicas 10");
        expect(2, "cluster replicas 0");
        List.of(
                        "plan --zone a",
                        "plan --set n1",
                        "plan --replace n1",
                        "set n1",
                        "set n1 --capacity -1",
                        "remove",
                        "remove n1 --zone a")
                .forEach(wrong -> expect(2, "cluster " + wrong));
    }

    @Test
    void aPlanSaysHowMuchIsCopiedAndWhetherItFits() {
        cluster.membership.plan = plan().setMoves(
                        0,
                        PartitionReplicas.newBuilder()
                                .setPartition(7)
                                .addAllPrevious(List.of("n1", "n2"))
                                .addAllNext(List.of("n1", "n3")))
                .build();
        assertThat(expect(0, "cluster plan").out())
                .contains("n3 would copy about 300,000 keys in 2.0 kB, and has 9.0 GB free.", "This takes about 13 s");
        cluster.freeBytes = 2_100;
        assertThat(expect(6, "cluster plan").out())
                .contains("n3 would copy about 300,000 keys in 2.0 kB. Its disk has too little space: 2.1 kB free.");
        assertThat(expect(6, "cluster plan -o json").out()).contains("\"fits\":false}],\"estimatedSeconds\":13");
        assertThat(run("cluster status").out()).contains("1 partition has yet to move.", "too little space");
        assertThat(expect(6, "cluster rebalance").err()).contains("too little space", "--force");
        assertThat(cluster.membership.changes).isEmpty();
        expect(0, "cluster rebalance --force");
    }

    @Test
    void movesArePausedLimitedAndAborted() {
        assertThat(expect(0, "cluster moves").out()).isEqualTo("No partition moves.\n");
        cluster.membership.layoutChange = layout -> moving(layout)
                .setMoves(MoveSettings.newBuilder().setPaused(true).setBytesPerSecond(5_000_000));
        assertThat(expect(0, "cluster moves pause --max-mb-per-second 5").out())
                .contains("2 of 256 partitions move:", "Moves are paused.", "at most 5.0 MB per second.");
        assertThat(expect(0, "cluster moves abort -o raw").err()).contains("2 partitions stay where they were.");
        expect(0, "cluster moves resume");
        assertThat(cluster.membership.changes)
                .containsExactly(
                        ControlMovesRequest.newBuilder()
                                .setPaused(true)
                                .setBytesPerSecond(5_000_000)
                                .build(),
                        ControlMovesRequest.newBuilder().setAbort(true).build(),
                        ControlMovesRequest.newBuilder().setPaused(false).build());
        expect(2, "cluster moves abort --wait");
        expect(2, "cluster moves --max-mb-per-second -1");
    }

    @Test
    void rebalanceStartsTheMovesOfThePlan() {
        assertThat(expect(0, "cluster rebalance").err()).contains("no partition moves");
        cluster.membership.plan = plan().build();
        assertThat(expect(0, "cluster rebalance").err()).contains("1 partition moves.");
        assertThat(cluster.membership.changes).hasSize(2).containsOnly(RebalanceRequest.getDefaultInstance());
    }

    @Test
    void theNumberOfReplicasIsChanged() {
        cluster.membership.plan = plan().build();
        assertThat(expect(0, "cluster replicas 5").err())
                .contains("Each partition is to have 5 replicas. 1 partition changes soon");
        assertThat(cluster.membership.changes)
                .containsExactly(SetReplicasRequest.newBuilder().setReplicas(5).build());
    }

    @Test
    void aNodeThatLeavesFirstHandsOverItsPartitions() {
        String n1 = "--endpoint=" + cluster.node(1).endpoint();
        assertThat(expect(0, "cluster leave", n1).err())
                .contains("n1 (number 1) hands over its 256 partitions. Then it");
        assertThat(expect(0, "cluster leave --cancel", n1).err()).contains("n1 (number 1) stays in the cluster.");
        assertThat(expect(0, "cluster leave --force", n1).err()).contains("leaves the cluster permanently and stops.");
        assertThat(cluster.membership.changes)
                .containsExactly(
                        LeaveForGoodRequest.getDefaultInstance(),
                        LeaveForGoodRequest.newBuilder().setCancel(true).build(),
                        LeaveForGoodRequest.newBuilder().setForce(true).build());
        expect(2, "cluster leave --force --cancel", n1);
        expect(2, "cluster leave");
    }

    @Test
    void aLeaveThatCostsAReplicaIsWarnedOf() {
        try (FakeCluster three = new FakeCluster(3)) {
            String n1 = "--endpoint=" + three.node(1).endpoint();
            assertThat(expect(0, "cluster leave", n1).err())
                    .contains("each partition will have 2 replicas instead of 3", "--cancel");
            var _ = three.join("n4");
            assertThat(expect(0, "cluster leave", n1).err()).doesNotContain("warning");
        }
    }

    @Test
    void aLeaveIsWaitedForAlsoWhenTheNodeStopsBeforeItTellsTheEnd() throws Exception {
        CompletableFuture<Run> leave = CompletableFuture.supplyAsync(() ->
                run("cluster leave --wait -t 1m --endpoint", cluster.node(1).endpoint()));
        Until.isTrue("it watches", () -> cluster.membership.watchers() > 0);
        cluster.kill(1);
        Until.isTrue("it watches another node", () -> cluster.membership.watchers() > 1);
        assertThat(leave).isNotDone();
        cluster.membership.depart("n1", Departure.LEFT_FOR_GOOD);
        cluster.membership.believe("n1", Health.LEFT);
        assertThat(leave.get().exitCode()).isZero();
        assertThat(leave.get().err()).endsWith("n1 has left the cluster.\n");
    }

    @Test
    void thePartitionsOfARemovedNodeGetNewReplicas() {
        assertThat(expect(0, "cluster remove n3").err())
                .contains("n3 (number 3) was removed permanently. Its 256 partitions get new replicas on other nodes");
        assertThat(cluster.membership.changes)
                .containsExactly(RemoveMemberRequest.newBuilder().setNode("n3").build());
    }
}
