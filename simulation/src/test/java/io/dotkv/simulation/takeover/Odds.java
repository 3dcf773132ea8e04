package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.MILLI;

import io.dotkv.kernel.ports.RandomSource;
import java.util.List;

/** The chances of one run, in thousandths. Each seed has its own mixture, in which some faults are missing. */
final class Odds {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    final RandomSource random;
    final int losses;
    final int delays;
    final int slowSyncs;
    final int lostDisks;
    final int hastyRecoveries;

    /** Of a fault at the moment at which a call about batches arrives. */
    final int aimedFaults;

    /** Of the loss or delay of a call about batches at a straggler, so that majorities are as small as they can be. */
    final int straggling;

    final long silenceNanos;
    final boolean restartsAtOnce;
    boolean isCalm = true;

    Odds(RandomSource random) {
        this.random = random;
        this.losses = oneOf(List.of(0, 0, 10, 80));
        this.delays = oneOf(List.of(0, 0, 20, 100));
        this.slowSyncs = oneOf(List.of(0, 50, 300));
        this.lostDisks = oneOf(List.of(0, 300, 1_000));
        this.hastyRecoveries = oneOf(List.of(0, 0, 100, 700));
        this.aimedFaults = oneOf(List.of(0, 10, 30, 60));
        this.straggling = oneOf(List.of(0, 500, 900, 1_000));
        this.restartsAtOnce = oneIn(3);
        this.silenceNanos = oneOf(List.of(50, 300, 1_300)) * MILLI;
    }

    boolean strikes(int thousandths) {
        return !isCalm && random.nextInt(1_000) < thousandths;
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    long nanosUpTo(int millis) {
        return 1_000L * (1 + random.nextInt(1_000 * millis));
    }

    /** From a moment to several leases. */
    long anyNanos() {
        return nanosUpTo(oneOf(List.of(10, 100, 700, 2_500)));
    }

    long latencyNanos() {
        return strikes(delays) ? anyNanos() : nanosUpTo(2);
    }
}
