package io.dotkv.storage.api;

/**
 * A replica's confirmation that a write is durable.
 *
 * @param placement the version of the layout that the storage knows
 * @param fence a version of the agreed state. If another replica has caught up from this one and did not get the write,
 *     the fence is at least the version of that other replica's boot. The other replica may have confirmed the write
 *     before, and then lost it
 */
public record Confirmation(long placement, long fence) {
    /**
     * The fence of a process that has no boot yet. Such a process does not know which replicas have caught up from the
     * previous process.
     */
    public static final long UNKNOWN_FENCE = Long.MAX_VALUE;
}
