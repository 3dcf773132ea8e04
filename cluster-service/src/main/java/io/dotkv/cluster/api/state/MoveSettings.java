package io.dotkv.cluster.api.state;

/**
 * How partitions move. Operators change it while they move.
 *
 * @param isPaused whether new replicas copy no data, and no further partition begins to move
 * @param bytesPerSecond how much data each node copies in a second at most; 0 for no limit
 */
public record MoveSettings(boolean isPaused, long bytesPerSecond) {
    /** The lowest limit. With less, a single large row would take longer than its sender waits. */
    public static final long LOWEST_BYTES_PER_SECOND = 1_000_000;

    /** Not paused, and without a limit. */
    public static final MoveSettings USUAL = new MoveSettings(false, 0);

    public MoveSettings {
        if (bytesPerSecond < 0 || (bytesPerSecond > 0 && bytesPerSecond < LOWEST_BYTES_PER_SECOND)) {
            throw new IllegalArgumentException("the limit is at least " + LOWEST_BYTES_PER_SECOND
                    + " bytes per second, or 0 for none, not " + Long.toUnsignedString(bytesPerSecond));
        }
    }

    /** The same with another limit. */
    public MoveSettings limited(long limit) {
        return new MoveSettings(isPaused, limit);
    }

    /** The same, paused or not. */
    public MoveSettings paused(boolean paused) {
        return new MoveSettings(paused, bytesPerSecond);
    }
}
