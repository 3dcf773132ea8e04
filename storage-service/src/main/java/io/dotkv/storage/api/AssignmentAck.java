package io.dotkv.storage.api;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.Optional;

/**
 * The identity of a storage after an assignment.
 *
 * @param nodeNumber the number of the node it works for
 * @param actor who issues dots here until the process ends; empty while no boot was agreed on
 * @param life 64 random bits of this process, other than 0, which are on its disk
 * @param lastBoot the highest boot that the disk remembers, 0 for none
 * @param storageId the id of its engine files
 * @param notVoting held partitions that may lack acknowledged writes and do not take part in reads yet
 * @param released partitions that the storage holds no longer, and whose data it keeps until they are handed over
 * @param lives those of the latest processes whose writes this disk has, or knows that it lacks
 */
public record AssignmentAck(
        int nodeNumber,
        Optional<Actor> actor,
        long life,
        int lastBoot,
        String storageId,
        List<PartitionId> notVoting,
        List<ReleasedPartition> released,
        List<Long> lives) {
    public AssignmentAck {
        notVoting = List.copyOf(notVoting);
        released = List.copyOf(released);
        lives = List.copyOf(lives);
    }
}
