package io.dotkv.storage.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CopyGateTest {
    private static final long MILLI = 1_000_000;

    private final SimulatedTime time = new SimulatedTime(1);
    private final CopyGate pace = new CopyGate(time, time);

    /** How long a message takes whose work takes ten milliseconds. */
    private long millis(int requests, boolean isMove) {
        long start = time.monotonicNanos();
        CompletableFuture<Outcome<Integer>> work = new CompletableFuture<>();
        CompletableFuture<Outcome<Integer>> taken =
                pace.absorb(() -> work, isMove).toCompletableFuture();
        time.schedule(
                () -> {
                    IntStream.range(0, requests).forEach(each -> pace.request());
                    work.complete(Outcome.done(1));
                },
                10 * MILLI);
        time.runUntil(taken::isDone, 1_000 * MILLI);
        return (time.monotonicNanos() - start) / MILLI;
    }

    private long millis(int requests) {
        return millis(requests, true);
    }

    @Test
    void aRefillKeepsAThirdOfTheTime() {
        assertThat(millis(0, false)).isEqualTo(10);
        assertThat(millis(5, false)).isEqualTo(20);
        assertThat(millis(500, false)).isEqualTo(30);
    }

    @Test
    void aCopyRestsWhileThereAreRequests() {
        assertThat(millis(0)).isEqualTo(10);
        assertThat(millis(5)).isEqualTo(20);
        assertThat(millis(500)).isEqualTo(200);
        IntStream.range(0, 500).forEach(each -> pace.request());
        assertThat(millis(0)).as("with requests during the rest").isEqualTo(200);
    }
}
