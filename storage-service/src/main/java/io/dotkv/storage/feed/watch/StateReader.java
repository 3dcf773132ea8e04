package io.dotkv.storage.feed.watch;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.feed.history.FeedBudget;
import io.dotkv.storage.replica.PullAnswer;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads one page of the state stream. The consumer is a passive replica: it gets the rows of the events that it lacks,
 * or all rows if the log does not have these events any more. Rows are read after the clock, so they are never older.
 */
final class StateReader {
    private final Replica replica;
    private final View view;
    private final PartitionStore store;
    private final FeedFilter filter;
    private final FeedBudget budget;
    private final Map<Key, KeyChange> changes = new LinkedHashMap<>();

    StateReader(Replica replica, View view, FeedFilter filter, FeedBudget budget) {
        this.replica = replica;
        this.view = view;
        this.store = new PartitionStore(replica.partition());
        this.filter = filter;
        this.budget = budget;
    }

    /** Called once. */
    FeedPage read(FeedPosition from) throws DamagedRowException {
        replica.maintenance().watched();
        DotSet clock = replica.reading().clock();
        if (from.snapshotAfter().equals(FeedPosition.BEGINNING.snapshotAfter())) {
            return page(false, clock, DotSet.EMPTY, snapshot(Bytes.EMPTY));
        }
        // This replica can show older states than the one before. What it lacks is delivered again when it has it.
        DotSet seen = replica.maintenance().withFloors(from).intersect(clock);
        DotSet missing = clock.minus(seen);
        DotSet next = PullAnswer.firstOf(missing, FeedBudget.RECORDS);
        Map<Dot, Key> logged = new LinkedHashMap<>();
        if (missing.hasFloors() || store.logRecords(view, next, (dot, key) -> logged.put(dot, key)) < next.size()) {
            return page(true, clock, DotSet.EMPTY, snapshot(Bytes.EMPTY));
        }
        List<Dot> delivered = new ArrayList<>();
        for (Map.Entry<Dot, Key> event : logged.entrySet()) {
            if (!budget.isSpent()) {
                add(event.getValue(), Optional.of(event.getKey()));
                delivered.add(event.getKey());
            }
        }
        return page(
                false,
                seen.union(DotSet.of(delivered)),
                from.seen().union(from.shown()),
                from.snapshotAfter().isPresent() ? snapshot(from.snapshotAfter().get()) : Optional.empty());
    }

    /** Adds the rows behind a key, at least one. Returns the last of them if there can be more. */
    private Optional<Bytes> snapshot(Bytes after) throws DamagedRowException {
        try (Cursor rows = store.rows(view, after, filter.prefix())) {
            while (rows.next()) {
                Key key = EngineKeys.keyOf(rows.key());
                add(key, Optional.empty());
                if (filter.isExact()) {
                    break;
                } else if (budget.isSpent()) {
                    return Optional.of(key.bytes());
                }
            }
        }
        return Optional.empty();
    }

    private void add(Key key, Optional<Dot> event) throws DamagedRowException {
        if (!filter.matches(key) || changes.containsKey(key)) {
            budget.spend(0);
            return;
        }
        KeyChange change = new KeyChange(key, Objects.requireNonNull(replica.read(key, false)), event, 0, false);
        changes.put(key, change);
        budget.spend(change.sizeBytes());
    }

    private FeedPage page(boolean isResync, DotSet seen, DotSet shownBefore, Optional<Bytes> snapshotAfter) {
        DotSet shown = shownBefore.minus(shownBefore.wholeBoots());
        for (KeyChange change : changes.values()) {
            DotSet context = change.row().context();
            shown = shown.union(context.minus(context.wholeBoots()));
        }
        return new FeedPage(
                replica.partition(),
                isResync,
                List.copyOf(changes.values()),
                new FeedPosition(seen, shown.minus(seen), snapshotAfter, 0));
    }
}
