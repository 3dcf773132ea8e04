package io.dotkv.simulation.queue;

import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.Excuses;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one queue as its clients know them, and the rules that the queue must keep.
 *
 * <ul>
 * <li>An acknowledged job has its data, and is waiting, active or done, unless a {@code BRPOP} has sent it to a worker.
 * An acknowledged finish stays. <li>No job appears that nobody has added, and none is done that nobody has finished.
 * <li>With a home, each program is whole or absent in the end.
 * <li>If programs are atomic, each is seen whole or not at all.
 * <li>If they are atomic, or have a home in a cluster without regions, no job is listed twice. A job is then taken
 * again only after a reaper has put it back.
 * </ul>
 */
final class JobLedger {

    private final String prefix;
    private final boolean isAtomic;
    private final LongPredicate isWhole;
    private final LongPredicate isOrdered;
    private final Excuses excuses;
    private final Map<String, TrackedJob> jobs = new LinkedHashMap<>();
    /** The jobs that a read has missed, each with the number of the last pop that had been sent. */
    private final Map<TrackedJob, Integer> missing = new LinkedHashMap<>();

    private int popsSent;
    private @Nullable String violation;

    JobLedger(JobQueue queue, boolean isAtomic, boolean hasOneOrder, LongPredicate isWhole, Excuses excuses) {
        this.isOrdered = sentNanos -> isAtomic || (hasOneOrder && isWhole.test(sentNanos));
        this.isWhole = sentNanos -> isAtomic || isWhole.test(sentNanos);
        this.prefix = queue.prefix();
        this.isAtomic = isAtomic;
        this.excuses = excuses;
    }

    TrackedJob newJob() {
        TrackedJob job = new TrackedJob("j" + (jobs.size() + 1));
        jobs.put(job.name, job);
        return job;
    }

    /** The oldest first. */
    List<TrackedJob> jobs() {
        return List.copyOf(jobs.values());
    }

    /** The job that a client has been shown. If nobody has added it, that is a violation. */
    Optional<TrackedJob> shown(String name) {
        Optional<TrackedJob> job = Optional.ofNullable(jobs.get(name));
        require(job.isPresent(), name, "appears, but nobody has added it");
        return job;
    }

    /** Judges what a read has shown of these jobs. Unless programs are atomic, the cluster must have been at rest. */
    void judge(QueueSnapshot snapshot, List<TrackedJob> asked, long beganNanos) {
        snapshot.names().forEach(this::shown);
        for (TrackedJob job : asked) {
            QueueSnapshot.Seen seen = snapshot.seen(job);
            requireKept(job, seen, beganNanos);
            require(
                    job.adding.isPossible() || !(seen.isKept() || seen.hasData() || job.takes > 0),
                    job.name,
                    "appears, but was refused: " + seen);
            require(
                    job.finishing.isPossible() || !(seen.isDone() || seen.hasResult()),
                    job.name,
                    "is done, but nobody has finished it: " + seen);
            require(
                    !isWhole.test(job.sentNanos)
                            || ((!isOrdered.test(job.sentNanos) || seen.copies() <= 1)
                                    && (seen.hasData() == seen.isKept() || isPopped(job, seen))
                                    && seen.hasResult() == seen.isDone()),
                    job.name,
                    "shows a part of a program: " + seen);
            require(
                    !isAtomic || job.poppedNanos >= beganNanos || seen.copies() == 0 || seen.isDone(),
                    job.name,
                    "was popped, but is still there: " + seen);
        }
    }

    /** Notes that a {@code BRPOP} is sent, and returns its number. */
    int popSent() {
        return ++popsSent;
    }

    /** A pop takes effect before its reply leaves. So one that was sent before a read may still have to explain it. */
    private boolean isPopped(TrackedJob job, QueueSnapshot.Seen seen) {
        boolean mayBeUnderWay = isAtomic && popsSent > 0 && !job.isPopped() && !seen.isKept();
        if (mayBeUnderWay) {
            missing.putIfAbsent(job, popsSent);
        }
        return mayBeUnderWay || job.isPopped();
    }

    private void requireKept(TrackedJob job, QueueSnapshot.Seen seen, long beganNanos) {
        if (job.finishing.wasAcknowledgedBefore(beganNanos)) {
            require(seen.isDone() && seen.hasResult(), job.name, "was finished, but is not done: " + seen);
        }
        if (job.adding.wasAcknowledgedBefore(beganNanos)) {
            require(seen.hasData(), job.name, "has lost its data: " + seen);
            boolean isKept = seen.isKept() || isPopped(job, seen);
            if (!isKept && !isWhole.test(job.sentNanos) && job.mayBeFinishedInPart) {
                excuses.use(Excuse.PARTIAL_TRANSACTION, prefix + job.name);
            } else {
                require(isKept, job.name, "is lost: " + seen);
            }
        }
    }

    /** Judges how often workers have got these jobs, by a read that began after the last of them had its answer. */
    void judgeTakes(QueueSnapshot snapshot, List<TrackedJob> asked) {
        for (TrackedJob job : asked) {
            int stalls = snapshot.seen(job).stalls();
            require(
                    !isOrdered.test(job.sentNanos) || job.takes - (isAtomic ? 0 : job.pops) <= 1 + stalls,
                    job.name,
                    "was taken " + job.takes + " times, and put back " + stalls + " times");
        }
    }

    private void require(boolean holds, String job, String otherwise) {
        if (!holds && violation == null) {
            violation = "the job " + job + " of " + prefix + " " + otherwise;
        }
    }

    /** The first one. */
    Optional<String> violation() {
        missing.forEach(
                (job, lastPop) -> require(job.firstPop <= lastPop, job.name, "was missing, but no pop had taken it"));
        return Optional.ofNullable(violation);
    }
}
