package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.admin.GiveUpPlan;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.MemberFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.TamperedPeer;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.local.StorageSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator gives up a region that cannot be reached. */
@Tag("simulation")
class GivenUpRegionsTest {
    private static final Setup TWO = Setup.ofRegions("eu=3,us=3");
    private static final Bytes STRICT = Bytes.utf8("s");
    private static final Key ROW = KeySpace.KEYS.row(STRICT);

    /** Holds all pulls back on request, so that a write stays at the replicas that have confirmed it. */
    private static class HeldPulls implements FaultHooks {
        boolean isHeld;

        @Override
        public Storage storage(NodeId node, Storage storage) {
            return new TamperedStorage(storage) {
                @Override
                public CompletionStage<Outcome<Integer>> pull(
                        Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                    return isHeld
                            ? CompletableFuture.completedFuture(Outcome.unknown("held"))
                            : super.pull(request, taker);
                }
            };
        }
    }

    /** A planted fault: the survivors seem to have nothing to copy, and so serve alone at once. */
    private static final class AloneAtOnce extends HeldPulls {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage storage) {
            return new TamperedStorage(storage)
                    .on(
                            Requests.Clocks.class,
                            request -> storage.call(request)
                                    .thenApply(outcome -> !isHeld
                                            ? outcome
                                            : outcome.map(clocks -> clocks.stream()
                                                    .map(clock -> new PartitionClock(
                                                            clock.partition(),
                                                            DotSet.EMPTY,
                                                            clock.replica(),
                                                            clock.voting(),
                                                            clock.promises(),
                                                            clock.unnamed(),
                                                            clock.placement()))
                                                    .toList())));
        }
    }

    private static void awaitDead(SimulatedCluster c, ScriptedNode at, String region) {
        c.passUntil(() -> c.region(region).nodes().stream()
                .noneMatch(node -> at.machine()
                        .view()
                        .orElseThrow()
                        .member(node.id())
                        .filter(Member::isLive)
                        .isPresent()));
    }

    private static long incarnationOf(ScriptedNode node) {
        return node.machine()
                .view()
                .orElseThrow()
                .member(node.id())
                .orElseThrow()
                .incarnation();
    }

    private static GiveUpPlan giveUp(SimulatedCluster c, ScriptedNode at, String region) {
        awaitDead(c, at, region);
        return c.await(at.admin().giveUp(region, true));
    }

    private static void awaitMoved(SimulatedCluster c, ScriptedNode at) {
        c.passUntil(() -> !at.agreed().regions().givenUp().isEmpty()
                && !at.agreed().layout().isMoving());
        c.pass(SECOND);
    }

    private static void awaitRetired(SimulatedCluster c, ScriptedNode at) {
        c.passUntil(() -> at.agreed().departures().stream()
                .allMatch(gone -> at.agreed()
                        .layout()
                        .which(placement -> placement.hasEventsOf(gone.number()))
                        .isEmpty()));
    }

    private static void putStrict(SimulatedCluster c, ScriptedNode at, String value) {
        c.done(at.replication()
                .strict()
                .write(ROW, Transaction.of(new Transaction.Put(STRICT, Bytes.utf8(value), 0)), at.deadlineNanos()));
    }

    private static Optional<Bytes> getStrict(SimulatedCluster c, ScriptedNode at) {
        return c.done(at.replication().strict().read(ROW, at.deadlineNanos()))
                .group()
                .entry(STRICT)
                .map(Group.Entry::value);
    }

    /** Gives up us while a write at QUORUM and a strict write are at no survivor but eu3. */
    private static void loseAllButOneCopy(SimulatedCluster c, HeldPulls pulls) {
        List<ScriptedNode> behind = List.of(c.node("eu1"), c.node("eu2"));
        c.node("us1").at(Consistency.EACH_QUORUM).put("each", "v");
        putStrict(c, c.node("eu1"), "old");
        pulls.isHeld = true;
        behind.forEach(ScriptedNode::kill);
        c.pass(SECOND);
        c.node("us1").put("k", "v");
        putStrict(c, c.node("us1"), "new");
        behind.forEach(ScriptedNode::start);
        c.awaitReady();
        c.pass(2 * SECOND);
        c.region("us").cutOff();
        assertThat(giveUp(c, c.node("eu1"), "us").partitionsAtRisk()).isZero();
        behind.forEach(node -> assertThat(node.has("k")).isEmpty());
        c.pass(5 * SECOND);
        c.cut("eu3", "eu1", "eu2");
        c.await(c.node("eu1").at(Consistency.QUORUM).beginRead("k"));
    }

    @Test
    void writesThatOnlyOneSurvivorHasAreKept() {
        HeldPulls pulls = new HeldPulls();
        try (SimulatedCluster c = SimulatedCluster.of(TWO.with(pulls))) {
            ScriptedNode eu1 = c.node("eu1");
            loseAllButOneCopy(c, pulls);
            eu1.locally().put("local", "v");
            assertThat(eu1.agreed().layout().isMoving()).isTrue();
            pulls.isHeld = false;
            c.heal();
            awaitMoved(c, eu1);
            c.node("eu3").kill();
            c.pass(SECOND);
            assertThat(eu1.get("k")).containsExactly("v");
            assertThat(eu1.get("each")).containsExactly("v");
            assertThat(getStrict(c, eu1)).contains(Bytes.utf8("new"));
            putStrict(c, eu1, "newer");
            c.node("eu3").start();
            awaitRetired(c, eu1);
        }
    }

    @Test
    void survivorsThatServeAloneAtOnceAreFound() {
        HeldPulls planted = new AloneAtOnce();
        assertThatThrownBy(() -> loseAllButOneCopy(SimulatedCluster.of(TWO.with(planted)), planted))
                .hasMessageContaining("would miss the acknowledged");
    }

    @Test
    void survivorsCompleteAGiveUpThatTheyHadBegunWhenTheLinkReturned() {
        AtomicBoolean losesAccepts = new AtomicBoolean();
        FaultHooks lossy = MemberFaults.ofTransport(_ -> true, (address, real) -> new TamperedPeer(real) {
            @Override
            public CompletionStage<AcceptorAnswer> ask(AcceptorQuestion question) {
                return losesAccepts.get() && question instanceof AcceptorQuestion.Accept && address.startsWith("us3")
                        ? CompletableFuture.failedFuture(new IllegalStateException("lost"))
                        : super.ask(question);
            }
        });
        SimulatedCluster c = SimulatedCluster.of(TWO.with(lossy));
        ScriptedNode us1 = c.node("us1");
        c.region("eu").cutOff();
        losesAccepts.set(true);
        assertThatThrownBy(() -> giveUp(c, us1, "eu")).isNotNull();
        c.heal();
        c.pass(10 * SECOND);
        assertThat(us1.agreed().regions().givenUp()).isEmpty();

        losesAccepts.set(false);

        c.passUntil(() -> us1.agreed().regions().givenUp().contains("eu"));
    }

    @Test
    void aRegionThatReturnsStopsAndKeepsItsData() {
        SimulatedCluster c = SimulatedCluster.of(TWO);
        ScriptedNode eu1 = c.node("eu1");
        ScriptedNode us1 = c.node("us1");
        assertThatThrownBy(() -> c.await(eu1.admin().giveUp("us", true)))
                .hasMessageContaining("us1 of the region us is alive");
        assertThatThrownBy(() -> c.await(eu1.admin().giveUp("eu", true)))
                .hasMessageContaining("is itself in the region eu");
        us1.put("early", "v");
        c.region("us").cutOff();
        awaitDead(c, eu1, "us");
        us1.locally().put("late", "v");
        assertThat(c.await(eu1.admin().giveUp("us", false)).nodes()).hasSize(3);
        assertThat(eu1.agreed().members()).hasSize(6);

        awaitDead(c, c.node("eu2"), "us");
        var first = eu1.admin().giveUp("us", true);
        assertThat(c.await(c.node("eu2").admin().giveUp("us", true)).isGivenUp())
                .isTrue();
        assertThat(c.await(first).isWithoutMajority()).isTrue();
        awaitMoved(c, eu1);
        awaitRetired(c, eu1);
        c.region("us").nodes().forEach(node -> node.machine().withhold());
        long incarnation = incarnationOf(eu1);
        c.heal();
        c.passUntil(() ->
                c.region("us").nodes().stream().noneMatch(node -> node.machine().isUp()));
        assertThat(incarnationOf(eu1))
                .as("eu1 ignores that they took it for dead")
                .isEqualTo(incarnation);
        assertThat(eu1.has("late")).isEmpty();

        c.region("us").cutOff();
        us1.start();
        c.pass(30 * SECOND);
        assertThat(us1.has("late")).containsExactly("v");
    }

    /** Each proposal would cost the survivors a ballot, which outbids the ballots of their own changes. */
    @Test
    void nodesOfAGivenUpRegionProposeNothingWhileTheyAreAboutToStop() {
        AtomicInteger proposals = new AtomicInteger();
        FaultHooks counted = MemberFaults.ofTransport(_ -> true, (address, real) -> new TamperedPeer(real) {
            @Override
            public CompletionStage<Decided> propose(Proposal proposal) {
                proposals.addAndGet(address.startsWith("eu") ? 1 : 0);
                return super.propose(proposal);
            }
        });
        SimulatedCluster c = SimulatedCluster.of(TWO.with(counted));
        ScriptedNode eu1 = c.node("eu1");
        c.region("us").kill();
        giveUp(c, eu1, "us");
        awaitMoved(c, eu1);
        awaitRetired(c, eu1);
        c.region("us").nodes().forEach(node -> node.machine().withhold());

        c.region("us").start();
        c.pass(SECOND);
        proposals.set(0);
        c.passUntil(() ->
                c.region("us").nodes().stream().noneMatch(node -> node.machine().isUp()));

        assertThat(proposals).hasValue(0);
    }

    /** eu4 is no acceptor and misses everything. It hears from the other side before it hears from its own. */
    @Test
    void twoRegionsThatGiveEachOtherUpStayTwoClusters() {
        SimulatedCluster c = SimulatedCluster.of(TWO.withNodesIn("eu", 4));
        ScriptedNode eu1 = c.node("eu1");
        ScriptedNode eu4 = c.node("eu4");
        ScriptedNode us1 = c.node("us1");
        eu1.at(Consistency.EACH_QUORUM).put("both", "v");
        eu4.kill();
        c.region("us").cutOff();
        giveUp(c, eu1, "us");
        giveUp(c, us1, "eu");
        awaitMoved(c, us1);
        awaitRetired(c, us1);
        c.heal();
        c.cut("eu4", "eu1", "eu2", "eu3");
        eu4.start();
        c.nodes().forEach(node -> node.machine().withhold());
        c.pass(2 * SECOND);
        c.heal();
        awaitMoved(c, eu1);
        eu1.put("eu", "v");
        us1.put("us", "v");
        c.pass(40 * SECOND);
        for (ScriptedNode node : c.nodes()) {
            String other = node.region().equals("eu") ? "us" : "eu";
            assertThat(node.machine().isUp()).as("%s runs", node.name()).isTrue();
            assertThat(node.agreed().regions().givenUp()).containsExactly(other);
            assertThat(node.get("both")).containsExactly("v");
            assertThat(node.get(node.region())).containsExactly("v");
            assertThat(node.rows(Bytes.utf8(other))).isEmpty();
        }
    }

    @Test
    void allSurvivingAcceptorsAreNeededAndRestartsBeforeAndAfterLoseNothing() {
        try (SimulatedCluster c = SimulatedCluster.of(TWO)) {
            ScriptedNode eu1 = c.node("eu1");
            ScriptedNode eu2 = c.node("eu2");
            eu1.put("k", "v");
            c.region("us").kill();
            c.node("eu3").kill();
            awaitDead(c, eu1, "us");
            c.pass(15 * SECOND);
            assertThatThrownBy(() -> giveUp(c, eu1, "us"))
                    .hasMessageContaining("[eu3]")
                    .hasMessageContaining("dotkv cluster recover");
            c.node("eu3").start();
            c.pass(15 * SECOND);
            c.node("eu3").locally().put("unrecorded", "v");
            var _ = eu1.admin().giveUp("us", true);
            c.passUntil(() -> eu1.agreed().members().size() == 3);
            c.region("eu").losePower();
            c.region("eu").start();
            assertThat(giveUp(c, eu2, "us").isGivenUp()).isTrue();
            awaitMoved(c, eu2);
            assertThat(eu2.get("k")).containsExactly("v");
            assertThat(eu2.get("unrecorded")).containsExactly("v");
            putStrict(c, c.node("eu3"), "v");
        }
    }

    @Test
    void fewerSurvivorsThanAQuorumMeetsGoOnAlsoIfOneLosesItsDisk() {
        HeldPulls pulls = new HeldPulls();
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.ofRegions("eu=3,us=5").with(pulls).withDataLoss())) {
            ScriptedNode eu1 = c.node("eu1");
            c.node("us1").at(Consistency.EACH_QUORUM).put("k", "v");
            pulls.isHeld = true;
            c.region("us").kill();
            assertThat(giveUp(c, eu1, "us").partitionsAtRisk()).isEqualTo(SimulatedCluster.PARTITIONS);
            c.node("eu3").kill();
            c.node("eu3").machine().disk().lose();
            c.node("eu3").start();
            pulls.isHeld = false;
            awaitMoved(c, eu1);
            assertThat(eu1.get("k")).containsExactly("v");
        }
    }

    @Test
    void withThreeRegionsStrictKeysWorkThroughout() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3,ap=1")) {
            ScriptedNode eu1 = c.node("eu1");
            putStrict(c, c.node("us1"), "v");
            c.region("us").kill();
            assertThat(giveUp(c, eu1, "us").isWithoutMajority()).isFalse();
            assertThat(getStrict(c, eu1)).contains(Bytes.utf8("v"));
            awaitMoved(c, eu1);
            assertThat(c.holdersOf("k")).containsExactlyInAnyOrder("eu1", "eu2", "eu3", "ap1");
        }
    }

    @Test
    void survivorsThatHaveAllLostPowerVoteWithWhatTheyHaveTogether() {
        Setup periodic = TWO.with(StorageSettings.defaults(StorageSettings.Durability.PERIODIC, 2))
                .withDataLoss();
        try (SimulatedCluster c = SimulatedCluster.of(periodic)) {
            ScriptedNode eu1 = c.node("eu1");
            eu1.put("k", "v");
            c.pass(5 * SECOND);
            c.region("us").kill();
            c.region("eu").losePower();
            c.region("eu").start();
            c.pass(20 * SECOND);
            eu1.locally().put("local", "v");

            giveUp(c, eu1, "us");
            awaitMoved(c, eu1);

            assertThat(eu1.get("k")).containsExactly("v");
            assertThat(eu1.get("local")).containsExactly("v");
            putStrict(c, eu1, "v");
        }
    }

    @Test
    void aSurvivingAcceptorOnARestoredDiskIsNamedAsACause() {
        try (SimulatedCluster c = SimulatedCluster.of(TWO.withDataLoss())) {
            SimulatedDisk.Copy older = c.node("eu3").machine().disk().copy();
            c.region("us").kill();
            c.node("eu3").restart(disk -> disk.putBack(older));
            c.pass(15 * SECOND);

            assertThatThrownBy(() -> giveUp(c, c.node("eu1"), "us"))
                    .hasMessageContaining("restored from a copy")
                    .hasMessageContaining("dotkv cluster recover");
        }
    }
}
