package io.dotkv.cluster.local;

import static io.dotkv.cluster.local.SimulatedCluster.formed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.Cluster.AgreedBoot;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.Cluster.Departed;
import io.dotkv.cluster.api.ClusterStore.Document;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.LayoutPlan;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What nodes agree on through the cluster register, on virtual time. */
class AgreementTest {
    private static ClusterState stateAt(SimulatedNode node) {
        return node.agreement().orElseThrow().state();
    }

    private static <T> T done(SimulatedCluster cluster, double seconds, CompletionStage<T> stage) {
        cluster.until("answered", seconds, () -> stage.toCompletableFuture().isDone());
        return stage.toCompletableFuture().join();
    }

    private static AgreedBoot boot(SimulatedCluster cluster, SimulatedNode node, long life) {
        return done(cluster, 8, node.cluster().boot(new BootRequest(life, "disk", 0)));
    }

    private static void untilAllKnow(SimulatedCluster cluster, double seconds) {
        cluster.run(0.5);
        cluster.until(
                "all know the same",
                seconds,
                () -> cluster.up().stream()
                                .map(SimulatedNode::agreement)
                                .distinct()
                                .count()
                        == 1);
    }

    private static Set<String> acceptors(SimulatedNode node) {
        Set<String> names = new HashSet<>();
        stateAt(node)
                .acceptors()
                .present()
                .forEach(acceptor -> names.add(acceptor.node().name()));
        return names;
    }

    @Test
    void everyProcessOfAStorageHasABootOfItsOwn() {
        SimulatedCluster cluster = formed(3, 1);
        SimulatedNode node = cluster.node(1);
        assertThat(boot(cluster, node, 11)).isEqualTo(new AgreedBoot(1, 0));
        assertThat(boot(cluster, node, 11)).as("it asks again").isEqualTo(new AgreedBoot(1, 0));
        assertThat(boot(cluster, node, 12)).isEqualTo(new AgreedBoot(2, 11));
        assertThat(done(cluster, 5, node.cluster().boot(new BootRequest(13, "disk", 40))))
                .as("its disk remembers more")
                .isEqualTo(new AgreedBoot(41, 12));
        untilAllKnow(cluster, 3);
        assertThat(stateAt(cluster.node(0)).member(node.id()).orElseThrow().boot())
                .isEqualTo(41);
    }

    @Test
    void bootsOfAllNodesAtOnceAreAgreedOnTogether() {
        Seeds.run(Soak.size(8, 20), random -> {
            SimulatedCluster cluster = formed(5, random.nextInt(Integer.MAX_VALUE));
            List<CompletionStage<AgreedBoot>> asked = cluster.nodes().stream()
                    .map(node -> node.cluster().boot(new BootRequest(7, "disk", 0)))
                    .toList();
            asked.forEach(stage -> assertThat(done(cluster, 8, stage)).isEqualTo(new AgreedBoot(1, 0)));
        });
    }

    @Test
    void ofThreeTheTwoThatAreLeftRestartAndTakeBoots() {
        Seeds.run(Soak.size(8, 20), random -> {
            SimulatedCluster cluster = formed(3, random.nextInt(Integer.MAX_VALUE));
            cluster.node(2).crash();
            for (SimulatedNode restarted : cluster.nodes().subList(0, 2)) {
                restarted.crash();
                cluster.run(random.nextInt(5));
                restarted.start();
                cluster.run(3);
            }
            assertThat(boot(cluster, cluster.node(0), 5).number()).isEqualTo(1);
            assertThat(boot(cluster, cluster.node(1), 5).number()).isEqualTo(1);
        });
    }

    @Test
    void withoutAMajorityOfTheAcceptorsAStartWaitsAndSaysSo() {
        SimulatedCluster cluster = formed(3, 4);
        cluster.node(0).crash();
        cluster.node(2).crash();
        CompletionStage<AgreedBoot> asked = cluster.node(1).cluster().boot(new BootRequest(9, "disk", 0));
        cluster.run(11);
        assertThatThrownBy(() -> asked.toCompletableFuture().join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        NotAgreedException.class,
                        failure -> assertThat(failure.mayTakeEffect()).isTrue())
                .hasMessageContaining("too few of the 3 acceptors")
                .hasMessageContaining("2 are needed");
        assertThat(cluster.node(1).isUp()).isTrue();
        cluster.node(0).start();
        cluster.run(1);
        assertThat(boot(cluster, cluster.node(1), 9)).isEqualTo(new AgreedBoot(1, 0));
    }

