package io.dotkv.kernel.testkit;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for what other threads and processes do: the only place of the tests that sleeps. */
public final class Until {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private Until() {}

    /** Waits until the condition holds, for half a minute. */
    public static void isTrue(String what, BooleanSupplier condition) {
        isTrue(LIMIT, what, condition);
    }

    /** @throws AssertionError that says what was waited for, when the condition does not hold within the limit */
    public static void isTrue(Duration limit, String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + limit.toNanos();
        for (int tries = 1; !condition.getAsBoolean(); tries++) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + limit.toSeconds() + " s: " + what);
            }
            pause(Duration.ofMillis(Math.min(tries, 50)));
        }
    }

    public static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
