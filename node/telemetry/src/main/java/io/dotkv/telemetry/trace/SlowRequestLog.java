package io.dotkv.telemetry.trace;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.LiveSettings;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs the first slow requests of each second. A line says how many were skipped since the previous one. Any thread.
 */
final class SlowRequestLog {
    private static final Logger LOG = LoggerFactory.getLogger(SlowRequestLog.class);

    private final Clock clock;
    private final LongSupplier thresholdMillis;
    private final SamplingQuota quota;
    private final AtomicLong skipped = new AtomicLong();

    SlowRequestLog(InitialSettings.Logs settings, LiveSettings live, Clock clock) {
        this.clock = clock;
        thresholdMillis = live.number(
                "slow-request-ms",
                "Duration from which a request is logged.",
                settings.slowMillis(),
                0,
                Integer.MAX_VALUE);
        quota = new SamplingQuota(
                live.number(
                        "slow-logs-per-second",
                        "Maximum of logged slow requests.",
                        settings.slowPerSecond(),
                        0,
                        InitialSettings.MAX_COUNT),
                clock);
    }

    long nowNanos() {
        return clock.monotonicNanos();
    }

    /** The line for a request that ends now, for the caller to complete; null if it is not logged. */
    @Nullable
    LoggingEventBuilder lineFor(long startNanos) {
        long millis = (nowNanos() - startNanos) / 1_000_000;
        if (millis < thresholdMillis.getAsLong()) {
            return null;
        }
        if (!quota.take()) {
            skipped.incrementAndGet();
            return null;
        }
        return LOG.atInfo()
                .setMessage("Slow request.")
                .addKeyValue("duration_ms", millis)
                .addKeyValue("skipped", skipped.getAndSet(0));
    }
}
