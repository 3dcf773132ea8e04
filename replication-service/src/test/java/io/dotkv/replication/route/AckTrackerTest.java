package io.dotkv.replication.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.replication.route.AckTracker.State;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AckTrackerTest {
    @Test
    void itIsImpossibleFromTheBeginningWhenMoreAreRequiredThanThereAre() {
        assertThat(new AckTracker(new Quorum(1, 2)).state()).isEqualTo(State.IMPOSSIBLE);
    }

    @Test
    void theFirstAnswerOfEachReplicaCountsAndAFinalStateStays() {
        Seeds.run(2000, random -> {
            int replicas = 1 + random.nextInt(7);
            int required = 1 + random.nextInt(replicas);
            AckTracker tracker = new AckTracker(new Quorum(Candidates.all(replicas), required));
            Set<Integer> done = new HashSet<>();
            Set<Integer> failed = new HashSet<>();
            State before = State.PENDING;
            for (int step = 0; step < 20; step++) {
                int replica = random.nextInt(replicas);
                if (random.nextInt(2) == 0) {
                    tracker.done(replica);
                    if (!failed.contains(replica)) {
                        done.add(replica);
                    }
                } else {
                    tracker.failed(replica);
                    if (!done.contains(replica)) {
                        failed.add(replica);
                    }
                }
                State expected = done.size() >= required
                        ? State.SATISFIED
                        : failed.size() > replicas - required ? State.IMPOSSIBLE : State.PENDING;
                assertThat(tracker.state()).isEqualTo(expected);
                assertThat(tracker.isDone(replica)).isEqualTo(done.contains(replica));
                assertThat(tracker.hasFailed(replica)).isEqualTo(failed.contains(replica));
                assertThat(before == State.PENDING || before == expected).isTrue();
                before = expected;
            }
        });
    }

    @Test
    void enoughOfTwoGroupsAreNeededWhileAPartitionMoves() {
        Quorum quorum = new Quorum(0b0111, 2, new Quorum(0b1011, 2));
        assertThat(quorum.isReachedBy(0b0011)).as("both are in both groups").isTrue();
        assertThat(quorum.isReachedBy(0b0101)).isFalse();
        assertThat(quorum.isReachedBy(0b1101)).isTrue();
        AckTracker tracker = new AckTracker(quorum);
        tracker.failed(0);
        assertThat(tracker.state()).isEqualTo(State.PENDING);
        tracker.failed(3);
        assertThat(tracker.state()).isEqualTo(State.IMPOSSIBLE);
    }

    @Test
    void answersOfReplicasThatDoNotCountChangeNothing() {
        AckTracker tracker = new AckTracker(new Quorum(0b011, 2));
        tracker.done(2);
        tracker.done(0);
        assertThat(tracker.state()).isEqualTo(State.PENDING);
        tracker.done(1);
        assertThat(tracker.state()).isEqualTo(State.SATISFIED);
        assertThat(new AckTracker(new Quorum(0, 1)).state()).isEqualTo(State.IMPOSSIBLE);
        assertThatIllegalArgumentException().isThrownBy(() -> tracker.done(64));
        assertThatIllegalArgumentException().isThrownBy(() -> new AckTracker(new Quorum(~0L, 1)));
    }
}
