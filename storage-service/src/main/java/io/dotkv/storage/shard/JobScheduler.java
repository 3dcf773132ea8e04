package io.dotkv.storage.shard;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.JobKind;
import io.dotkv.storage.replica.Replica;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Decides which background job of a shard takes the next step: the one that has been due for the longest time. After
 * its step a job is due later than all that are waiting, so no job waits for more than one step of each other job.
 *
 * <p>Jobs without work left are all due at the same instant of each second, so an idle shard wakes once a second.
 *
 * <p>The shard's thread; {@link #delayNanos} from any.
 */
final class JobScheduler {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Clock clock;
    private final long startNanos;
    /** In the order of their kinds. */
    private final List<Scheduled> jobs;

    private Scheduled next;

    private static final class Scheduled {
        private final JobKind kind;
        private final Job job;
        private volatile long dueNanos;
        private volatile long lastDelayNanos;

        private Scheduled(JobKind kind, Job job, long dueNanos) {
            this.kind = kind;
            this.job = job;
            this.dueNanos = dueNanos;
        }
    }

    JobScheduler(Clock clock, Function<JobKind, Job> jobOf) {
        this.clock = clock;
        this.startNanos = clock.monotonicNanos();
        this.jobs = Arrays.stream(JobKind.values())
                .map(kind -> new Scheduled(kind, jobOf.apply(kind), startNanos + SECOND_NANOS))
                .toList();
        this.next = jobs.getFirst();
    }

    /** When the next step is due, on the monotonic clock. */
    long dueNanos() {
        return next.dueNanos;
    }

    /** The number of the present second, at whose beginning the jobs without work left become due. */
    long second() {
        return Math.floorDiv(clock.monotonicNanos() - startNanos, SECOND_NANOS);
    }

    /** Lets the job that is due first stage a step. */
    void step(List<Replica> replicas) {
        next.lastDelayNanos = clock.monotonicNanos() - next.dueNanos;
        Job.Due due = next.job.step(replicas);
        long nowNanos = clock.monotonicNanos();
        next.dueNanos = switch (due) {
            case SOON -> nowNanos + SOON_NANOS;
            case NEXT_SECOND -> nowNanos + SECOND_NANOS - Math.floorMod(nowNanos - startNanos, SECOND_NANOS);
        };
        next = earliest();
    }

    private Scheduled earliest() {
        Scheduled earliest = jobs.getFirst();
        for (Scheduled job : jobs) {
            earliest = job.dueNanos - earliest.dueNanos < 0 ? job : earliest;
        }
        return earliest;
    }

    /** How late the last step of a job began, or for how long its next step has been due if that is longer. */
    long delayNanos(JobKind kind) {
        Scheduled job =
                jobs.stream().filter(each -> each.kind == kind).findFirst().orElseThrow();
        return Math.max(job.lastDelayNanos, clock.monotonicNanos() - job.dueNanos);
    }
}
