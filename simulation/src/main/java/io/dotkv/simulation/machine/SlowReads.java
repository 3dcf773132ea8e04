package io.dotkv.simulation.machine;

import io.dotkv.kernel.ports.RandomSource;

/**
 * The reads of a disk that holds far more data than the memory. Slow periods, in which a storage fetches rows before
 * its shards need them, alternate with shorter fast ones. One thread.
 */
final class SlowReads {
    private final RandomSource random;
    private boolean isSlow = true;

    SlowReads(RandomSource random) {
        this.random = random;
    }

    /** A period can end at any question, so also while tasks wait for their rows. */
    boolean areSlowNow() {
        isSlow ^= random.nextInt(isSlow ? 200 : 50) == 0;
        return isSlow;
    }

    /** How much longer a read takes. A few outlast the lease of a home. */
    long delayNanos() {
        int rank = random.nextInt(1_000);
        int mostMicros = rank < 2 ? 1_000_000 : rank < 30 ? 100_000 : 4_000;
        return isSlow ? 1_000L * random.nextInt(mostMicros) : 0;
    }
}
