package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.BootReserve;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.simulation.BootFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.ScriptedRegion;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.local.StorageSettings;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts in the region us, which has no majority of the register by itself. */
@Tag("simulation")
class RegionBootsTest {
    private static final Setup SETUP = Setup.ofRegions("eu=3,us=3");

    private static <T> T call(SimulatedCluster c, ScriptedNode node, StorageCall<T> call) {
        return ((Outcome.Done<T>) c.await(node.machine().storage().call(call))).value();
    }

    /** The boot of its process; 0 if it has none. */
    private static int boot(SimulatedCluster c, ScriptedNode node) {
        return call(c, node, new Requests.Describe()).boot();
    }

    private static RegisteredMember registered(SimulatedCluster c, ScriptedNode node) {
        return c.node("eu1").agreed().member(node.id()).orElseThrow();
    }

    private static boolean takesPartInStrictKeys(SimulatedCluster c, ScriptedNode node) {
        PaxosCall read = new PaxosCall(
                c.layout().version(),
                KeySpace.KEYS.row(Bytes.utf8("k")),
                PartitionBallot.NONE,
                new PaxosCall.Prepare(),
                node.deadlineNanos());
        return c.await(node.machine().storage().call(new Requests.Paxos(read))) instanceof Outcome.Done;
    }

    private static boolean knowsItsFence(SimulatedCluster c, ScriptedNode node) {
        Row row = node.row("k");
        Delta same = new Delta(Key.of("k"), row.leaves(), row.context(), List.of());
        return call(c, node, new Requests.Apply(c.layout().version(), same, "", node.deadlineNanos()))
                        .fence()
                != Confirmation.UNKNOWN_FENCE;
    }

    private static boolean votesLocally(SimulatedCluster c, ScriptedNode node) {
        return call(c, node, new Requests.Clocks(Set.of())).stream().allMatch(PartitionClock::votesLocally);
    }

    private static long nanosToFirstWrite(SimulatedCluster c, String key) {
        ScriptedRegion us = c.region("us");
        us.losePower();
        long beganNanos = c.nowNanos();
        us.start();
        c.awaitReady();
        while (!us.nodes().stream().allMatch(node -> votesLocally(c, node))) {
            assertThat(c.nowNanos() - beganNanos)
                    .as("the time until the region votes")
                    .isLessThan(20 * SECOND);
            c.pass(SECOND / 10);
        }
        assertThat(c.node("us1")
                        .locally()
                        .put(key, "v")
                        .dot()
                        .orElseThrow()
                        .actor()
                        .boot())
                .isGreaterThan(1);
        return c.nowNanos() - beganNanos;
    }

    @Test
    void aRegionThatLosesPowerInACutWritesAgainAndIsRecordedAndRetiredLater() {
        try (SimulatedCluster c = SimulatedCluster.of(SETUP)) {
            ScriptedNode us1 = c.node("us1");
            long withLink = nanosToFirstWrite(c, "k");
            assertThat(registered(c, us1).boot())
                    .as("the next number, and none above the reserve")
                    .isEqualTo(2);

            c.region("us").cutOff();
            assertThat(nanosToFirstWrite(c, "at once")).isLessThan(withLink + 3 * SECOND);
            c.pass(20 * SECOND);
            assertThat(nanosToFirstWrite(c, "later")).isLessThan(withLink + 3 * SECOND);
            assertThat(c.region("us").nodes())
                    .allSatisfy(node -> assertThat(boot(c, node)).isEqualTo(4));
            assertThat(registered(c, us1).boot()).isEqualTo(2);
            assertThat(takesPartInStrictKeys(c, us1)).isFalse();
            assertThat(knowsItsFence(c, us1)).isFalse();

            c.heal();
            c.passUntil(() -> registered(c, us1).boot() == 4);
            c.pass(5 * SECOND);
            assertThat(takesPartInStrictKeys(c, us1)).isTrue();
            // Its peers have caught up from it with unrecorded boots.
            c.pass(120 * SECOND);
            assertThat(knowsItsFence(c, us1)).isTrue();
            c.settle();
            assertThat(us1.agreed().retirements().floorOf(registered(c, us1).number()))
                    .isEqualTo(4);
            c.assertEverywhere("at once", "v");
        }
    }

