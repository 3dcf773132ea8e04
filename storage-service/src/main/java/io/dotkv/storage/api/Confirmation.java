package io.dotkv.storage.api;

/**
 * A replica's confirmation that a write is durable.
 *
 * @param placement the version of the layout that the storage knows
 * @param fence a version of the agreed state. It guards against this case: replica A confirms a write, loses its data,
 *     and catches up from replica B before the write reaches B. Then B confirms too, so the coordinator counts two
 *     copies although only one exists. To reveal this, A tells its donors the version of the agreed state in which it
 *     got its new boot. B's fence is at least the highest version that B was told. If the coordinator did not know that
 *     version when the write began, it has all replicas confirm the write again
 */
public record Confirmation(long placement, long fence) {
    /**
     * The fence of a process that has no boot yet. Such a process does not know which replicas have caught up from the
     * previous process.
     */
    public static final long UNKNOWN_FENCE = Long.MAX_VALUE;
}
