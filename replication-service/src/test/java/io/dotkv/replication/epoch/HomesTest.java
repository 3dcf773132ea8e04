package io.dotkv.replication.epoch;

import static io.dotkv.replication.PromisingCluster.FIRST;
import static io.dotkv.replication.PromisingCluster.MILLI;
import static io.dotkv.replication.PromisingCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.PromisingCluster;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One coordinator that has commands for both partitions. */
class HomesTest {

    private static final HomeEpoch OF_N1 = new HomeEpoch(1, 1);
    private static final HomeEpoch OF_N2 = new HomeEpoch(1, 2);

    private final PromisingCluster c = new PromisingCluster();
    private final Homes homes = new Homes(c.ports);

    /** The planted fault: the coordinator's layout has only the set that answers reads. */
    @ParameterizedTest
    @CsvSource({"JOINING, false", "JOINING, true", "LEAVING, false", "LEAVING, true"})
    void duringAMoveAnEpochBeginsOnlyWithAMajorityOfBothSets(Placement.Phase phase, boolean isPlanted) {
        boolean isLeaving = phase == Placement.Phase.LEAVING;
        if (isLeaving || !isPlanted) {
            c.beginMove(FIRST, 3, 4, 5);
        }
        if (isLeaving) {
            c.advanceMove(FIRST);
        }
        if (isLeaving && isPlanted) {
            c.advanceMove(FIRST);
        }
        List<Integer> otherSet = isLeaving ? List.of(1, 2) : List.of(4, 5);
        otherSet.forEach(member -> c.storage(member).isUp = false);

        command(3_000);
        assertThat(promised(FIRST).isNone()).isEqualTo(!isPlanted);
        assertThat(homeOf(FIRST).isEmpty()).isEqualTo(!isPlanted);

        c.storage(otherSet.getFirst()).isUp = true;
        command(1_000);
        assertThat(homeOf(FIRST)).isNotEmpty();
    }

    @Test
    void anEpochThatOnlyOneSetOfAMoveHasPromisedIsNotUsed() {
        c.beginMove(FIRST, 3, 4, 5);
        c.lease(FIRST, OF_N1, 1, 2, 3);
        c.storage(4).isUp = false;
        c.storage(5).isUp = false;

        command(3_000);
        assertThat(homeOf(FIRST)).isEmpty();

        c.storage(4).isUp = true;
        command(1_000);
        assertThat(homeOf(FIRST)).isNotEmpty();
    }

    /** Member 1 has restarted. Each poll then waits for longer than a comparison of the replicas is remembered. */
    @Test
    void aMajorityBeginsAnEpochAlthoughALiveReplicaAnswersNoPoll() {
        c.lease(FIRST, OF_N1, 2, 3);
        c.lease(SECOND, OF_N1, 2, 3);
        c.storage(2).answersPolls = false;

        command(15_000);

        assertThat(homeOf(FIRST)).isEqualTo("n1");
    }

    @Test
    void aSuccessorThatFailsOneTrialIsNotBlamedAndTakesOverAfterTheNext() {
        beginAtN2WithEventsThatN1Lacks();
        c.storage(2).pullsToRefuse = 1;

        command(1_000);
        assertThat(homeOf(FIRST)).isEqualTo("n2");
        assertThat(promised(FIRST)).isEqualTo(OF_N2);

        command(2_000);
        assertThat(homeOf(FIRST)).isEqualTo("n1");
        assertThat(c.storage(3).blamed).isEmpty();
        assertThat(homes.changes().takeovers()).isZero();
    }

    @Test
    void allCoordinatorsHearOfASuccessorThatFailsTwoTrials() {
        beginAtN2WithEventsThatN1Lacks();
        c.storage(2).pullsToRefuse = 2;

        command(3_000);

        assertThat(homeOf(FIRST)).isEqualTo("n2");
        assertThat(c.storage(3).blamed).containsExactly(1);
    }

