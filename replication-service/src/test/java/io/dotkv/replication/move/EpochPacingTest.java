package io.dotkv.replication.move;

import static io.dotkv.replication.PromisingCluster.FIRST;
import static io.dotkv.replication.PromisingCluster.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.replication.PromisingCluster;
import io.dotkv.storage.api.HomeEpoch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A partition moves from members 1, 2 and 3 to members 2, 3 and 4. Its home is member 1, and all have its events. */
class EpochPacingTest {

    private static final HomeEpoch OLD = new HomeEpoch(1, 1);

    private final PromisingCluster c = new PromisingCluster();
    private final RebalanceWork work = new RebalanceWork(c.register, c.ports);

    @BeforeEach
    void beginTheMove() {
        c.lease(FIRST, OLD, 1, 2, 3);
        c.beginMove(FIRST, 2, 3, 4);
    }

    @Test
    void theNewReplicaCountsAfterItsPromiseAndTheHomeLetsGoAfterItsHandover() {
        assertThat(phaseAfter(4, OLD, 1, 2, 3)).isEqualTo(Phase.JOINING);
        assertThat(phaseAfter(4, OLD, 1, 2, 3, 4)).isEqualTo(Phase.LEAVING);
        assertThat(phaseAfter(4, OLD.next(2), 1, 2, 3, 4)).isEqualTo(Phase.STABLE);
    }

    @Test
    void aNewHomeGetsTimeForItsRecovery() {
        assertThat(phaseAfter(4, OLD, 1, 2, 3, 4)).isEqualTo(Phase.LEAVING);
        assertThat(phaseAfter(2, OLD.next(2), 1, 2, 3, 4)).isEqualTo(Phase.LEAVING);
        assertThat(phaseAfter(2, OLD.next(2), 1, 2, 3, 4)).isEqualTo(Phase.STABLE);
    }

    @Test
    void aPartitionWithoutCommandsIsNotHeldBack() {
        assertThat(phaseAfter(4, OLD)).isEqualTo(Phase.STABLE);
    }

    @Test
    void aHomeThatHasResignedStaysAlthoughNobodyRenewsItsLease() {
        assertThat(phaseAfter(4, OLD, 1, 2, 3, 4)).isEqualTo(Phase.LEAVING);
        c.storage(1).acceptor(FIRST).resign(OLD);

        assertThat(phaseAfter(4, OLD)).isEqualTo(Phase.LEAVING);
    }

    @Test
    void eachStepWaitsForFifteenSecondsAtMost() {
        assertThat(phaseAfter(14, OLD, 1, 2, 3)).isEqualTo(Phase.JOINING);
        assertThat(phaseAfter(14, OLD, 1, 2, 3)).isEqualTo(Phase.LEAVING);
        assertThat(phaseAfter(8, OLD, 1, 2, 3)).isEqualTo(Phase.STABLE);
    }

    /**
     * Stops early when the move has ended.
     *
     * @param leasing the members at which a coordinator renews its lease meanwhile
     */
    private Phase phaseAfter(int seconds, HomeEpoch epoch, int... leasing) {
        for (int tick = 0; tick < 5 * seconds && c.placementOf(FIRST).isMoving(); tick++) {
            c.lease(FIRST, epoch, leasing);
            work.viewed(c.register.now(), c.topology());
            work.tick();
            c.time.runFor(200 * MILLI);
        }
        return c.placementOf(FIRST).phase();
    }
}
