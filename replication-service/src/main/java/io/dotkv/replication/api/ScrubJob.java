package io.dotkv.replication.api;

import com.google.common.collect.ImmutableSet;
import io.dotkv.kernel.PartitionId;
import java.util.Set;

/**
 * The partitions to scrub, and the bandwidth limit.
 *
 * @param partitions these, of which the node must hold a replica; all that it holds when empty
 * @param bytesPerSecond so much of the own data is read in a second at most, 0 for no limit
 */
public record ScrubJob(Set<PartitionId> partitions, long bytesPerSecond) {
    public ScrubJob {
        partitions = ImmutableSet.copyOf(partitions);
    }
}
