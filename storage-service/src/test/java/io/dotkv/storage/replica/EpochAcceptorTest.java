package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeEpoch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica keeps the leases that it cannot know of. The planted fault is that nobody tells it of its placement. */
class EpochAcceptorTest {

    private static final HomeEpoch FIRST = HomeEpoch.NONE.next(1);
    private static final long LEASE = EpochRequest.LEASE_NANOS;

    private final EpochAcceptor acceptor = new EpochAcceptor();

    @ParameterizedTest
    @CsvSource({"start, false", "start, true", "move, false", "move, true"})
    void itPromisesNothingForTheTimeOfALeaseAfter(String event, boolean isPlanted) {
        if (event.equals("move")) {
            acceptor.placed(1, 0);
            assertThat(promises(HomeEpoch.NONE, FIRST, 2 * LEASE)).isTrue();
        }
        HomeEpoch before = acceptor.promised();
        if (!isPlanted) {
            acceptor.placed(2, 10 * LEASE);
        }

        assertThat(promises(before, FIRST.next(2), 11 * LEASE)).isEqualTo(isPlanted);
        assertThat(promises(before, FIRST.next(2), 12 * LEASE)).isTrue();
    }

    @Test
    void ofTwoProposalsThatExpectTheSamePromiseOneWins() {
        acceptor.placed(1, 0);

        assertThat(promises(HomeEpoch.NONE, FIRST, 2 * LEASE)).isTrue();
        assertThat(promises(HomeEpoch.NONE, FIRST.next(2), 2 * LEASE)).isFalse();
    }

    private boolean promises(HomeEpoch expected, HomeEpoch next, long nowNanos) {
        acceptor.take(
                new EpochRequest(new PartitionId(0), EpochRequest.Action.PROMISE, expected, next), false, nowNanos);
        return acceptor.promised().equals(next);
    }
}
