package io.dotkv.cli.strict;

import com.google.common.collect.Comparators;
import com.google.common.collect.Range;
import io.dotkv.cli.api.process.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Decides which signals the job of {@code dotkv lock} gets, and when. A job is asked to stop once, and killed after its
 * grace period. If its lease runs out, that period ends before the lease does. Times count from the start of the job.
 */
final class JobSupervision {
    /** The exit codes by which a shell tells that a signal has ended a command. */
    private static final Range<Integer> BY_SIGNAL = Range.closed(129, 192);

    /**
     * The times between SIGTERM and SIGKILL.
     *
     * @param grace while the lease is kept alive
     * @param lostGrace if it is not
     * @param margin between SIGKILL and the end of the lease
     */
    record Periods(Duration grace, Duration lostGrace, Duration margin) {
        private static final Duration USUAL_GRACE = Duration.ofSeconds(30);
        private static final Duration LONGEST_MARGIN = Duration.ofSeconds(5);

        /**
         * The grace for a lost lease shortens the outage that a job survives, so it is short unless it is asked for.
         */
        static Periods of(Duration ttl, Optional<Duration> grace) {
            Duration margin = Comparators.min(ttl.dividedBy(10), LONGEST_MARGIN);
            Duration lostGrace =
                    grace.map(asked -> Comparators.min(asked, ttl.dividedBy(3))).orElse(margin);
            return new Periods(grace.orElse(USUAL_GRACE), lostGrace, margin);
        }

        /** How long before the end of its lease a job must be asked to stop. */
        Duration toStop() {
            return lostGrace.plus(margin);
        }

        /** Whether a job may run with so much left of its lease. */
        boolean suffices(Duration leaseLeft) {
            return leaseLeft.compareTo(toStop()) > 0;
        }
    }

    private final Periods periods;
    private Optional<Duration> killAt = Optional.empty();
    private boolean isTerminated;
    private boolean isKilled;
    private boolean isLost;

    JobSupervision(Periods periods) {
        this.periods = periods;
    }

    /** The job was sent SIGTERM or SIGINT on behalf of the caller. */
    void askedToStop(Signal signal, Duration now) {
        isTerminated |= signal == Signal.TERM;
        killBy(now.plus(periods.grace));
    }

    /** The signals to send to the whole job now, given the exit code of the command if it has ended. */
    List<Signal> next(Duration now, Duration leaseLeft, OptionalInt exitCode) {
        if (!isLost && !periods.suffices(leaseLeft)) {
            isLost = true;
            killBy(now.plus(periods.lostGrace));
        }
        if (BY_SIGNAL.contains(exitCode.orElse(0))) {
            killBy(now.plus(periods.grace));
        }
        if (!isKilled && killAt.filter(time -> now.compareTo(time) >= 0).isPresent()) {
            isKilled = true;
            return List.of(Signal.KILL);
        }
        // Background workers of a shell ignore SIGINT, so they get SIGTERM when the shell has ended.
        if (!isTerminated && isStopping() && (isLost || exitCode.isPresent())) {
            isTerminated = true;
            return List.of(Signal.TERM, Signal.CONT);
        }
        return List.of();
    }

    private void killBy(Duration time) {
        killAt = Optional.of(Comparators.min(time, killAt.orElse(time)));
    }

    /** Whether the job is being stopped. Then none of its processes may go on. */
    boolean isStopping() {
        return killAt.isPresent();
    }

    boolean isKilled() {
        return isKilled;
    }

    boolean isLost() {
        return isLost;
    }
}
