package io.dotkv.telemetry.trace;

import io.dotkv.kernel.ports.Clock;
import java.util.function.LongSupplier;

/** Allows a number of events per second. A second begins with the first event after the previous one. Any thread. */
final class SamplingQuota {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final LongSupplier perSecond;
    private final Clock clock;
    private long sinceNanos;
    private long taken;

    SamplingQuota(LongSupplier perSecond, Clock clock) {
        this.perSecond = perSecond;
        this.clock = clock;
    }

    synchronized boolean take() {
        long nowNanos = clock.monotonicNanos();
        if (taken == 0 || nowNanos - sinceNanos >= SECOND_NANOS) {
            sinceNanos = nowNanos;
            taken = 0;
        }
        if (taken >= perSecond.getAsLong()) {
            return false;
        }
        taken++;
        return true;
    }
}
