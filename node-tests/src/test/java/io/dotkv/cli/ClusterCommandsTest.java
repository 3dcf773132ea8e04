package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.Run;
import io.dotkv.proto.cluster.v1.Departure;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Phase;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.MemberVotes;
import io.dotkv.proto.storage.v1.Load;
import io.dotkv.proto.storage.v1.PeerLag;
import io.dotkv.proto.storage.v1.StorageHealth;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class ClusterCommandsTest extends FakeClusterTest {
    private final String all = "--endpoint=" + cluster.endpoints();

    @Test
    void nodesAreListedWithTheirHealth() {
        cluster.membership.believe("n2", Health.SUSPECT);
        assertThat(expect(0, "cluster nodes").out())
                .contains(
                        "n1", "alive", "n2", "suspect", "65 s", cluster.node(3).endpoint());
        assertThat(run("cluster nodes -o raw").out())
                .startsWith("n1\talive\t" + cluster.node(1).endpoint() + "\nn2\tsuspect\t");
        assertThat(run("cluster nodes -o json").out()).contains("\"health\": \"SUSPECT\"");
    }

    @Test
    void changesAreShownAsTheyComeWithWhoNoticedAndWhyAndTheNextNodeIsFollowedWhenOneFails() throws Exception {
        try (ExecutorService person = Executors.newSingleThreadExecutor()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            Future<Run> watching = person.submit(() -> watchOnto(out));
            awaitWatchers(1);
            cluster.membership.believe("n2", Health.SUSPECT);
            awaitText(out, "n2 is suspect");
            cluster.killUnnoticed(1);
            awaitWatchers(2);
            cluster.membership.believe("n2", Health.DEAD);
            awaitText(out, "n2 is dead");
            cluster.close();

            Run nodes = watching.get();
            assertThat(out.toString(StandardCharsets.UTF_8))
                    .containsSubsequence(
                            "NODE",
                            "n2 is suspect: the test says so (noticed by n1); incarnation 7",
                            "n2 is dead: the test says so (noticed by n1); incarnation 7");
            assertThat(nodes.err()).contains("Following the next one");
            assertThat(nodes.exitCode()).isEqualTo(4);
        }
    }

    private Run watchOnto(ByteArrayOutputStream out, String... more) {
        return Run.onto(
                out,
                ByteString.EMPTY,
                ObjectArrays.concat(new String[] {"cluster", "nodes", "--watch", all}, more, String.class));
    }

    private static void awaitText(ByteArrayOutputStream out, String text) {
        Until.isTrue(
                "the command shows " + text,
                () -> out.toString(StandardCharsets.UTF_8).contains(text));
    }

    private void awaitWatchers(int count) {
        Until.isTrue("the commands watch", () -> cluster.membership.watchers() >= count);
    }

    @Test
    void changesAreLinesForPrograms() throws Exception {
        String third = cluster.node(3).endpoint();
        try (ExecutorService program = Executors.newFixedThreadPool(2)) {
            ByteArrayOutputStream raw = new ByteArrayOutputStream();
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            List<Future<Run>> runs = List.of(
                    program.submit(() -> watchOnto(raw, "-o", "raw")),
                    program.submit(() -> watchOnto(json, "-o", "json")));
            awaitWatchers(2);
            cluster.membership.believe("n3", Health.LEFT);
            awaitText(raw, "stopped");
            awaitText(json, "LEFT");
            cluster.close();
            for (Future<Run> run : runs) {
                assertThat(run.get().exitCode()).isEqualTo(4);
            }

            assertThat(raw.toString(StandardCharsets.UTF_8))
                    .isEqualTo("n3\tstopped\t" + third + "\tn1\tthe test says so\n");
            assertThat(json.toString(StandardCharsets.UTF_8).lines()).hasSize(2);
            assertThat(json.toString(StandardCharsets.UTF_8).lines().findFirst().orElseThrow())
                    .contains("\"node\":\"n3\"", "\"health\":\"LEFT\"", "\"noticedBy\":\"n1\"");
        }
    }

    @Test
    void theLayoutGroupsPartitionsWithTheSameReplicas() {
        assertThat(expect(0, "cluster layout").out()).contains("n1 n2 n3", "86", "0 3 6", "n3 n1 n2");
        assertThat(run("cluster layout -o raw").out().lines()).hasSize(256).startsWith("0\tn1,n2,n3", "1\tn2,n3,n1");
    }

    @Test
    void aWholeClusterSaysSo() {
        assertThat(expect(0, "cluster status").out())
                .contains("memory, sync", "1.2 MB", "n1 is the home, which runs the Redis commands.")
                .endsWith("All 256 partitions have 3 of 3 replicas: the cluster is whole.\n");
        assertThat(expect(0, "cluster status -o json").out()).containsIgnoringWhitespaces("\"homes\":[\"n1\"]");
    }

    @Test
    void aClusterIsNotWholeBeforeEveryReplicaVotes() {
        cluster.node(3).describedAs(told -> told.setPartitionsNotVoting(104));
        assertThat(run("cluster status").out())
                .contains("up, catching up", " 152 ")
                .endsWith("n3 is catching up: 104 of its 256 partitions do not vote yet.\n")
                .doesNotContain("whole");
        cluster.node(3).describedAs(told -> told.setBoot(0).setPartitions(0));
        assertThat(run("cluster status").out())
                .contains("up, waiting for assignment")
                .endsWith("n3 waits for its assignment.\n")
                .doesNotContain("whole");
    }

    @Test
    void liveMembersAreNoQuorumForAPartitionInWhichTwoOfThemDoNotVote() {
        cluster.node(2).describedAs(told -> told.setPartitionsNotVoting(2).addAllWithoutVote(List.of(6, 7)));
        cluster.node(3).describedAs(told -> told.setPartitionsNotVoting(2).addAllWithoutVote(List.of(7, 8)));
        assertThat(expect(4, "cluster status -o raw").out())
                .startsWith("All nodes are up: 1 of 256 partitions cannot serve QUORUM");
    }

    @Test
    void aMemberThatAnswersTheCommandIsDownIfTheEndpointDoesNotReachIt() {
        cluster.membership.believe("n3", Health.DEAD);
        assertThat(expect(10, "cluster status --require whole").out())
                .contains("n3 answers this command, but n1 does not reach it.\n")
                .endsWith("n3 is down: all data is readable and writable at QUORUM; ALL fails.\n");
    }

    @Test
    void theVerdictIsThatOfTheMajorityIfTheOnlyEndpointIsCutOff() {
        cluster.membership.believe("n1", Health.DEAD);
        cluster.membership.cutOff = "n1";
        assertThat(expect(0, "cluster status").out())
                .contains("n1 answers this command, but n2 does not reach it.\n")
                .endsWith("n1 is down: all data is readable and writable at QUORUM; ALL fails.\n");
    }

    @Test
    void theCommandTakesTheVotesOfAStorageThatDoesNotAnswerItFromTheNode() {
        cluster.node(3).describedAs(_ -> {
            throw Status.UNAVAILABLE.asRuntimeException();
        });
        assertThat(expect(10, "cluster status --require whole").out()).endsWith("n3 vote is unknown.\n");
        MemberVotes.Builder third = MemberVotes.newBuilder().setNode("n3");
        cluster.health = GetHealthResponse.newBuilder().addMembers(third).build();
        assertThat(expect(0, "cluster status -o raw").out()).startsWith("n3 is down");
        cluster.health = GetHealthResponse.newBuilder()
                .addMembers(third.setUp(true).setPartitions(256))
                .build();
        assertThat(expect(0, "cluster status --require whole").out()).endsWith("the cluster is whole.\n");
        cluster.killUnnoticed(3);
        assertThat(expect(10, "cluster status --require whole -o raw").out()).startsWith("n3 is down");
    }

    @Test
    void whatMayBeLostForGoodIsSaid() {
        String sentence = "Acknowledged writes may be missing, and no other node has them.";
        cluster.node(2)
                .describedAs(told -> told.setHealth(StorageHealth.newBuilder().setPossibleLoss(sentence)));
        assertThat(run("cluster status").out()).contains(sentence + "\n");
        assertThat(run("cluster status -o json").out()).contains("\"possibleLoss\":\"" + sentence + "\"");
    }

    @Test
    void oneNodeDownLeavesQuorum() {
        cluster.kill(2);
        assertThat(expect(0, "cluster status").out())
                .endsWith("n2 is down: all data is readable and writable at QUORUM; ALL fails.\n");
    }

    @Test
    void aNodeThatWasJustKilledIsDownAlthoughTheOthersHaveNotNoticed() {
        cluster.killUnnoticed(2);
        assertThat(run("cluster status", "--endpoint=" + cluster.node(1).endpoint(), "-o", "raw")
                        .out())
                .startsWith("n2 is down");
    }

    @Test
    void twoNodesDownLeaveOnlyOne() {
        cluster.kill(2);
        cluster.kill(3);
        assertThat(expect(4, "cluster status -o raw").out())
                .isEqualTo("n2 and n3 are down: no partition can serve QUORUM; ONE still works. Start them again.\n");
    }

    @Test
    void theStatusSaysWhenOneLostDiskWouldLoseData() {
        cluster.kill(2);
        assertThat(run("cluster status").out()).doesNotContain("lost disk");
        assertThat(run("cluster status -o json").out()).contains("\"partitionsWithOneCopy\":0");
        cluster.node(3).describedAs(told -> told.setPartitionsNotVoting(256));
        assertThat(run("cluster status").out())
                .contains("One lost disk would lose data: 256 of 256 partitions have only one working copy.\n");
        assertThat(run("cluster status -o json").out()).contains("\"partitionsWithOneCopy\":256");
    }

    @Test
    void aMixedClusterIsShownAlthoughAllNodesReportTheSameVersion() {
        assertThat(run("cluster status").out()).doesNotContain("mixed", "coordinate");
        assertThat(run("cluster status -o json").out()).contains("\"mixed\":false");
        cluster.node(1).describedAs(told -> told.setFormat(3).setBoot(0));
        cluster.node(2).describedAs(told -> told.setLoad(Load.getDefaultInstance()));
        assertThat(expect(0, "cluster status --require whole").out())
                .contains("The cluster is mixed: format 1 on n3; format 2 on n2; format 3 on n1.")
                .contains("n1 cannot coordinate writes without a boot number.", "upgrade n3.\n");
        assertThat(run("cluster status -o json").out())
                .contains("\"mixed\":true", "\"format\":3,\"coordinates\":false", "\"format\":2,\"coordinates\":true");
    }

    @Test
    void aNodeWithoutABootIsShownAlsoAmongEqualNodes() {
        cluster.node(2).describedAs(told -> told.setBoot(0));
        assertThat(run("cluster status").out())
                .contains("n2 cannot coordinate writes without a boot number. A majority")
                .doesNotContain("mixed");
    }

    @Test
    void aClusterThatHasNotFormedIsNotReady() {
        cluster.membership.phase = Phase.FORMING;
        assertThat(expect(4, "cluster status").out()).contains("No cluster has formed yet");
    }

    @Test
    void statusIsJsonForPrograms() {
        assertThat(run("cluster status -o json").out())
                .startsWith("{\"serves\":true,\"verdict\":\"All 256")
                .contains("\"node\":\"n1\",\"up\":true", "\"partitionsNotVoting\":0");
    }

    @Test
    void theAgeOfTheOldestWriteThatIsNotEverywhereIsShownWithWhoLacksIt() {
        assertThat(run("cluster status").out()).doesNotContain("oldest write");
        cluster.node(1)
                .describedAs(told -> told.addPeers(lag(2, 3).setUnconfirmedMillis(900))
                        .addPeers(lag(3, 1203)
                                .setMissingPartitions(12)
                                .setUnconfirmedMillis(12_400)
                                .setBehindMillis(12_400)));
        cluster.node(2).describedAs(told -> told.addPeers(lag(3, 7)).addPeers(lag(9, 50_000)));
        assertThat(run("cluster status").out())
                .contains("LACKS", "1,203 events, 12 s", "nothing")
                .contains("The oldest write that is not on all of its replicas is 12 s old: n3 lacks it.\n");
        assertThat(run("cluster status -o json").out())
                .contains(
                        "\"oldestMissingMillis\":12400",
                        "{\"events\":1203,\"partitions\":12,\"oldestMillis\":12400,\"known\":true}");
    }

    @Test
    void ofANodeThatIsDownWhatItWasNotSeenToHaveIsMissing() {
        cluster.node(1).describedAs(told -> told.addPeers(lag(2, 3).setUnconfirmedMillis(4_000)));
        cluster.kill(2);
        assertThat(run("cluster status").out()).contains("3 events, 4 s", "is 4 s old: n2 lacks it.");
    }

    @Test
    void siblingsAndPutsThatWereRefusedForThemAreCounted() {
        assertThat(run("cluster status").out()).doesNotContain("siblings");
        cluster.node(2).describedAs(told -> told.setConflicts(12).setMostSiblings(3));
        cluster.node(3)
                .describedAs(told -> told.setConflicts(1).setMostSiblings(100).setSiblingsRefused(1));
        assertThat(run("cluster status").out())
                .contains("Since n2 started, keys got siblings 12 times there, at most 3 values at once.\n")
                .contains("siblings 1 time there, at most 100 values at once; 1 put was refused at the limit");
        assertThat(run("cluster status -o json").out()).contains("\"siblingsRefused\":1");
    }

    @Test
    void whatIsNotKnownOfARunningNodeIsNotTakenForNothing() {
        cluster.node(1)
                .describedAs(told ->
                        told.addPeers(lag(3, 1203).setReportedMillisAgo(41_000).setUnconfirmedMillis(41_500)));
        assertThat(run("cluster status").out())
                .contains("not known for 41 s, up to 1,203 events")
                .contains("What n3 lacks is not known: it has not pulled from another node for 41 s.");
        assertThat(run("cluster status -o json").out()).contains("\"known\":false,\"notKnownForMillis\":41000");
    }

    @Test
    void anOldReportAfterWhichNothingWasWrittenIsAsGoodAsNew() {
        cluster.node(1).describedAs(told -> told.addPeers(lag(3, 0).setReportedMillisAgo(41_000)));
        assertThat(run("cluster status").out()).doesNotContain("not known");
    }

    @Test
    void aNodeOfWhichAStorageHasNeverHeardIsNotKnown() {
        cluster.node(1).hearsNobody();
        assertThat(run("cluster status").out().lines())
                .anyMatch(line -> line.startsWith("n1") && line.contains("nothing"))
                .anyMatch(line -> line.startsWith("n2") && line.contains("not known"));
    }

    @Test
    void aNodeThatHasGoneForGoodIsListedAndNobodyIsToldToStartIt() {
        cluster.killUnnoticed(3);
        cluster.membership.depart("n3", Departure.REMOVED);
        assertThat(expect(0, "cluster status").out())
                .contains("removed for good", "256 to move")
                .contains("n3 is no longer a member and must not be restarted: 256 replicas move to other nodes.")
                .doesNotContain("down", "Start", "whole");
        expect(10, "cluster status --require whole");
        assertThat(run("cluster status -o json").out())
                .contains("\"departed\":[{\"node\":\"n3\",\"number\":3,\"how\":\"REMOVED\",\"partitions\":256}]");
        cluster.membership.depart("n3", Departure.LEFT_FOR_GOOD);
        assertThat(run("cluster nodes").out()).contains("left for good", "must not be restarted");
    }

    @Test
    void aMonitorIsToldByTheExitCodeHowFarFromWholeTheClusterIs() {
        expect(0, "cluster status --require whole");
        cluster.kill(2);
        expect(0, "cluster status --require quorum");
        expect(10, "cluster status --require whole");
        cluster.kill(3);
        expect(4, "cluster status --require whole");
    }

    @Test
    void aNodeThatHoldsNoPartitionsIsUpAndKeepsNothingFromBeingWhole() {
        try (FakeCluster.Node n4 = cluster.join("n4")) {
            Run status = Run.of("cluster", "status", all + "," + n4.endpoint(), "--require", "whole");
            assertThat(status.out())
                    .contains("up, holds no partitions", "whole")
                    .doesNotContain("not working yet");
            assertThat(status.exitCode()).isZero();
        }
    }

    @Test
    void versionsAndSettingsThatDifferAreSaid() {
        assertThat(run("cluster status").out()).doesNotContain("differs");
        cluster.node(1).describedAs(told -> told.setVersion("0.1").putSettings("max-value-bytes", "1048576"));
        cluster.node(2).describedAs(told -> told.setVersion("0.1").putSettings("max-value-bytes", "1048576"));
        cluster.node(3).describedAs(told -> told.setVersion("0.2").putSettings("max-value-bytes", "16777216"));
        assertThat(run("cluster status").out())
                .contains("VERSION", "0.2")
                .contains("The version differs: 0.1 on n1, n2; 0.2 on n3.")
                .contains("The setting --max-value-bytes differs: 1048576 on n1, n2; 16777216 on n3.");
    }

    private static PeerLag.Builder lag(int node, long events) {
        return PeerLag.newBuilder().setNodeNumber(node).setMissingEvents(events).setMissingPartitions(1);
    }

    @Test
    void twoClustersAreToldApart() {
        try (FakeCluster other = new FakeCluster(1)) {
            other.membership.clusterId = "ffeeddccbbaa99887766554433221100";
            assertThat(expect(
                                    6,
                                    "cluster status",
                                    "--endpoint=" + cluster.node(1).endpoint() + "," + other.endpoints())
                            .err())
                    .contains("2 different clusters");
        }
    }

    @Test
    void nobodyAnsweringIsUnavailable() {
        String endpoints = cluster.endpoints();
        cluster.close();
        expect(4, "cluster status --endpoint", endpoints);
        expect(4, "cluster nodes --endpoint", endpoints);
    }
}