    /** Otherwise a node whose connections are reset would make all others change their homes. */
    @Test
    void aReplicaIsAvoidedOnlyIfItsConnectionDoesNotComeBackSoon() {
        command(1_000);
        c.storage(2).isUp = false;

        command(1_000);
        assertThat(c.storage(3).blamed).isEmpty();

        command(1_000);
        assertThat(c.storage(3).blamed).containsOnly(2);
    }

    @Test
    void shortLossesOfAConnectionDoNotAddUp() {
        command(1_000);
        c.storage(2).answersPolls = false;

        for (int poll = 0; poll < 10; poll++) {
            c.storage(2).isUp = true;
            homes.refresh(FIRST);
            c.time.runFor(10 * MILLI);
            c.storage(2).isUp = false;
            c.time.runFor(400 * MILLI);
        }

        assertThat(c.storage(1).blamed).isEmpty();
    }

    @Test
    void aSilentReplicaIsAvoidedSooner() {
        command(1_000);
        c.storage(2).isSilent = true;

        command(1_100);

        assertThat(c.storage(3).blamed).containsOnly(2);
    }

    @Test
    void aTakeoverHasOnlyTheFailedHomeAvoidedAtOnce() {
        command(1_000);
        c.beginMove(FIRST, 2, 3, 4);
        c.storage(1).isUp = false;
        c.storage(4).isUp = false;

        command(900);

        assertThat(homeOf(FIRST)).isEqualTo("n2");
        assertThat(c.storage(3).blamed).containsOnly(1);
    }

    /** The pull may wait for a program, which waits for these commands. */
    @Test
    void commandsDoNotWaitForTheTrialOfASuccessor() {
        beginAtN2WithEventsThatN1Lacks();
        c.storage(2).answersPulls = false;

        command(400);

        assertThat(homeOf(SECOND)).isEqualTo("n2");
    }

    @Test
    void aHomeThatFailsDuringItsCatchUpIsReplacedAtOnce() {
        c.storage(1).lacking.add(FIRST);
        List.of(2, 3).forEach(member -> c.storage(member).answersPulls = false);
        command(300);
        assertThat(promised(FIRST)).isEqualTo(OF_N1);
        assertThat(homeOf(FIRST)).isEmpty();
        c.storage(1).isUp = false;

        command(1_000);

        assertThat(homeOf(FIRST)).isEqualTo("n2");
    }

    private void beginAtN2WithEventsThatN1Lacks() {
        c.lease(FIRST, OF_N2, 1, 2, 3);
        c.lease(SECOND, OF_N2, 1, 2, 3);
        c.storage(1).lacking.add(FIRST);
    }

    /** Programs over both partitions cannot run until then. */
    @Test
    void aHandoverThatGivesAGroupOneHomeIsSoonTriedAgain() {
        c.lease(FIRST, OF_N2, 1, 2, 3);
        c.lease(SECOND, OF_N1, 1, 2, 3);
        c.storage(2).hasPrograms = true;
        command(700);
        assertThat(promised(FIRST)).isEqualTo(OF_N2);
        c.storage(2).hasPrograms = false;

        command(2_000);

        assertThat(homeOf(FIRST)).isEqualTo("n1");
    }

    @Test
    void afterAResignationTheReplicasAreNotComparedAgain() {
        resignAtN2();
        c.storage(3).answersClocks = false;

        command(20);

        assertThat(promised(FIRST)).isEqualTo(OF_N2.next(1));
    }

    @Test
    void aHandoverDoesNotWaitForTheCatchUpOfAnotherPartition() {
        resignAtN2();
        c.storage(1).lacking.add(SECOND);
        c.storage(2).answersPulls = false;
        c.storage(3).answersPulls = false;

        command(20);

        assertThat(promised(FIRST)).isEqualTo(OF_N2.next(1));
    }

    private void resignAtN2() {
        c.lease(FIRST, OF_N2, 1, 2, 3);
        c.lease(SECOND, OF_N1, 1, 2, 3);
        c.storage(2).acceptor(FIRST).resign(OF_N2);
    }

