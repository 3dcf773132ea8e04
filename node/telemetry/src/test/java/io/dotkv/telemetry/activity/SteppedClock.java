package io.dotkv.telemetry.activity;

import io.dotkv.kernel.ports.Clock;

/** Moves only when a test moves it. */
final class SteppedClock implements Clock {
    long nanos;

    @Override
    public long monotonicNanos() {
        return nanos;
    }

    @Override
    public long wallMillis() {
        return nanos / 1_000_000;
    }
}
