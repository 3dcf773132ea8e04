package io.dotkv.replication.converge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkQueueTest {
    private static final long MILLIS = 1_000_000;

    private final LinkQueue queue = new LinkQueue();
    private long nowNanos;

    @Test
    void aLongLinkWithoutAQueueSlowsNothing() {
        roundTrip(300);
        roundTrip(320);
        assertThat(rest()).isZero();
    }

    @Test
    void aPullRestsInProportionToTheQueueAndToItsMessageUntilTheQueueIsGone() {
        roundTrip(80);
        roundTrip(150);
        assertThat(rest()).isEqualTo(100 * MILLIS);
        assertThat(queue.restNanos(LinkQueue.MESSAGE_BYTES / 4)).isEqualTo(25 * MILLIS);
        roundTrip(85);
        assertThat(rest()).isZero();
    }

    @Test
    void aProbeThatIsStuckSlowsThePullButDoesNotStopIt() {
        roundTrip(80);
        assertThat(queue.probe(nowNanos)).isTrue();
        assertThat(queue.probe(nowNanos + 9_000 * MILLIS)).isFalse();
        assertThat(rest()).isEqualTo(LinkQueue.LONGEST_REST_NANOS);
    }

    @Test
    void aLongerRouteIsNoQueueForEver() {
        roundTrip(80);
        for (int period = 0; period < 2; period++) {
            roundTrip(200);
            assertThat(rest()).isPositive();
            nowNanos += LinkQueue.PERIOD_NANOS;
            roundTrip(200);
        }
        assertThat(rest()).isZero();
    }

    private void roundTrip(long millis) {
        assertThat(queue.probe(nowNanos)).isTrue();
        nowNanos += millis * MILLIS;
        queue.probed(true, nowNanos);
    }

    private long rest() {
        return queue.restNanos(LinkQueue.MESSAGE_BYTES);
    }
}
