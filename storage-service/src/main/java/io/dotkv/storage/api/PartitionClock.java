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
 * @param clock every event that the replica has applied durably. A replica without any vote omits the events beyond
 *     its base that {@code resume} covers. An unfinished full answer leaves up to one gap in the clock for each row,
 *     which would make the clock large
 * @param replica names the replica until its process ends: the random id of one disk copy of one partition, a slash,
 *     and the random id of the start of the process
 * @param voting whether the replica takes part in quorums
 * @param promises the durable promises that the replica has made, so that actors can be retired
 * @param unnamed the events whose write ids the replica does not know. Peers send these events once more
 * @param placement the version of the layout that the replica knows durably. It refuses requests that were made under
 *     an older version
 * @param resume where an interrupted full answer can continue
 * @param fence for a replica that does not vote, the version of the agreed state in which it got its boot. Before a
 *     donor answers, the donor stops accepting ballots from before that version, because this replica may have lost
 *     proposals that it had accepted under them
 * @param votesLocally whether the replica takes part in the quorums of its own region. A replica that has lost data
 *     returns to these local quorums first, and to all quorums later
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

    /** The clock of a replica that votes either in all quorums or in none. */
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

    /** The clock of a replica without an interrupted full answer. */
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

    /** The events that the replica has together with their write ids, so that no peer needs to send them. */
    public DotSet complete() {
        return unnamed.isEmpty() ? clock : clock.minus(unnamed);
    }

    /** This clock, as if the replica knew the write id of none of its events. Retired actors have no write ids. */
    public PartitionClock withoutWriteIds() {
        DotSet events = clock.minus(clock.wholeBoots());
        return new PartitionClock(
                partition, clock, replica, voting, promises, events, placement, resume, fence, votesLocally);
    }

    /**
     * A replica's promise to accept no further dots from the earlier boots of a node, so that the actors of those boots
     * can be retired. A retirement can be aborted and tried again. Each try fixes the last dot of each of these actors,
     * so a promise holds for one try only.
     *
     * @param first the actor of the node's first boot that is not retired
     * @param attempt the random number that identifies the try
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
     * @param covered the events that the replica has applied to all keys up to {@code after}
     */
    public record ResumePoint(Bytes after, DotSet covered) {}
}
