package io.dotkv.replication.commit;

import static io.dotkv.replication.PromisingCluster.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.kernel.Actor;
import io.dotkv.replication.PromisingCluster;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Term;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which holds count for a batch of member 1. */
class BatchFlightTest {
    private final PromisingCluster c = new PromisingCluster();
    private final long fence = c.topology().agreement().state().version();
    private final CommandBatch batch = new CommandBatch(
            new BatchId(new Actor(1, 1), 1),
            ImmutableSortedMap.of(FIRST, new Term(1, 1)),
            c.topology().placement(),
            null,
            List.of());
    private final BatchFlight flight = new BatchFlight(batch, new Electorates(c.topology()), 0);

    @Test
    void aHoldCountsOnlyUnderThePlacementUnderWhichItWasAsked() {
        flight.held(1, fence, 0);
        c.beginMove(FIRST, 1, 3, 4);
        flight.under(new Electorates(c.topology()));
        flight.held(2, fence, 0);
        flight.held(3, fence, flight.round);

        assertThat(flight.holders.stream()).containsExactly(3);
    }

    @Test
    void aReplicaWithoutAVoteMakesNoMajority() {
        flight.noteCatchingUp(2, Set.of(FIRST));

        assertThat(flight.isCommittedBy(member -> member != 3)).isFalse();
        assertThat(flight.isCommittedBy(member -> member != 2)).isTrue();
    }

    @Test
    void theSealOfABatchIsNoHoldUnderALaterPlacement() {
        c.beginMove(FIRST, 1, 3, 4);

        assertThat(new BatchFlight(batch, new Electorates(c.topology()), 0).held(1, fence, 0))
                .isFalse();
    }

    @Test
    void aHoldAfterTheCommitCountsOnlyIfItsFenceWasKnown() {
        flight.phase = BatchFlight.Phase.COMMITTED;
        flight.held(2, fence, 0);
        flight.held(3, fence + 1, 0);

        assertThat(flight.holders.stream()).containsExactly(2);
    }
}