    @Test
    void aHomeGetsOneEpochForPartitionsWithDifferentReplicas() {
        c.beginMove(FIRST, 1, 3, 4);
        c.advanceMove(FIRST);
        c.advanceMove(FIRST);
        List.of(2, 3, 4).forEach(member -> c.storage(member).standing = HomePromise.Standing.CATCHING_UP);
        HomeEpoch later = new HomeEpoch(5, 1);
        c.lease(FIRST, later, 1, 3, 4);
        c.lease(SECOND, OF_N1, 1, 2, 3);
        command(9_000);
        assertThat(homes.epochOf(SECOND)).isEqualTo(OF_N1);

        command(6_000);

        assertThat(List.of(FIRST, SECOND)).map(homes::epochOf).containsOnly(later);
        assertThat(c.storage(3).acceptor(SECOND).hasEnded(OF_N1)).isFalse();
    }

    @Test
    void aNewEpochOfAHomeLeavesItsOtherPartitionsAloneAtFirst() {
        c.beginMove(FIRST, 1, 3, 4);
        c.advanceMove(FIRST);
        c.advanceMove(FIRST);
        List.of(2, 3, 4).forEach(member -> c.storage(member).standing = HomePromise.Standing.CATCHING_UP);
        c.lease(FIRST, OF_N1, 1, 3, 4);
        c.lease(SECOND, OF_N1, 1, 2, 3);
        command(20_000);
        c.time.runFor(1_000 * MILLI);
        HomeEpoch later = new HomeEpoch(5, 1);
        c.lease(FIRST, later, 1, 3, 4);

        command(5_000);
        assertThat(List.of(FIRST, SECOND)).map(homes::epochOf).containsExactly(later, OF_N1);

        command(2_000);
        assertThat(homes.epochOf(SECOND)).isEqualTo(later);
    }

    @Test
    void aStepOfAMoveNeedsNoFurtherCatchUp() {
        command(1_000);
        List.of(1, 2, 3, 4).forEach(member -> c.storage(member).answersClocks = false);
        c.beginMove(FIRST, 1, 2, 4);

        command(100);

        assertThat(homeOf(FIRST)).isEqualTo("n1");
    }

    @Test
    void groupsShareTheirPolls() {
        c.beginMove(FIRST, 1, 3, 4);
        c.advanceMove(FIRST);
        c.advanceMove(FIRST);
        command(1_000);
        c.time.runFor(1_000 * MILLI);
        c.storage(3).polls = 0;

        command(100);

        assertThat(List.of(FIRST, SECOND)).map(this::homeOf).doesNotContain("");
        assertThat(c.storage(3).polls).isOne();
    }

    @Test
    void homesSpreadOnlyAfterTheMoves() {
        c.beginMove(FIRST, 1, 3, 4);
        c.advanceMove(FIRST);
        List<ReplicaClient> order = c.topology().ranked(SECOND, Consistency.DEFAULT);
        c.lease(
                SECOND,
                new HomeEpoch(1, c.topology().layout().numberOf(order.getLast().node())),
                1,
                2,
                3);
        command(9_000);
        assertThat(homeOf(SECOND)).isEqualTo(order.getLast().node().name());

        c.advanceMove(FIRST);
        command(9_000);

        assertThat(homeOf(SECOND)).isEqualTo(order.getFirst().node().name());
    }

    /** Asks for the homes for so long, as commands do. */
    private void command(int millis) {
        homes.viewed(c.topology());
        for (int passed = 0; passed < millis; passed += 10) {
            List.of(FIRST, SECOND).forEach(this::homeOf);
            c.time.runFor(10 * MILLI);
        }
    }

    /** Empty if commands have to wait. */
    private String homeOf(PartitionId partition) {
        ReplicaClient home = homes.usable(c.topology(), partition);
        return home == null ? "" : home.node().name();
    }

    private HomeEpoch promised(PartitionId partition) {
        return c.storage(3).acceptor(partition).promised();
    }
}
