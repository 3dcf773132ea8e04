package io.dotkv.storage.replica;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PartitionClock.ResumePoint;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.RetiredActors;
import io.dotkv.storage.replica.write.RowChange;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A consistent view for readers: a clock and its rows. While a batch is being written, the view has the rows that the
 * batch changes, in their old state. If the batch overwrites a row without reading it, the view has only the new state.
 * A reader then takes the row from the engine, and waits for the next view if it finds that new state there. All other
 * rows are read from the engine.
 *
 * @param vote the quorums in which the replica takes part
 * @param logRecords how many events are in the log
 * @param changes what the batch that is being written does to rows
 * @param retired the durable promises of the replica to accept no further events of actors that are being retired
 * @param unnamed the events that this replica has applied without learning their write ids, which a peer may know
 * @param placement the durable version of the placement. No request that was made under an older version is served
 * @param resume where an interrupted full answer can continue: the last key that was applied, and the events that were
 *     applied to all keys up to it
 */
public record ReplicaView(
        DotSet clock,
        Vote vote,
        long logRecords,
        Map<Key, RowChange> changes,
        List<Retirement> retired,
        DotSet unnamed,
        long placement,
        Optional<ResumePoint> resume) {
    /** What a replica that holds nothing shows. */
    static final ReplicaView NOTHING =
            new ReplicaView(DotSet.EMPTY, Vote.NONE, 0, Map.of(), List.of(), DotSet.EMPTY, 0, Optional.empty());

    /** The view while no batch is being written. */
    static ReplicaView of(EventLog log, Vote vote, RetiredActors retired, RowWriter rows, long placement) {
        return new ReplicaView(
                log.clock(),
                vote,
                log.size(),
                Map.of(),
                retired.all(),
                rows.writeIds().unknown(),
                placement,
                rows.answers().resumePoint());
    }

    public boolean voting() {
        return vote == Vote.FULL;
    }

    /** Whether the replica takes part at least in the quorums of its own region. */
    public boolean votesLocally() {
        return vote != Vote.NONE;
    }

    /** The clock that peers are told, for the replica with this name. */
    PartitionClock partitionClock(PartitionId partition, String name, long fence) {
        // A full answer brings rows in the order of their keys, not of their dots. So an unfinished one leaves up to
        // one gap in the clock for each row, which makes the clock large. The events of these rows are left out here,
        // because peers also get the resume point, which covers them in a few bytes. A voter must tell them, also one
        // of its own region, because a new home learns from these clocks which acknowledged writes it lacks.
        DotSet told = votesLocally() || resume.isEmpty()
                ? clock
                : clock.minus(resume.get().covered()).union(clock.base());
        return new PartitionClock(
                partition,
                told,
                name,
                voting(),
                retired.stream().map(PartitionClock.Promise::of).toList(),
                unnamed,
                placement,
                resume,
                voting() ? 0 : fence,
                votesLocally());
    }

    ReplicaView withoutVote() {
        return new ReplicaView(clock, Vote.NONE, logRecords, changes, retired, unnamed, placement, resume);
    }

    /** This view after a batch that has changed only rows and the log. */
    ReplicaView after(EventLog log) {
        return new ReplicaView(log.clock(), vote, log.size(), Map.of(), retired, unnamed, placement, resume);
    }

    /** This view while a batch is being written. */
    ReplicaView during(Map<Key, RowChange> batch) {
        return new ReplicaView(clock, vote, logRecords, batch, retired, unnamed, placement, resume);
    }
}
