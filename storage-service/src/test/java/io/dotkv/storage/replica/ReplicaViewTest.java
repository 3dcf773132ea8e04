package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.PartitionClock.ResumePoint;
import io.dotkv.storage.api.Vote;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica has the events 1 and 3, and is in the middle of a copy that covers the events 1 to 3. */
class ReplicaViewTest {
    private static final DotSet CLOCK = event(1).union(event(3));

    @ParameterizedTest
    @EnumSource(names = {"LOCAL", "FULL"})
    void aVoterTellsAllItsEventsDuringACopy(Vote vote) {
        assertThat(toldWith(vote)).isEqualTo(CLOCK);
    }

    @Test
    void aReplicaWithoutAVoteTellsNoEventsBeyondAGapThatTheCopyCovers() {
        assertThat(toldWith(Vote.NONE)).isEqualTo(event(1));
    }

    private static DotSet toldWith(Vote vote) {
        ResumePoint resume = new ResumePoint(Bytes.utf8("k"), CLOCK.union(event(2)));
        return new ReplicaView(CLOCK, vote, 0, Map.of(), List.of(), DotSet.EMPTY, 1, Optional.of(resume))
                .partitionClock(new PartitionId(0), "replica", 0)
                .clock();
    }

    private static DotSet event(long counter) {
        return DotSet.of(new Dot(new Actor(1, 1), counter));
    }
}
