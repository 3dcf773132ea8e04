package io.dotkv.storage.api;

/**
 * A replica's confirmation that a write is durable.
 *
 * @param placement the version of the layout that the storage knows
 * @param fence lets the coordinator notice that another replica may have confirmed the write and then lost its data. A
 *     replica that catches up tells its donors the version of the agreed state in which it got its boot. The fence is
 *     at least the highest version that this replica was told. If the coordinator did not know that version when the
 *     write began, it has all replicas confirm the write again
 */
public record Confirmation(long placement, long fence) {
    /**
     * The fence of a process that has no boot yet. Such a process does not know which replicas have caught up from the
     * previous process.
     */
    public static final long UNKNOWN_FENCE = Long.MAX_VALUE;
}