    @Test
    void whoIsRemovedIsRefusedForEverAndStops() {
        Seeds.run(Soak.size(3, 10), random -> {
            SimulatedCluster cluster = formed(4, random.nextInt(Integer.MAX_VALUE));
            SimulatedNode removed = cluster.node(3);
            assertThatThrownBy(() -> done(cluster, 2, cluster.node(0).cluster().remove(removed.id(), false)))
                    .hasMessageContaining("is alive at");
            removed.crash();
            cluster.until("it is dead", 20, () -> cluster.othersSee(removed, Health.DEAD));
            Departed departed = done(cluster, 5, cluster.node(1).cluster().remove(removed.id(), true));
            assertThat(departed.number()).isEqualTo(4);
            assertThat(departed.partitions()).isEqualTo(192);
            assertThat(done(cluster, 5, cluster.node(2).cluster().remove(removed.id(), true)))
                    .as("once more")
                    .isEqualTo(departed);
            untilAllKnow(cluster, 5);
            assertThat(cluster.up())
                    .allMatch(node -> node.view().member(removed.id()).isEmpty());
            for (int start = 0; start < 2; start++) {
                removed.start();
                cluster.until("it has stopped", 10, () -> !removed.isUp());
                assertThat(removed.fatal().getLast()).contains("was removed from the cluster");
            }
            cluster.run(5);
            assertThat(cluster.up())
                    .allMatch(node -> node.view().member(removed.id()).isEmpty());
            cluster.loseDisk(removed);
            removed.start();
            cluster.until("its name is refused, too", 10, () -> !removed.isUp());
            assertThat(removed.fatal().getLast()).contains("is still in the layout");
        });
    }

    @Test
    void aMemberIsRemovedUnlessAPartitionWouldLoseItsMajorityAndTheRefusalSaysSo() {
        SimulatedCluster cluster = formed(5, 6);
        for (SimulatedNode gone : cluster.nodes().subList(3, 5)) {
            gone.crash();
            cluster.until("it is dead", 20, () -> cluster.othersSee(gone, Health.DEAD));
        }
        NodeId first = cluster.node(3).id();
        assertThatThrownBy(() -> done(cluster, 5, cluster.node(1).cluster().remove(first, false)))
                .hasMessageContaining("without " + first + ", 102 partitions would have no majority")
                .hasMessageContaining("start the other nodes first")
                .hasMessageContaining("--force");
        assertThat(stateAt(cluster.node(0)).member(first))
                .as("nothing was changed")
                .isPresent();
        assertThat(done(cluster, 5, cluster.node(0).cluster().remove(first, true))
                        .partitions())
                .isEqualTo(153);
        NodeId second = cluster.node(4).id();
        assertThat(done(cluster, 5, cluster.node(0).cluster().remove(second, true))
                        .number())
                .isEqualTo(5);
    }

    /** Partitions move as the layout plan says, without any data. */
    private static void movePartitions(SimulatedCluster cluster, SimulatedNode by) {
        untilAllKnow(cluster, 5);
        ClusterState state = stateAt(by);
        SortedMap<PartitionId, List<Integer>> plan = LayoutPlan.of(state, number -> true);
        List<PartitionId> moving = List.copyOf(plan.keySet());
        long version = state.layout().version();
        for (StateChange change : List.of(
                new LayoutChange.Move(version, plan),
                new LayoutChange.Advance(version + 1, moving),
                new LayoutChange.Advance(version + 2, moving))) {
            done(cluster, 5, by.cluster().agreeOn(state.clusterId(), change));
        }
    }

