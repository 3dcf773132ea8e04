package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.simulated.SimulatedTime;
import org.junit.jupiter.api.Test;

class StallWatchTest {
    private static final long SECOND = 1_000_000_000L;

    private final SimulatedTime time = new SimulatedTime(1);
    private boolean isInTheWay = true;
    private int disconnects;
    private final StallWatch watch = new StallWatch(time, () -> isInTheWay, () -> disconnects++);

    @Test
    void aClientGetsTimeByTheSizeOfItsAnswer() {
        watch.blocked(1 << 20);
        time.runFor(8 * SECOND);
        watch.blocked(1 << 20);
        assertThat(disconnects).isZero();

        time.runFor(60 * SECOND);
        assertThat(disconnects).isOne();
    }

    @Test
    void aSlowClientStays() {
        for (int answer = 0; answer < 10; answer++) {
            watch.blocked(1 << 20);
            time.runFor(8 * SECOND);
            watch.moved();
        }
        time.runFor(60 * SECOND);
        assertThat(disconnects).isZero();
    }

    @Test
    void aClientMayHangUntilOthersWait() {
        isInTheWay = false;
        watch.blocked(0);
        time.runFor(60 * SECOND);
        assertThat(disconnects).isZero();

        isInTheWay = true;
        time.runFor(SECOND);
        assertThat(disconnects).isOne();
    }
}
