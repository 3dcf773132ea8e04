package io.dotkv.redis.database;

import io.dotkv.commands.Executed;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.storage.api.Partitioning;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one client in a cluster with regions, for {@code WAIT}. Only the newest event of each partition and
 * actor is kept, and stands for all earlier ones, as an offset of replication does in Redis. Any thread.
 */
public final class ClientWrites {

    /** The newest event of each partition since the last {@code WAIT}. */
    private final SortedMap<PartitionId, Dot> newest = new TreeMap<>();

    /**
     * The events since the last {@code WAIT} whose partition was then written by another actor, or that the home has
     * told.
     */
    private final SortedMap<PartitionId, DotSet> displaced = new TreeMap<>();

    /** The events before the last {@code WAIT}. */
    private final SortedMap<PartitionId, DotSet> earlier = new TreeMap<>();

    private int recentCopies = Integer.MAX_VALUE;
    private int earlierCopies = Integer.MAX_VALUE;
    private boolean hasStrict;

    /**
     * What one {@code WAIT} has to find out.
     *
     * @param events those that are not known to have the wanted copies; empty if there are none
     * @param atLeast so many replicas are known to have each of them
     * @param atMost so many are known to have the other writes
     * @param hasStrict whether strict keys were written since the last {@code WAIT}
     */
    public record Question(SortedMap<PartitionId, DotSet> events, int atLeast, int atMost, boolean hasStrict) {}

    /** Notes the changes of an operation that is done. Staged changes count when they are committed. */
    synchronized void done(Operation<?> operation, Object value, Partitioning partitioning) {
        if (operation instanceof CommitCommands commit && value instanceof Integer copies) {
            add(commit.staged(), copies, partitioning);
        } else if (operation instanceof RunCommands && value instanceof List<?> results) {
            for (Object result : results) {
                if (result instanceof Result.Done<?>(Executed executed) && executed.copies() > 0) {
                    Delta delta = executed.delta();
                    if (delta != null) {
                        add(delta, executed.copies(), partitioning);
                    }
                }
            }
        }
    }

    /** The events that stand for staged writes. There are none without a partitioning, as without regions. */
    static SortedMap<PartitionId, DotSet> eventsOf(StagedWrites staged, @Nullable Partitioning partitioning) {
        if (partitioning == null) {
            return Collections.emptySortedMap();
        }
        ClientWrites writes = new ClientWrites();
        writes.add(staged, 0, partitioning);
        return writes.ask(0).events();
    }

    /** Notes the writes that the home has made for this client. */
    synchronized void add(SortedMap<PartitionId, DotSet> events, int copies) {
        events.forEach((partition, more) -> displaced.merge(partition, more, DotSet::union));
        recentCopies = Math.min(recentCopies, copies);
    }

    synchronized void wroteStrictKey() {
        hasStrict = true;
    }

    private void add(StagedWrites staged, int copies, Partitioning partitioning) {
        staged.all().forEach(write -> add(write.delta(), copies, partitioning));
        staged.forEachSpilled((key, event) -> add(partitioning.partitionOf(key), event));
    }

    private void add(Delta delta, int copies, Partitioning partitioning) {
        PartitionId partition = partitioning.partitionOf(delta.key());
        recentCopies = Math.min(recentCopies, copies);
        add(partition, delta);
    }

    private void add(PartitionId partition, Delta delta) {
        delta.parts().forEach(part -> add(partition, part));
        delta.events().forEach(event -> add(partition, event));
    }

    private void add(PartitionId partition, Dot event) {
        Dot before = newest.get(partition);
        if (before != null && !before.actor().equals(event.actor())) {
            displaced.merge(partition, upTo(before), DotSet::union);
        } else if (before != null && before.counter() > event.counter()) {
            return;
        }
        newest.put(partition, event);
    }

    /** Begins a {@code WAIT} for so many copies, with the first. {@link #answered} ends it. */
    public synchronized Question ask(int wanted) {
        SortedMap<PartitionId, DotSet> recent = new TreeMap<>(displaced);
        newest.forEach((partition, event) -> recent.merge(partition, upTo(event), DotSet::union));
        recent.forEach((partition, events) -> earlier.merge(partition, events, DotSet::union));
        Question question = earlierCopies >= wanted
                ? new Question(recent, recentCopies, earlierCopies, hasStrict)
                : new Question(
                        new TreeMap<>(earlier), Math.min(recentCopies, earlierCopies), Integer.MAX_VALUE, hasStrict);
        earlierCopies = Math.min(recentCopies, earlierCopies);
        recentCopies = Integer.MAX_VALUE;
        newest.clear();
        displaced.clear();
        hasStrict = false;
        return question;
    }

    /** So many replicas have each write that the last {@link #ask} knew. */
    public synchronized void answered(int copies) {
        earlierCopies = copies;
    }

    private static DotSet upTo(Dot event) {
        return DotSet.upTo(event.actor(), event.counter());
    }
}
