package io.dotkv.transfer.compare;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * When a key or a field ends. It counts from the reply, so that the clocks of both servers may differ.
 *
 * @param leftMillis as PTTL gives it: -1 for never, and -2 for what is gone
 */
record Expiry(long leftMillis, long readNanos) {

    static Expiry in(long leftMillis) {
        return new Expiry(leftMillis, System.nanoTime());
    }

    boolean isGone() {
        return leftMillis < -1;
    }

    /** From now on, as RESTORE takes it: 0 for never. */
    long timeToLiveMillis() {
        return leftMillis == -1
                ? 0
                : Math.max(1, leftMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readNanos));
    }

    boolean isWithin(long millis) {
        return leftMillis != -1 && leftMillis <= millis;
    }

    boolean isNear(Expiry other, long toleranceMillis) {
        if (leftMillis == -1 || other.leftMillis == -1) {
            return leftMillis == other.leftMillis;
        }
        long apartMillis = TimeUnit.NANOSECONDS.toMillis(other.readNanos - readNanos);
        return Math.abs(leftMillis - other.leftMillis - apartMillis) <= toleranceMillis;
    }

    @Override
    public String toString() {
        return leftMillis == -1 ? "never" : String.format(Locale.ROOT, "in %,.1f s", leftMillis / 1e3);
    }
}
