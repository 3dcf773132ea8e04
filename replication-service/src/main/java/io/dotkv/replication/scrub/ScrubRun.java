package io.dotkv.replication.scrub;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.Topology;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * One scrub of one or more partitions.
 *
 * @param bytesPerSecond of the own data, 0 for no limit
 * @param isWanted asked between two steps: whether to go on
 * @param mends whether differences without a bad checksum are mended, or only told
 * @param tally what was found so far
 */
record ScrubRun(
        Topology topology,
        ReplicationPorts surroundings,
        RowCheck.Mender mender,
        long bytesPerSecond,
        BooleanSupplier isWanted,
        boolean mends,
        ScrubTally tally) {
    Scheduler scheduler() {
        return surroundings.scheduler();
    }

    /** The deadline of a call that begins now. */
    long deadlineNanos(long callNanos) {
        return surroundings.clock().monotonicNanos() + callNanos;
    }

    /** Values that expire before this time are not compared: some replicas may remove them meanwhile. */
    long liveAtMillis() {
        return surroundings.clock().wallMillis() + TimeUnit.DAYS.toMillis(1);
    }
}