    /** Does for a member what its replication layer does when the storage has handed its partitions over. */
    private static void handOver(SimulatedCluster cluster, SimulatedNode node) {
        untilAllKnow(cluster, 5);
        ClusterState state = stateAt(node);
        RegisteredMember member = state.member(node.id()).orElseThrow();
        StateChange end = new MemberChange.SetFallback(member.node(), member.instance(), member.fallback(), false);
        done(cluster, 5, node.cluster().agreeOn(state.clusterId(), end));
    }

    @Test
    void whoLeavesForGoodGoesWhenItsPartitionsHaveMovedAndStops() {
        SimulatedCluster cluster = formed(4, 3);
        SimulatedNode leaver = cluster.node(0);
        assertThat(done(cluster, 5, leaver.cluster().leaveForGood(false)).partitions())
                .isEqualTo(192);
        cluster.run(15);
        assertThat(leaver.isUp()).as("it holds partitions").isTrue();
        assertThat(acceptors(cluster.node(1))).contains("a");
        movePartitions(cluster, cluster.node(1));
        cluster.run(15);
        assertThat(leaver.isUp()).as("it has yet to hand them over").isTrue();
        handOver(cluster, leaver);
        cluster.until("it has stopped", 10, () -> !leaver.isUp());
        assertThat(leaver.fatal().getLast()).contains("left the cluster permanently");
        untilAllKnow(cluster, 5);
        assertThat(stateAt(cluster.node(1)).layout().isHolder(1)).isFalse();
        assertThat(acceptors(cluster.node(1))).containsExactlyInAnyOrder("b", "c", "d");
    }

    @Test
    void ofTwoOneLeavesAndTheOtherGoesOnAlone() {
        SimulatedCluster cluster = formed(2, 3);
        done(cluster, 5, cluster.node(0).cluster().leaveForGood(false));
        movePartitions(cluster, cluster.node(1));
        handOver(cluster, cluster.node(0));
        cluster.until("it has stopped", 20, () -> !cluster.node(0).isUp());
        assertThat(boot(cluster, cluster.node(1), 5)).isEqualTo(new AgreedBoot(1, 0));
    }

