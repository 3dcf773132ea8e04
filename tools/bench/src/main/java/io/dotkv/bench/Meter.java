package io.dotkv.bench;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** Records the results of operations while it is switched on. Not thread-safe. */
final class Meter {
    private static final long HIGHEST_NANOS = 120_000_000_000L;
    private static final int DIGITS = 3;
    private static final double NANOS_PER_MILLI = 1e6;

    private final Histogram reads = new Histogram(HIGHEST_NANOS, DIGITS);
    private final Histogram writes = new Histogram(HIGHEST_NANOS, DIGITS);
    private final Histogram latest = new Histogram(HIGHEST_NANOS, DIGITS);
    private final Map<String, Long> errors = new TreeMap<>();
    private long latestErrors;

    void succeeded(boolean read, long nanos) {
        long counted = Math.clamp(nanos, 1, HIGHEST_NANOS);
        (read ? reads : writes).recordValue(counted);
        latest.recordValue(counted);
    }

    void failed(String reason) {
        errors.merge(reason, 1L, Long::sum);
        latestErrors++;
    }

    /** The results since this was last asked, as a line for people. */
    String latest(double seconds) {
        String line = String.format(
                Locale.ROOT,
                "%,8.0f operations per second; median %.1f ms, 99 %% within %.1f ms; %d failed",
                latest.getTotalCount() / seconds,
                latest.getValueAtPercentile(50) / NANOS_PER_MILLI,
                latest.getValueAtPercentile(99) / NANOS_PER_MILLI,
                latestErrors);
        latest.reset();
        latestErrors = 0;
        return line;
    }

    Histogram reads() {
        return reads;
    }

    Histogram writes() {
        return writes;
    }

    Map<String, Long> errors() {
        return errors;
    }
}
