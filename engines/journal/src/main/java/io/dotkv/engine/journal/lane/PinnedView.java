package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.KeyHash;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.EngineException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One state of the memtables of some lanes, and a snapshot or cursor of the engine behind that belongs under it: that
 * has all which is older than the tables, and nothing that is newer than the state. It may have the sealed tables as
 * well, since laying a table over itself changes nothing.
 *
 * <p>Any thread.
 */
final class PinnedView<T> {
    private final List<LaneTables> tables;
    private final T behind;
    private final AtomicInteger users = new AtomicInteger(1);

    private PinnedView(List<LaneTables> tables, T behind) {
        this.tables = tables;
        this.behind = behind;
    }

    /**
     * With one user.
     *
     * @param lane the only one that it is to show, or {@link Routing#SEVERAL} for all
     */
    static <T> PinnedView<T> of(Memtables memtables, int lane, Supplier<T> opening, Consumer<T> closing) {
        while (true) {
            List<LaneTables> tables = presentIn(memtables, lane);
            PinnedView<T> view = null;
            int pinned = 0;
            try {
                while (pinned < tables.size() && tables.get(pinned).pin()) {
                    pinned++;
                }
                if (pinned < tables.size()) {
                    continue;
                }
                T behind = opening.get();
                try {
                    view = areSame(tables, presentIn(memtables, lane)) ? new PinnedView<>(tables, behind) : null;
                } finally {
                    if (view == null) {
                        closing.accept(behind);
                    }
                }
            } finally {
                if (view == null) {
                    tables.subList(0, pinned).forEach(LaneTables::unpin);
                }
            }
            if (view != null) {
                return view;
            }
        }
    }

    private static List<LaneTables> presentIn(Memtables memtables, int lane) {
        List<LaneTables> all = memtables.all();
        return lane == Routing.SEVERAL ? all : List.of(all.get(lane));
    }

    /**
     * While a lane keeps its tables, the engine behind gets nothing newer than they are. An empty open table can stay
     * while the sealed one goes, and a direct write follows.
     */
    private static boolean areSame(List<LaneTables> tables, List<LaneTables> present) {
        for (int index = 0; index < tables.size(); index++) {
            if (!present.get(index).hasTablesOf(tables.get(index))) {
                return false;
            }
        }
        return true;
    }

    T behind() {
        return behind;
    }

    /** What the tables of the lane with this index say, as {@link LaneTables#get}. */
    byte @Nullable [] get(int index, byte[] key, KeyHash hash) {
        enter();
        try {
            return tables.get(index).get(key, hash.of(key));
        } finally {
            leave();
        }
    }

    /**
     * A cursor that is a user until it is closed.
     *
     * @param index of the only lane that has keys in the range, or {@link Routing#SEVERAL}
     */
    Cursor scan(int index, byte[] from, byte[] to, Function<T, Cursor> older) {
        enter();
        try {
            Cursor cursor = older.apply(behind);
            for (int each = 0; each < tables.size(); each++) {
                if (index == each || index == Routing.SEVERAL) {
                    cursor = tables.get(each).over(cursor, from, to);
                }
            }
            return new PinningCursor(cursor, this::leave);
        } catch (RuntimeException | Error e) {
            leave();
            throw e;
        }
    }

    private void enter() {
        if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new EngineException("the snapshot is closed");
        }
    }

    /** After the last user the memory of the tables may be used again. */
    void leave() {
        if (users.decrementAndGet() == 0) {
            tables.forEach(LaneTables::unpin);
        }
    }
}
