package io.dotkv.storage.replica.pull;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.VoteMark;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 1 has lost data. The nodes 2 and 3 are in its region, 4 to 6 in a second one, and 7 in a third. */
class RegionalVotesTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final String NAME = "replica/life";

    private static CatchUp lost(boolean isDiskEmpty, List<Integer> near) {
        VoteMark mark = VoteMark.read(new HeapEngine(), new EngineKeys(PARTITION), isDiskEmpty);
        return new CatchUp(
                NAME,
                mark,
                true,
                new CatchUp.Donors(4, 0, List.of(2, 3, 4, 5, 6, 7), 0, new HeldPartition.Donors(near, near.size())));
    }

    private static Vote after(CatchUp replica, String asker, Vote ofDonors, int... donors) {
        for (int donor : donors) {
            replica.ended(
                    new PullMessage.End(
                            PARTITION,
                            1,
                            0,
                            false,
                            DotSet.EMPTY,
                            ofDonors == Vote.FULL,
                            donor,
                            asker,
                            1,
                            ofDonors != Vote.NONE),
                    DotSet.EMPTY);
            replica.written();
        }
        return replica.vote();
    }

    @Test
    void donorsOfItsRegionGiveTheLocalVoteAlone() {
        CatchUp replica = lost(true, List.of(2, 3));
        assertThat(after(replica, NAME, Vote.FULL, 2)).isEqualTo(Vote.NONE);
        assertThat(after(replica, NAME, Vote.FULL, 3)).isEqualTo(Vote.LOCAL);
        assertThat(after(replica, NAME, Vote.FULL, 4)).isEqualTo(Vote.LOCAL);
        assertThat(after(replica, NAME, Vote.FULL, 5)).isEqualTo(Vote.FULL);
    }

    @Test
    void farDonorsGiveNoVoteBecauseTheyMayLackLocalWrites() {
        CatchUp replica = lost(true, List.of(2, 3));
        assertThat(after(replica, NAME, Vote.FULL, 4, 5, 6, 7, 2)).isEqualTo(Vote.NONE);
        assertThat(after(replica, NAME, Vote.FULL, 3)).isEqualTo(Vote.FULL);
    }

    @Test
    void aDonorWithTheLocalVoteDoesNotCountForTheFullOne() {
        CatchUp replica = lost(true, List.of(2, 3));
        after(replica, NAME, Vote.LOCAL, 2, 3);
        assertThat(after(replica, NAME, Vote.FULL, 4, 5, 6)).isEqualTo(Vote.LOCAL);
    }

    @Test
    void anUnrecordedBootEarnsOnlyTheLocalVote() {
        assertThat(after(lost(false, List.of(2, 3)), NAME + CatchUp.UNRECORDED, Vote.FULL, 2, 3, 4, 5, 6, 7))
                .isEqualTo(Vote.LOCAL);
    }

    @Test
    void afterAPowerLossOfTheWholeRegionItVotesWithWhatAllHaveUnlessItsDiskIsEmpty() {
        assertThat(after(lost(false, List.of(2, 3)), NAME, Vote.NONE, 2, 3)).isEqualTo(Vote.LOCAL);
        assertThat(after(lost(true, List.of(2, 3)), NAME, Vote.NONE, 2, 3)).isEqualTo(Vote.NONE);
    }

    @Test
    void theOnlyReplicaOfARegionWaitsForTheOthers() {
        CatchUp replica = lost(false, List.of());
        assertThat(after(replica, NAME, Vote.FULL, 2, 3, 4)).isEqualTo(Vote.NONE);
        assertThat(after(replica, NAME, Vote.FULL, 5)).isEqualTo(Vote.FULL);
    }
}
