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
    private final LaneTables[] tables;
    private final int[] states;
    private final T behind;
    private final AtomicInteger users = new AtomicInteger(1);

    private PinnedView(LaneTables[] tables, int[] states, T behind) {
        this.tables = tables;
        this.states = states;
        this.behind = behind;
    }

    /** With one user. */
    static <T> PinnedView<T> of(List<Lane> lanes, Supplier<T> opening, Consumer<T> closing) {
        while (true) {
            LaneTables[] tables = new LaneTables[lanes.size()];
            PinnedView<T> view = null;
            try {
                for (int index = 0; index < tables.length; index++) {
                    tables[index] = lanes.get(index).pin();
                }
                int[] states = statesOf(tables);
                T behind = opening.get();
                try {
                    view = arePresent(tables, lanes) ? new PinnedView<>(tables, states, behind) : null;
                } finally {
                    if (view == null) {
                        closing.accept(behind);
                    }
                }
            } finally {
                if (view == null) {
                    unpin(tables);
                }
            }
            if (view != null) {
                return view;
            }
        }
    }

    /** Reads until two passes agree, so that all are of one moment. */
    private static int[] statesOf(LaneTables[] tables) {
        int[] states = new int[tables.length];
        for (boolean isChanged = true; isChanged; ) {
            isChanged = false;
            for (int index = 0; index < tables.length; index++) {
                int state = tables[index].open().limit();
                isChanged |= state != states[index];
                states[index] = state;
            }
        }
        return states;
    }

    /**
     * While a lane keeps its tables, the engine behind gets nothing newer than they are. An empty open table can stay
     * while the sealed one goes, and a direct write follows.
     */
    private static boolean arePresent(LaneTables[] tables, List<Lane> lanes) {
        for (int index = 0; index < tables.length; index++) {
            if (!lanes.get(index).tables().equals(tables[index])) {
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
            return tables[index].get(key, hash.of(key), states[index]);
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
            for (int each = 0; each < tables.length; each++) {
                if (index == each || index == Routing.SEVERAL) {
                    cursor = tables[each].over(cursor, from, to, states[each]);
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
            unpin(tables);
        }
    }

    private static void unpin(@Nullable LaneTables[] tables) {
        for (LaneTables each : tables) {
            if (each != null) {
                each.unpin();
            }
        }
    }
}