    /** Us1 writes in a reserved boot, and returns with the disk from before. */
    private static void restoreAnOlderDiskInACut(SimulatedCluster c) {
        ScriptedNode us1 = c.node("us1");
        c.region("us").cutOff();
        SimulatedDisk.Copy older = us1.machine().disk().copy();
        us1.restart(disk -> {});
        us1.locally().put("k", "lost by us1");
        us1.restart(disk -> disk.putBack(older));
    }

    @Test
    void anOlderDiskGetsANewNumberAndItsDonorsDoubtTheirFenceForTwoMinutes() {
        try (SimulatedCluster c = SimulatedCluster.of(SETUP.withDataLoss())) {
            restoreAnOlderDiskInACut(c);
            ScriptedNode us1 = c.node("us1");
            ScriptedNode us2 = c.node("us2");
            assertThat(boot(c, us1)).isEqualTo(3);
            c.pass(10 * SECOND);
            assertThat(us1.has("k")).containsExactly("lost by us1");
            assertThat(knowsItsFence(c, us2)).isFalse();
            ScriptedNode us3 = c.node("us3");
            c.cut("us3", "us1", "us2");
            assertThat(us1.locally().put("k", "with the local vote").acknowledgedBy())
                    .doesNotContain(us3.id());
            assertThat(us1.locally().get("k")).contains("with the local vote");
            c.pass(120 * SECOND);
            assertThat(List.of(us1, us2)).allMatch(node -> knowsItsFence(c, node));
        }
    }

    @Test
    void aRegionThatSyncsPeriodicallyVotesAgainAfterALossOfPower() {
        try (SimulatedCluster c =
                SimulatedCluster.of(SETUP.with(StorageSettings.defaults(StorageSettings.Durability.PERIODIC, 2))
                        .withDataLoss())) {
            c.region("us").cutOff();
            c.region("us").losePower();
            c.region("us").start();
            c.pass(5 * SECOND);
            c.node("us1").locally().put("k", "v");
            assertThat(c.node("us2").locally().get("k")).containsExactly("v");
        }
    }

    @Test
    void plantedKeepersThatForgetTheirGrantsAreFound() {
        SimulatedCluster c = SimulatedCluster.of(SETUP.withDataLoss().with(BootFaults.keepersForgetTheirGrants()));
        assertThatThrownBy(() -> restoreAnOlderDiskInACut(c)).hasMessageContaining("ActorsAreGivenOnce");
    }

    @Test
    void aRestoredKeeperGivesNothingUntilItsReservesAreRenewed() {
        try (SimulatedCluster c = SimulatedCluster.of(SETUP.withDataLoss())) {
            restoreAnOlderDiskInACut(c);
            ScriptedNode us2 = c.node("us2");
            BootReserve old = registered(c, us2).reserve();
            us2.restart(disk -> {});
            assertThat(boot(c, us2)).isZero();

            c.heal();
            ScriptedNode us3 = c.node("us3");
            c.passUntil(() -> registered(c, us2).boot() > 1
                    && registered(c, us3).reserve().first() > old.last());
            c.settle();
            c.region("us").cutOff();
            us3.restart(disk -> {});
            assertThat(boot(c, us3)).isEqualTo(old.last() + 1);
        }
    }

