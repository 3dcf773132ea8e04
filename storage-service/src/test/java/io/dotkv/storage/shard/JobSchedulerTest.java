package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.JobKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order and the delays of jobs that always have work left. */
class JobSchedulerTest {
    private static final List<JobKind> ALL = List.of(JobKind.values());
    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    private final SimulatedTime time = new SimulatedTime(1);
    private final List<JobKind> steps = new ArrayList<>();
    private final JobScheduler scheduler = new JobScheduler(time, kind -> _ -> {
        steps.add(kind);
        return Job.Due.SOON;
    });

    @Test
    void aShardWithTimeForOneStepAtOnceServesAllJobsInTurn() {
        for (int step = 0; step < 2 * ALL.size(); step++) {
            time.runFor(SECOND_NANOS);
            scheduler.step(List.of());
        }
        assertThat(steps.subList(0, ALL.size())).isEqualTo(ALL);
        assertThat(steps.subList(ALL.size(), steps.size())).isEqualTo(ALL);
    }

    @Test
    void theDelayGrowsWhileAJobWaitsAndStaysUntilItsNextStep() {
        JobKind first = ALL.getFirst();
        assertThat(scheduler.delayNanos(first)).isZero();
        time.runFor(4 * SECOND_NANOS);
        assertThat(scheduler.delayNanos(first)).isEqualTo(3 * SECOND_NANOS);
        ALL.forEach(_ -> scheduler.step(List.of()));
        assertThat(scheduler.delayNanos(first)).isEqualTo(3 * SECOND_NANOS);
        time.runFor(scheduler.dueNanos() - time.monotonicNanos());
        scheduler.step(List.of());
        assertThat(scheduler.delayNanos(first)).isZero();
    }
}
