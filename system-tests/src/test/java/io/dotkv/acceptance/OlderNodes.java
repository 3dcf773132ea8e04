package io.dotkv.acceptance;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * The nodes of an older release that a cluster still has. Beside them, a second attempt of a write can keep its effect.
 * The test's thread changes this, and the clients read it.
 */
final class OlderNodes {
    private final AtomicInteger count;
    private final AtomicInteger stopsBegun = new AtomicInteger();
    private volatile boolean isOneStopping;

    OlderNodes(int count) {
        this.count = new AtomicInteger(count);
    }

    boolean exist() {
        return count.get() > 0;
    }

    /** Runs the stop of a node, which is one of the older nodes if any are left. */
    void stop(Runnable stop) {
        if (exist()) {
            isOneStopping = true;
            stopsBegun.incrementAndGet();
        }
        stop.run();
        isOneStopping = false;
    }

    void oneIsUpgraded() {
        count.decrementAndGet();
    }

    /** Is called before a command is sent. Afterwards, the result tells whether one of them was stopping meanwhile. */
    BooleanSupplier watchStops() {
        int before = stopsBegun.get();
        boolean wasStopping = isOneStopping;
        return () -> wasStopping || stopsBegun.get() != before;
    }
}
