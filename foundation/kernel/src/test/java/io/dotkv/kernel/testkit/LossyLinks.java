package io.dotkv.kernel.testkit;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.simulated.SimulatedNetwork;

/** Links on which a message takes a millisecond and up to so many more, or is lost. */
public record LossyLinks(int spreadMillis, int lossPercent) implements SimulatedNetwork.Links {
    private static final int MILLI = 1_000_000;

    @Override
    public long delayNanos(RandomSource random) {
        return MILLI + Long.remainderUnsigned(random.nextLong(), (long) spreadMillis * MILLI);
    }

    @Override
    public boolean loses(RandomSource random) {
        return random.nextInt(100) < lossPercent;
    }

    @Override
    public boolean doubles(RandomSource random) {
        return false;
    }
}