    @Test
    void aKeeperWithANewDiskNeedsTheRegisterAndThenKeepsNewReserves() {
        try (SimulatedCluster c = SimulatedCluster.of(
                SETUP.withNodesIn("us", 4).withNodesIn("eu", 4).withDataLoss())) {
            ScriptedNode us1 = c.node("us1");
            ScriptedNode us2 = c.node("us2");
            c.region("us").cutOff();
            us2.kill();
            us2.machine().disk().lose();
            us2.start();
            us1.kill();
            us1.start();
            c.pass(8 * SECOND);
            assertThat(boot(c, us1)).as("two of three keepers are enough").isEqualTo(2);
            assertThat(boot(c, us2)).isZero();

            c.heal();
            c.settle();
            AcceptorId newDisk = registered(c, us2).asAcceptor();
            assertThat(registered(c, us1).reserve().keepers()).contains(newDisk);
            c.region("us").cutOff();
            c.node("us3").kill();
            us1.restart(disk -> {});
            assertThat(boot(c, us1)).isEqualTo(66);
        }
    }

    @Test
    void aNodeWhoseReserveIsUsedUpSaysSoAndWaitsForTheRegister() {
        try (SimulatedCluster c = SimulatedCluster.of(SETUP)) {
            ScriptedNode us1 = c.node("us1");
            c.region("us").cutOff();
            c.pass(20 * SECOND);
            for (int start = 0; start < BootReserve.SIZE; start++) {
                us1.restart(disk -> {});
            }
            assertThat(boot(c, us1)).isEqualTo(65);
            us1.restart(disk -> {});
            assertThat(boot(c, us1)).isZero();
            CompletableFuture<Cluster.AgreedBoot> refused = us1.machine()
                    .endpoint()
                    .services()
                    .members()
                    .boot(new Cluster.BootRequest(1, "", 65))
                    .toCompletableFuture();
            c.passUntil(refused::isDone);
            assertThatThrownBy(refused::join).hasMessageContaining("has used all 64 boots");

            c.heal();
            c.settle();
            assertThat(boot(c, us1)).isEqualTo(66);
        }
    }

    @Test
    void aLateRequestToTheRegisterDoesNotRetireTheBootInUse() {
        BootFaults.Delays delays = new BootFaults.Delays();
        SimulatedCluster c = SimulatedCluster.of(SETUP.with(delays.hooks()));
        ScriptedNode us1 = c.node("us1");
        us1.locally().put("k", "before");
        delays.holdKeepers(true);
        delays.holdRegister();
        us1.kill();
        us1.start();
        c.pass(2_500 * MILLI);
        delays.holdKeepers(false);
        c.awaitReady();
        delays.releaseOne();
        c.passUntil(() -> registered(c, us1).boot() == 66);
        delays.releaseAll();
        c.pass(30 * SECOND);

        assertThat(us1.agreed().retirements().floorOf(registered(c, us1).number()))
                .isEqualTo(2);
        assertThat(us1.locally().put("l", "after").dot().orElseThrow().actor().boot())
                .isEqualTo(2);
        assertThat(takesPartInStrictKeys(c, us1)).isTrue();
        c.close();
    }

    @Test
    void aLateRequestOfAnEarlierProcessDoesNotStopThePresentOne() {
        BootFaults.Delays delays = new BootFaults.Delays();
        SimulatedCluster c = SimulatedCluster.of(SETUP.with(delays.hooks()));
        ScriptedNode us1 = c.node("us1");
        delays.holdKeepers(true);
        delays.holdRegister();
        us1.kill();
        us1.start();
        c.pass(2_500 * MILLI);
        us1.kill();
        delays.holdKeepers(false);
        us1.start();
        c.awaitReady();

        delays.deliverOldest();
        c.passUntil(() -> registered(c, us1).boot() == 66);
        c.pass(SECOND);
        delays.releaseAll();
        c.pass(30 * SECOND);

        assertThat(us1.locally().put("k", "v").dot().orElseThrow().actor().boot())
                .isEqualTo(2);
        assertThat(takesPartInStrictKeys(c, us1)).isTrue();
        c.close();
    }
}
