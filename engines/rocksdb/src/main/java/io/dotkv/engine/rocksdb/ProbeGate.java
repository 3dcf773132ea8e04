package io.dotkv.engine.rocksdb;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides whether a read tries the block cache before it goes to a thread that may wait for the disk. A probe that
 * misses has searched all filters and indexes, and the read then does that again. So while most probes miss, only a few
 * are made, which notice when that changes. Any thread.
 */
final class ProbeGate {
    private static final int CLOSING_LEAD = 16;
    private static final int SAMPLE_INTERVAL = 128;

    /** How far the misses are ahead of the hits; bounded, so that the past is soon forgotten. */
    private final AtomicInteger lead = new AtomicInteger();

    private final AtomicInteger asked = new AtomicInteger();

    boolean admits() {
        return lead.get() < CLOSING_LEAD || asked.incrementAndGet() % SAMPLE_INTERVAL == 0;
    }

    void probed(boolean isHit) {
        lead.accumulateAndGet(isHit ? -1 : 1, (old, step) -> Math.clamp((long) old + step, 0, 2 * CLOSING_LEAD));
    }
}
