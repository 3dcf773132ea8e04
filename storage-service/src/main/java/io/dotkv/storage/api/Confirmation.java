package io.dotkv.storage.api;

/**
 * A replica's word that a write is durable.
 *
 * @param placement the placement number that the storage knows
 * @param fence a version of the agreed state that is not below the boot of any replica which has caught up from this
 *     replica without the write. That replica may have confirmed the write before, and lost it
 */
public record Confirmation(long placement, long fence) {
    /** The fence of a process that has no boot yet: it has forgotten who caught up from the process before it. */
    public static final long UNKNOWN_FENCE = Long.MAX_VALUE;
}
