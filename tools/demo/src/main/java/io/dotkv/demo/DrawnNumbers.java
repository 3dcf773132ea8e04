package io.dotkv.demo;

import com.google.common.collect.DiscreteDomain;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.dotkv.proto.demo.v1.CounterStatus;
import java.util.concurrent.TimeUnit;

/**
 * Judges the replies that the clients of one counter get. Its memory grows only with the skipped numbers. Any thread.
 */
final class DrawnNumbers {
    private final RangeSet<Long> seen = TreeRangeSet.create();
    private long drawn;
    private long givenTwice;
    private long unanswered;
    private long lastNanos;
    private long longestNanos;
    private boolean isRunning = true;

    synchronized void got(long number, long nowNanos) {
        if (isRunning) {
            longestNanos = longestPauseNanos(nowNanos);
            lastNanos = nowNanos;
            drawn++;
            givenTwice += seen.contains(number) ? 1 : 0;
            seen.add(Range.singleton(number).canonical(DiscreteDomain.longs()));
        }
    }

    synchronized void gotNone() {
        unanswered += isRunning ? 1 : 0;
    }

    /** Fixes the figures, so that the requests which the stop cancels do not count. */
    synchronized void stop(long nowNanos) {
        longestNanos = longestPauseNanos(nowNanos);
        isRunning = false;
    }

    synchronized boolean isRunning() {
        return isRunning;
    }

    synchronized CounterStatus status(long nowNanos) {
        return CounterStatus.newBuilder()
                .setRunning(isRunning)
                .setDrawn(drawn)
                .setGivenTwice(givenTwice)
                .setUnanswered(unanswered)
                .setLongestPauseMillis(TimeUnit.NANOSECONDS.toMillis(longestPauseNanos(nowNanos)))
                .build();
    }

    private long longestPauseNanos(long nowNanos) {
        return isRunning && drawn > 0 ? Math.max(longestNanos, nowNanos - lastNanos) : longestNanos;
    }
}