    @Test
    void whoIsForcedToLeaveGoesAtOnce() {
        SimulatedCluster cluster = formed(4, 3);
        SimulatedNode leaver = cluster.node(0);
        assertThat(done(cluster, 5, leaver.cluster().leaveForGood(true)).number())
                .isEqualTo(1);
        cluster.until("it has stopped", 3, () -> !leaver.isUp());
        untilAllKnow(cluster, 5);
        cluster.until(
                "its place among the acceptors is given up",
                10,
                () -> !acceptors(cluster.node(1)).contains("a"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatHasNotJoinedYetCannotLeaveInPlaceOfItsEarlierLife(boolean hasThatLeft) {
        SimulatedCluster cluster = formed(4, 3);
        SimulatedNode node = cluster.node(3);
        if (hasThatLeft) {
            done(cluster, 5, node.cluster().leaveForGood(true));
            cluster.until("it has stopped", 3, () -> !node.isUp());
            movePartitions(cluster, cluster.node(0));
        } else {
            node.crash();
        }
        cluster.run(8);
        cluster.loseDisk(node);
        node.start();
        cluster.until("it knows its cluster", 10, () -> node.agreement().isPresent());

        assertThatThrownBy(() -> done(cluster, 5, node.cluster().leaveForGood(true)))
                .hasMessageContaining("has not joined yet");
    }

    @Test
    void acceptorsFindOutWhatWasChosenIfTheProposerDiesBeforeItTells() {
        SimulatedCluster cluster = formed(3, 1);
        SimulatedNode proposer = cluster.node(0);
        cluster.run(15);
        cluster.network().gossipIsDown(true);
        boot(cluster, proposer, 5);
        proposer.crash();

        cluster.until(
                "the others know the boot",
                10,
                () -> cluster.up().stream()
                        .allMatch(node -> stateAt(node)
                                        .member(proposer.id())
                                        .orElseThrow()
                                        .boot()
                                == 1));
    }

    @Test
    void whoLostItsDiskKeepsItsNumberAndIsAnAcceptorAgain() {
        SimulatedCluster cluster = formed(3, 2);
        SimulatedNode victim = cluster.node(2);
        assertThat(boot(cluster, victim, 5).number()).isEqualTo(1);
        victim.crash();
        cluster.run(8);
        cluster.loseDisk(victim);
        victim.start();
        cluster.until("the new disk is an acceptor, and the old one is none", 20, () -> {
            List<AcceptorId> acceptors = stateAt(cluster.node(0)).acceptors().all();
            return victim.agreement().isPresent()
                    && acceptors.stream()
                            .anyMatch(acceptor -> acceptor.instance()
                                    .equals(victim.recordOf(victim).instance()))
                    && acceptors.size() == 3;
        });
        assertThat(boot(cluster, victim, 6)).isEqualTo(new AgreedBoot(2, 5));
        assertThat(victim.agreement().orElseThrow().numberOf(victim.id())).hasValue(3);
    }

    @Test
    void thereAreSevenAcceptorsAsSoonAsThereAreMembers() {
        SimulatedCluster cluster = SimulatedCluster.large(9, 5, settings -> settings);
        cluster.until(
                "seven acceptors",
                60,
                () -> acceptors(cluster.node(0)).size() == 7
                        && !stateAt(cluster.node(0)).acceptors().isChanging());
        untilAllKnow(cluster, 10);
        assertThat(stateAt(cluster.node(8)).members()).hasSize(9);
    }

    @Test
    void aDiskThatWasPutBackHasForgottenNothingThatMatters() {
        Seeds.run(Soak.size(8, 20), random -> {
            SimulatedCluster cluster = formed(3, random.nextInt(Integer.MAX_VALUE));
            SimulatedNode copied = cluster.node(random.nextInt(3));
            Map<Document, Bytes> copy = copied.copyOfDisk();
            assertThat(boot(cluster, copied, 5)).isEqualTo(new AgreedBoot(1, 0));
            copied.crash();
            copied.putBack(copy);
            cluster.run(random.nextInt(9));
            copied.start();
            assertThat(boot(cluster, copied, 6)).isEqualTo(new AgreedBoot(2, 5));
        });
    }

    @Test
    void aClusterWhoseAcceptorsAreLostGoesOnFromASurvivor() throws IOException {
        SimulatedCluster cluster = formed(4, 8);
        for (SimulatedNode node : cluster.nodes()) {
            boot(cluster, node, 5);
        }
        for (SimulatedNode lost : cluster.nodes().subList(0, 3)) {
            lost.crash();
        }
        SimulatedNode survivor = cluster.node(3);
        survivor.crash();
        List<NodeId> lost =
                cluster.nodes().subList(1, 3).stream().map(SimulatedNode::id).toList();
        assertThatThrownBy(() -> survivor.recovery().recover(List.of(new NodeId("z")), 1))
                .hasMessageContaining("z is no member");
        survivor.recovery().recover(lost, 99);
        survivor.start();
        AgreedBoot boot = boot(cluster, survivor, 6);
        assertThat(boot.number()).as("beyond all that was forgotten").isGreaterThan(1 << 20);
        assertThat(boot.formerLife()).isEqualTo(5);
        cluster.node(0).start();
        cluster.run(10);
        assertThat(boot(cluster, cluster.node(0), 6).number()).isGreaterThan(1 << 20);
        cluster.node(1).start();
        cluster.until(
                "a lost one that comes back is refused",
                20,
                () -> !cluster.node(1).isUp());
        assertThat(stateAt(survivor).members())
                .extracting(RegisteredMember::node)
                .containsExactly(cluster.node(0).id(), survivor.id());
    }

    @Test
    void aNodeThatTookNoPartCatchesUpWhenItIsProbed() {
        SimulatedCluster cluster = formed(5, 12);
        SimulatedNode away = cluster.node(4);
        away.crash();
        for (int life = 1; life < 5; life++) {
            boot(cluster, cluster.node(life % 4), life);
        }
        cluster.network().gossipIsDown(true);
        away.start();
        untilAllKnow(cluster, 10);
    }
}
