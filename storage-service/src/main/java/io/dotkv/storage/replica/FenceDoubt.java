package io.dotkv.storage.replica;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A time during which a replica cannot name its {@linkplain io.dotkv.storage.api.Confirmation#fence fence}, because a
 * process whose boot is not recorded has no version of the agreed state to fence with. It lasts until every write has
 * ended that was under way when that process appeared. Any thread.
 */
final class FenceDoubt {
    /** Longer than any coordinator waits for the confirmations of a write. */
    private static final long LASTS_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Map<Integer, String> lives = new HashMap<>();
    private volatile boolean isOpen;
    private boolean isTimed;
    private long endsNanos;

    /** Begins anew, unless it has begun for this life of the node's replica before. */
    synchronized void begin(int node, String life) {
        if (!life.equals(lives.put(node, life))) {
            isOpen = true;
            isTimed = false;
        }
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Called about once a second. The time counts from the first call after the beginning. */
    synchronized void tick(long nowNanos) {
        if (isOpen && !isTimed) {
            isTimed = true;
            endsNanos = nowNanos + LASTS_NANOS;
        }
        isOpen = isOpen && nowNanos - endsNanos < 0;
    }
}
