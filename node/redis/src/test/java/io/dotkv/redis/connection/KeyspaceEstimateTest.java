package io.dotkv.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.DatabaseSize;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins after a sample that has found one key. */
class KeyspaceEstimateTest {
    private static final long SECOND = 1_000_000_000;
    private static final long TWENTY_MINUTES = 1_200 * SECOND;

    private final SimulatedTime time = new SimulatedTime(1);
    private final Scheduler timer = time.process();
    private final List<CompletableFuture<List<DatabaseSize>>> samples = new ArrayList<>();
    private final KeyspaceEstimate estimate = new KeyspaceEstimate(this::beginSample, time::monotonicNanos);

    private CompletionStage<List<DatabaseSize>> beginSample() {
        samples.add(new CompletableFuture<>());
        return samples.getLast();
    }

    private static List<DatabaseSize> keys(long count) {
        return List.of(new DatabaseSize(0, count, 0, 0));
    }

    @BeforeEach
    void sampleOneKey() {
        var _ = estimate.get(timer);
        samples.getLast().complete(keys(1));
    }

    @Test
    void aSampleIsReusedForASecond() {
        assertThat(estimate.get(timer)).isCompletedWithValue(keys(1));
        assertThat(samples).hasSize(1);
    }

    @Test
    void aRecentSampleStandsInForALateOne() {
        time.runFor(60 * SECOND);
        var answer = estimate.get(timer);
        time.runFor(SECOND);

        assertThat(answer).isCompletedWithValue(keys(1));
        assertThat(estimate.get(timer)).isCompletedWithValue(keys(1));
        assertThat(samples).hasSize(2);
    }

    @Test
    void afterALongRestTheAnswerWaitsForANewSample() {
        time.runFor(TWENTY_MINUTES);
        var answer = estimate.get(timer);
        time.runFor(SECOND);
        samples.getLast().complete(keys(2));

        assertThat(answer).isCompletedWithValue(keys(2));
    }

    @Test
    void anOldSampleDoesNotStandInForOneThatFails() {
        time.runFor(TWENTY_MINUTES);
        var answer = estimate.get(timer);
        samples.getLast().completeExceptionally(new IllegalStateException("the readers are overloaded"));

        assertThat(answer).isCompletedWithValue(List.of());
    }

    @Test
    void anOldSampleDoesNotStandInForOneThatHangs() {
        time.runFor(60 * SECOND);
        var _ = estimate.get(timer);
        time.runFor(TWENTY_MINUTES);

        assertThat(estimate.get(timer)).isCompletedWithValue(List.of());
    }
}
