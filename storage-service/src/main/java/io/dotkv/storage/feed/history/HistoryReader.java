package io.dotkv.storage.feed.history;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.HistoryRecord;
import io.dotkv.storage.api.feed.HistoryWatermark;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads one page of the event stream. It merges the records of all writers by time. Of each writer it reads only as far
 * as the replica has its events without a gap.
 *
 * <p>The time of the new position is that of the oldest record that is left, also behind a gap. A consumer needs a
 * resync when that record may have expired.
 */
public final class HistoryReader {
    private final PartitionId partition;
    private final View view;
    private final PartitionStore store;
    private final FeedFilter filter;
    private final FeedBudget budget;
    private final DotSet clock;
    private final DotSet base;
    private final List<Head> heads = new ArrayList<>();
    private long oldestBehindGapMillis = Long.MAX_VALUE;

    /** The next record of a writer. */
    private record Head(Dot dot, HistoryRecord record) {}

    /** @param clock events that the view has */
    public HistoryReader(PartitionId partition, DotSet clock, View view, FeedFilter filter, FeedBudget budget) {
        this.partition = partition;
        this.view = view;
        this.store = new PartitionStore(partition);
        this.filter = filter;
        this.budget = budget;
        this.clock = clock;
        this.base = clock.base();
    }

    /** Called once. Records are kept for {@code keepMillis} at most. */
    public FeedPage read(FeedPosition from, long wallMillis, long keepMillis)
            throws DamagedRowException, MalformedException {
        long keptMillis = wallMillis - keepMillis;
        boolean isResync = from.currentMillis() != 0
                && !from.hasEventsOf(clock)
                && from.currentMillis() < keptMillis - ExpiryIndex.GRACE_MILLIS / 2;
        long currentMillis = Math.max(from.currentMillis(), keptMillis);
        List<KeyChange> changes = new ArrayList<>();
        DotSet seen = from.seen();
        try (Cursor records = store.rows(view, Bytes.EMPTY, HistoryRecord.prefix(partition))) {
            boolean found = records.next();
            Key watermark = HistoryWatermark.key(partition);
            if (found && EngineKeys.keyOf(records.key()).equals(watermark)) {
                DotSet dropped = HistoryWatermark.of(PartitionStore.decode(watermark, records.value()));
                isResync |= !seen.containsAll(dropped);
                seen = seen.union(dropped);
                found = records.next();
            }
            if (found) {
                findHeads(records, seen);
            }
            for (Optional<Head> next = next(); next.isPresent() && !budget.isSpent(); next = next()) {
                Dot dot = next.get().dot;
                KeyChange change = next.get().record.change();
                heads.removeIf(head -> head.dot.equals(dot));
                budget.spend(change.sizeBytes());
                if (filter.matches(change.key())) {
                    changes.add(change);
                }
                seen = seen.union(DotSet.upTo(dot.actor(), dot.counter()));
                addHead(records, dot.actor(), dot.counter());
            }
        }
        long oldestMillis = heads.stream()
                .mapToLong(head -> head.record.change().wallMillis())
                .reduce(Math.min(wallMillis, oldestBehindGapMillis), Math::min);
        FeedPosition position = FeedPosition.after(seen.union(beforeHeads()), Math.max(currentMillis, oldestMillis));
        return new FeedPage(partition, isResync, changes, position.passing(from.shown()));
    }

    /** The events that have no record left to deliver. */
    private DotSet beforeHeads() {
        if (heads.isEmpty()) {
            return base;
        }
        DotSet done = DotSet.EMPTY;
        for (Actor actor : base.actors()) {
            long last = heads.stream()
                    .filter(head -> head.dot.actor().equals(actor))
                    .mapToLong(head -> head.dot.counter() - 1)
                    .findFirst()
                    .orElse(base.highest(actor));
            done = done.union(DotSet.upTo(actor, last));
        }
        return done;
    }

    private void findHeads(Cursor records, DotSet seen) throws DamagedRowException, MalformedException {
        boolean found = true;
        while (found) {
            Actor actor = HistoryRecord.dotOf(EngineKeys.keyOf(records.key())).actor();
            if (seen.floorOf(actor.node()) <= actor.boot()) {
                addHead(records, actor, seen.highest(actor));
            }
            found = records.seek(place(actor, Long.MAX_VALUE));
        }
    }

    private void addHead(Cursor records, Actor actor, long after) throws DamagedRowException, MalformedException {
        for (boolean found = records.seek(place(actor, after + 1)); found; found = records.next()) {
            Key key = EngineKeys.keyOf(records.key());
            Dot dot = HistoryRecord.dotOf(key);
            if (!dot.actor().equals(actor)) {
                return;
            }
            List<Leaf> leaves = PartitionStore.decode(key, records.value()).leaves();
            if (leaves.isEmpty()) {
                continue;
            }
            if (base.contains(dot)) {
                heads.add(new Head(dot, HistoryRecord.decode(leaves.getFirst())));
            } else {
                oldestBehindGapMillis =
                        Math.min(oldestBehindGapMillis, leaves.getFirst().time().millis());
            }
            return;
        }
    }

    private byte[] place(Actor actor, long counter) {
        return store.keys().row(HistoryRecord.key(partition, actor, counter));
    }

    private Optional<Head> next() {
        return heads.stream()
                .filter(head -> filter.mode() == FeedFilter.Mode.EVENTS || hasItsPast(head))
                .min(Comparator.comparingLong(head -> head.record.change().wallMillis()));
    }

    /** Whether all records of the writes before it are here, and none of them is still to be delivered. */
    private boolean hasItsPast(Head head) {
        DotSet past = head.record.past();
        return base.containsAll(past)
                && heads.stream()
                        .noneMatch(other -> !other.dot.equals(head.dot)
                                && (past.contains(other.dot) || past.highest(other.dot.actor()) > other.dot.counter()));
    }
}
