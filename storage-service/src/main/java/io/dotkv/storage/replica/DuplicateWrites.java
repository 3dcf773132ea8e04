package io.dotkv.storage.replica;

import com.google.common.base.Suppliers;
import com.google.common.collect.Multimaps;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.types.Addition;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.replica.retry.DuplicateWriteRules;
import io.dotkv.storage.replica.retry.Rivals;
import io.dotkv.storage.replica.retry.WriteIdTable;
import io.dotkv.storage.replica.retry.WriteRecord;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Applies {@link DuplicateWriteRules} to writes that have events of several attempts.
 *
 * <p>One thread, the shard's.
 */
final class DuplicateWrites {
    /** A node that has not sent an event or a name by then may not come back. */
    private static final long MOST_WAIT_MILLIS = 30_000;

    private final RowWriter rows;
    private final WriteIdTable writes;
    private final PeerProgress peers;
    private final HistoryWriter history;
    /** Since when the removal of the superseded attempts of each write has been put off. */
    private Map<WriteId, Long> waiting = Map.of();

    /** @param sinceMillis when its removal was first put off, or the present time */
    private record Unsettled(WriteId name, Key key, long sinceMillis, Supplier<Rivals> rivals) {}

    DuplicateWrites(RowWriter rows, PeerProgress peers, HistoryWriter history) {
        this.history = history;
        this.rows = rows;
        this.writes = rows.writes();
        this.peers = peers;
    }

    /** Stages what is to be done. */
    void settle(Actor own, long wallMillis) {
        Map<WriteId, Long> before = waiting;
        waiting = new LinkedHashMap<>();
        writes.unsettled().forEach((key, names) -> {
            try {
                Supplier<Rivals> rivals = Suppliers.memoize(() -> writes.rivals(key));
                for (WriteId name : names) {
                    settle(own, wallMillis, new Unsettled(name, key, before.getOrDefault(name, wallMillis), rivals));
                }
            } catch (DamagedRowException | DamagedDataException e) {
                // The reader of the row is told, and the engine has noted its damage.
            }
        });
    }

    private void settle(Actor own, long wallMillis, Unsettled write) throws DamagedRowException {
        WriteId name = write.name;
        Key key = write.key;
        WriteRecord record = writes.find(name);
        Optional<DuplicateWriteRules> rules = DuplicateWriteRules.of(record);
        if (rules.isEmpty()) {
            writes.settled(name);
            return;
        }
        Row row = rows.row(key);
        List<Dot> going = rules.get().superseded(row, write.rivals);
        boolean isPatient = Math.abs(wallMillis - write.sinceMillis) < MOST_WAIT_MILLIS;
        boolean waits = !going.isEmpty()
                && !rules.get().haveReplacedNothing(going)
                && ((isPatient && mayMissRivals(row)) || mayMeetRemoval(row, going));
        if (waits) {
            waiting.put(name, write.sinceMillis);
        } else if (!going.isEmpty()) {
            for (List<Dot> attempt :
                    Multimaps.asMap(Multimaps.index(going, Dot::actor)).values()) {
                remove(own, wallMillis, write, attempt);
            }
        }
        List<Addition> additions = writes.additions(record);
        Optional<WriteRecord.Try> toGiveBack = rules.get().toGiveBack(own.node());
        boolean givesBack = !additions.isEmpty() && toGiveBack.isPresent();
        if (givesBack && peers.isWithMajority(rules.get().first())) {
            // First, so that an unreadable record in between lets no addition be given back twice.
            writes.change(name, record.withAdditions(List.of(), record.epoch()));
            for (Addition addition : additions) {
                giveBack(own, wallMillis, key, addition, toGiveBack.get());
            }
            givesBack = false;
        }
        if (!givesBack && !waits) {
            writes.settled(name);
        }
    }

    /** Whether events that have changed the row, or the names of any events, are still to come. */
    private boolean mayMissRivals(Row row) {
        return !rows.clock().containsAll(row.context())
                || !rows.writeIds().unknown().isEmpty();
    }

    /**
     * Whether the leaves would go in favour of a value that a rival has replaced elsewhere, where the rival goes in
     * turn. If both replicas wait until a majority has what they remove, one of them learns of the other's leaf first.
     */
    private boolean mayMeetRemoval(Row row, List<Dot> going) {
        Set<Bytes> paths = new LinkedHashSet<>();
        going.forEach(dot -> row.leaf(dot).ifPresent(leaf -> paths.add(leaf.path())));
        return row.leaves().stream().anyMatch(leaf -> !going.contains(leaf.dot()) && paths.contains(leaf.path()))
                && !peers.isWithMajority(DotSet.of(going), rows.clock());
    }

    /** Removes leaves of one attempt. The first such event has a name, by which all replicas learn of the removal. */
    private void remove(Actor own, long wallMillis, Unsettled write, List<Dot> going) throws DamagedRowException {
        Row row = rows.row(write.key);
        WriteId removal = write.name.ofRemoval(going.getFirst().actor());
        if (writes.find(removal).tries().isEmpty()) {
            rows.writeIds().begin(List.of(history.next(own, write.key)), removal);
        }
        List<Leaf> staying = row.leaves().stream()
                .filter(leaf -> !going.contains(leaf.dot()))
                .toList();
        history.rewrite(own, write.key, row, staying, wallMillis, false);
        rows.writeIds().end();
    }

    private void giveBack(Actor own, long wallMillis, Key key, Addition addition, WriteRecord.Try mine)
            throws DamagedRowException {
        Row row = rows.row(key);
        WriteRecord resets = writes.find(WriteId.ofReset(key, addition.path()));
        if (!DuplicateWriteRules.isStillCounted(mine, addition, row, resets)
                || isCleared(key, mine.dot(addition.step()))) {
            return;
        }
        HybridTime newest =
                row.leaves().stream().map(Leaf::time).max(HybridTime::compareTo).orElseThrow();
        // The share that is corrected keeps its expiry.
        long expiresMillis = row.leaves().stream()
                .filter(leaf -> leaf.path().equals(addition.path())
                        && leaf.dot().actor().node() == own.node())
                .mapToLong(Leaf::expiresMillis)
                .reduce(0, (earlier, later) -> later);
        try {
            Delta delta = new Update(addition.inverse().steps(), expiresMillis)
                    .draft(key, row.fill(rows.clock()), history.next(own, key), newest, 0)
                    .delta(peers.everywhere(rows.clock()));
            rows.join(history.record(delta, row, wallMillis, false), row);
        } catch (ImpossibleChangeException e) {
            // The share is at the end of its range.
        }
    }

    /** Whether a clear mark has deleted a leaf of an element row. A new share would bring the element back. */
    private boolean isCleared(Key key, Dot dot) throws DamagedRowException {
        ElementRows collection = ElementRows.of(key);
        return collection != null
                && LargeCollections.cleared(rows.row(collection.control())).contains(dot);
    }
}
