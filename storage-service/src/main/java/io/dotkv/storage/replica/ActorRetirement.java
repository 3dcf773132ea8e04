package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.collection.CollectionPorts;
import io.dotkv.storage.collection.GroupDoubts;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.RetiredActors;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Retires earlier actors at a replica. It follows the agreed state, and refuses events that may have been discarded.
 *
 * <p>One thread, the shard's.
 */
final class ActorRetirement {
    private static final int REMEMBERED = 16;

    private final PartitionId partition;
    private final RowWriter rows;
    private final HistoryWriter history;
    private final GroupDoubts groups;
    private final RetiredActors retired;
    private final EventLog log;
    private final List<Closed> recent = new CopyOnWriteArrayList<>();

    /** The actors before one were retired when the replica had these events of their node, and this floor. */
    private record Closed(Actor first, int floor, DotSet ends) {}

    ActorRetirement(PartitionId partition, CollectionPorts ports, RetiredActors retired, EventLog log) {
        this.partition = partition;
        this.rows = ports.rows();
        this.history = ports.history();
        this.groups = new GroupDoubts(ports);
        this.retired = retired;
        this.log = log;
    }

    /** Whether an actor is retired or being retired. */
    boolean isRetired(Actor own) {
        return retired.contains(own) || log.clock().floorOf(own.node()) > own.boot();
    }

    /**
     * Whether it cannot be told any more if these events were applied: one of them is of a retired actor, and may
     * have been discarded.
     */
    boolean areRetired(List<Dot> events) {
        DotSet clock = log.clock();
        return clock.hasFloors()
                && events.stream()
                        .anyMatch(event -> clock.floorOf(event.actor().node())
                                > event.actor().boot());
    }

    /** Whether a delta shows a leaf of a retired actor that the row here does not have. */
    boolean showsRetired(Delta delta) throws DamagedRowException {
        DotSet retiredDots = log.clock().wholeBoots();
        if (retiredDots.isEmpty()) {
            return false;
        }
        DotSet shown = Row.dotsOf(delta.leaves()).intersect(retiredDots);
        return !shown.isEmpty() && !rows.row(delta.key()).dots().containsAll(shown);
    }

    /**
     * Stages the next step in the retirement of actors: promises; and when all replicas had promised, the floor,
     * together with new writes of the rows that show what discarded events did. Damaged rows are left to whoever mends
     * them.
     *
     * @param own who writes here; null while there is no boot
     * @param unapplied dots of the actors about which nothing may be promised yet
     */
    void retire(Retirements agreed, @Nullable Actor own, DotSet unapplied, long nowNanos, long wallMillis) {
        rows.answers().giveUpIf(covered -> RetiredActors.isOutdated(covered, partition, agreed));
        retired.learn(agreed, log.clock(), rows.writeIds().awaited(nowNanos).union(unapplied));
        for (Retirement retirement : retired.ready(log.clock())) {
            List<Key> showing;
            try {
                showing = rows.residuals(context -> !retirement.admits(partition, context));
            } catch (DamagedDataException e) {
                // The engine has noted it, and is rebuilt at the next start.
                return;
            }
            if (showing.isEmpty()
                    || (own != null && !isRetired(own) && showing.stream().allMatch(rows::mayRewrite))) {
                showing.forEach(key -> rewrite(key, own, wallMillis));
                recent.add(new Closed(
                        retirement.first(), log.clock().floorOf(retirement.node()), retirement.endOf(partition)));
                if (recent.size() > REMEMBERED) {
                    recent.removeFirst();
                }
                log.raiseFloor(retirement.first());
            }
        }
    }

    /**
     * It is recorded in the history of the key, because the record of a value that stays may be among the discarded.
     */
    private void rewrite(Key key, @Nullable Actor own, long wallMillis) {
        if (own == null) {
            return;
        }
        try {
            groups.keep(own, key, wallMillis);
            Row row = rows.row(key);
            history.rewrite(own, key, row, row.leaves(), wallMillis, false);
        } catch (DamagedRowException e) {
            // Its reader is told.
        }
    }

    /** See {@link ReplicaMaintenance#withFloors}. Any thread. */
    DotSet withFloors(FeedPosition position) {
        DotSet seen = position.seen();
        for (Closed closed : recent) {
            if (seen.floorOf(closed.first.node()) == closed.floor
                    && seen.before(closed.first).equals(closed.ends)
                    && position.shown().before(closed.first).isEmpty()) {
                seen = seen.union(DotSet.allBelow(closed.first));
            }
        }
        return seen;
    }
}
