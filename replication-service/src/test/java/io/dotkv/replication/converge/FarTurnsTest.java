package io.dotkv.replication.converge;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FarTurnsTest {
    private static final long PATIENCE = 100;
    private static final NodeId ANN = new NodeId("ann");
    private static final NodeId BEN = new NodeId("ben");
    private static final PartitionId ONE = new PartitionId(1);
    private static final PartitionId TWO = new PartitionId(2);
    private static final Set<PartitionId> BOTH = Set.of(ONE, TWO);

    private final FarTurns turns = new FarTurns(PATIENCE);

    @Test
    void onlyTheLeaderOfAPartitionAsksForAllOfIt() {
        assertThat(turns.brief(ANN, BOTH, ONE::equals, 5_000)).containsExactly(TWO);
    }

    @Test
    void aFollowerTakesOverWhatItHasWaitedForInVainUntilItHasIt() {
        turns.answered(ANN, BOTH, Set.of(ONE), 0);
        assertThat(briefAt(PATIENCE)).isEqualTo(BOTH);
        assertThat(briefAt(PATIENCE + 1)).containsExactly(TWO);
        assertThat(briefAt(5 * PATIENCE)).containsExactly(TWO);

        turns.answered(ANN, BOTH, Set.of(), 5 * PATIENCE);
        assertThat(briefAt(9 * PATIENCE)).isEqualTo(BOTH);
    }

    @Test
    void aPeerThatHasNothingToSendDoesNotProlongTheWaitForAnother() {
        turns.answered(ANN, BOTH, BOTH, 0);
        turns.answered(BEN, BOTH, Set.of(), PATIENCE);
        turns.answered(ANN, BOTH, BOTH, PATIENCE);
        assertThat(briefAt(PATIENCE + 1)).isEmpty();
    }

    @Test
    void aPartitionThatHasArrivedProlongsTheWaitForTheOthers() {
        turns.answered(ANN, BOTH, BOTH, 0);
        turns.answered(ANN, BOTH, Set.of(TWO), PATIENCE);
        assertThat(briefAt(2 * PATIENCE)).isEqualTo(BOTH);
        assertThat(turns.waitedNanos(2 * PATIENCE)).isEqualTo(PATIENCE);
    }

    @Test
    void dataFromTheOwnRegionProlongsTheWaitButNotForEver() {
        turns.answered(ANN, BOTH, BOTH, 0);
        for (int turn = 1; turn <= FarTurns.MOST_PATIENCES; turn++) {
            turns.gained(FarTurns.PROGRESS_EVENTS, turn * PATIENCE);
            assertThat(briefAt(turn * PATIENCE)).isEqualTo(BOTH);
        }
        assertThat(briefAt((FarTurns.MOST_PATIENCES + 1) * PATIENCE)).isEmpty();
    }

    @Test
    void theWaitBeginsAnewAfterACut() {
        turns.answered(ANN, BOTH, BOTH, 0);
        turns.forget(ANN::equals);
        assertThat(briefAt(9 * PATIENCE)).isEqualTo(BOTH);
    }

    private Set<PartitionId> briefAt(long nowNanos) {
        return turns.brief(ANN, BOTH, _ -> false, nowNanos);
    }
}
