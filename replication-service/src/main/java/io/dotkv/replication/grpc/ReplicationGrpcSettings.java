package io.dotkv.replication.grpc;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The limits and deadlines of the gRPC service.
 *
 * @param defaultDeadlineMillis how long an operation may take when the client does not say; read for each operation
 * @param maxDeadlineMillis how long it may take at most, whatever the client says
 * @param maxValueBytes the largest value that is taken
 * @param pipelineInFlight how many operations one pipeline may have in flight; more are left waiting with the client
 * @param isSloppy whether writes are sloppy that do not say whether they are
 */
public record ReplicationGrpcSettings(
        LongSupplier defaultDeadlineMillis,
        LongSupplier maxDeadlineMillis,
        int maxValueBytes,
        int pipelineInFlight,
        boolean isSloppy) {
    /** What a node uses that is told nothing else. */
    public static ReplicationGrpcSettings defaults() {
        return new ReplicationGrpcSettings(() -> 5_000, () -> 60_000, 1 << 20, 1024, false);
    }

    /** At most {@link #maxDeadlineNanos}. */
    public long defaultDeadlineNanos() {
        return Math.min(TimeUnit.MILLISECONDS.toNanos(defaultDeadlineMillis.getAsLong()), maxDeadlineNanos());
    }

    public long maxDeadlineNanos() {
        return TimeUnit.MILLISECONDS.toNanos(maxDeadlineMillis.getAsLong());
    }
}
