package io.dotkv.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.RegionReport;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The clock of Bob is 1,000 s ahead of that of Ann. */
class HeartbeatsTest {

    private static final long SECOND = 1_000_000_000L;
    private static final NodeId ANN = new NodeId("ann");
    private static final NodeId BOB = new NodeId("bob");
    private static final RegionReport REPORT = new RegionReport(List.of(), List.of(), List.of(), List.of());

    private final Heartbeats ann = new Heartbeats(1);
    private final Heartbeats bob = new Heartbeats(2);

    @Test
    void aHeartbeatThatHasLainInASocketIsAsOldAsItIs() {
        bob.received(ANN, ann.beatFor(BOB, REPORT, 0), 1000 * SECOND);

        ann.received(BOB, bob.beatFor(ANN, REPORT, 1001 * SECOND), 60 * SECOND);

        assertThat(heardOfBob(ann).arrivedNanos()).isEqualTo(60 * SECOND);
        assertThat(heardOfBob(ann).sentNanos()).hasValue(SECOND);
        assertThat(ann.isInTouch(BOB, 60 * SECOND)).isFalse();
    }

    @Test
    void anEchoOfAnEarlierProcessTellsNoAge() {
        bob.received(ANN, ann.beatFor(BOB, REPORT, 0), 1000 * SECOND);
        Heartbeats restarted = new Heartbeats(3);

        restarted.received(BOB, bob.beatFor(ANN, REPORT, 1001 * SECOND), SECOND);

        assertThat(heardOfBob(restarted).sentNanos()).isEmpty();
    }

    @Test
    void anOvertakenHeartbeatIsIgnored() {
        bob.received(ANN, ann.beatFor(BOB, REPORT, 0), 1000 * SECOND);
        LinkMessage.Beat first = bob.beatFor(ANN, REPORT, 1001 * SECOND);

        ann.received(BOB, bob.beatFor(ANN, REPORT, 1002 * SECOND), 2 * SECOND);
        ann.received(BOB, first, 3 * SECOND);

        assertThat(heardOfBob(ann).sentNanos()).hasValue(2 * SECOND);
    }

    @Test
    void aMemberThatDoesNotHearThisNodeIsNotInTouch() {
        bob.received(ANN, ann.beatFor(BOB, REPORT, 0), 1000 * SECOND);

        ann.received(BOB, bob.beatFor(ANN, REPORT, 1001 * SECOND), SECOND);
        assertThat(ann.isInTouch(BOB, SECOND)).isTrue();

        ann.received(BOB, bob.beatFor(ANN, REPORT, 1005 * SECOND), 5 * SECOND);
        assertThat(ann.isInTouch(BOB, 5 * SECOND)).isFalse();
    }

    private static Heartbeats.Heard heardOfBob(Heartbeats at) {
        return Objects.requireNonNull(at.all().get(BOB));
    }
}
