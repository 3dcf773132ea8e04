package io.dotkv.storage.api;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import java.util.List;
import java.util.Optional;

/**
 * The clock of one replica, which a peer compares with its own.
 *
 * @param partition the partition
 * @param clock every event the replica has applied, all of it durable. A replica without a vote omits the scattered
 *     events that its resume point covers
 * @param replica names the replica in its present life: the random id of one disk copy of one partition, a slash, and
 *     the random id of the start of its process
 * @param voting whether the replica takes part in quorums
 * @param promises what it has promised about retired actors, durably
 * @param unnamed the events whose write ids the replica does not know. Peers send these events once more
 * @param placement the placement number that it knows durably: it refuses requests made under an older one
 * @param resume where an interrupted full answer can continue
 * @param fence of a replica without a vote: the epoch of its boot. A donor first refuses all ballots from before
 * @param votesLocally whether it takes part in the quorums of its own region. A replica that has lost data does so
 *     again before it takes part in all
 */
public record PartitionClock(
        PartitionId partition,
        DotSet clock,
        String replica,
        boolean voting,
        List<Promise> promises,
        DotSet unnamed,
        long placement,
        Optional<ResumePoint> resume,
        long fence,

        boolean votesLocally) {
    public PartitionClock {
        promises = List.copyOf(promises);
        votesLocally |= voting;
    }

    /** The clock of a replica that has the same vote in its region as in the cluster. */
    public PartitionClock(
            PartitionId partition,
            DotSet clock,
            String replica,
            boolean voting,
            List<Promise> promises,
            DotSet unnamed,
            long placement,
            Optional<ResumePoint> resume,
            long fence) {
        this(partition, clock, replica, voting, promises, unnamed, placement, resume, fence, voting);
    }

    /** The clock of a replica without an interrupted answer. */
    public PartitionClock(
            PartitionId partition,
            DotSet clock,
            String replica,
            boolean voting,
            List<Promise> promises,
            DotSet unnamed,
            long placement) {
        this(partition, clock, replica, voting, promises, unnamed, placement, Optional.empty(), 0);
    }

    /** The clock of a replica that knows the write ids of all its events. */
    public PartitionClock(PartitionId partition, DotSet clock, String replica, boolean voting, List<Promise> promises) {
        this(partition, clock, replica, voting, promises, DotSet.EMPTY, 0);
    }

    /** The events that need not be sent. */
    public DotSet complete() {
        return unnamed.isEmpty() ? clock : clock.minus(unnamed);
    }

    /**
     * A replica's promise to take no dot of a node's earlier actors beyond the ends of one attempt to retire them.
     *
     * @param first the actor of the first boot that stays
     */
    public record Promise(Actor first, long attempt) {
        public static Promise of(Retirement retirement) {
            return new Promise(retirement.first(), retirement.attempt());
        }
    }

    /**
     * How far a replica has applied a full answer.
     *
     * @param after the last key that was applied
     * @param covered the events whose effects it has on all keys up to that one
     */
    public record ResumePoint(Bytes after, DotSet covered) {}
}
