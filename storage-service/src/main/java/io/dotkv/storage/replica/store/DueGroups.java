package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The groups of strict keys that are due now or within two seconds. It reads the marks of the {@link ExpiryIndex} ahead
 * of their time, by the own wall clock alone. That is safe, because it only makes the proposer look at a group.
 *
 * <p>The shard's thread; {@link #take} from any.
 */
public final class DueGroups {
    private static final int MOST_GROUPS = 256;
    private static final long AHEAD_MILLIS = 2_000;

    /** Older marks are found by the sweep of the index. */
    private static final long BEHIND_MILLIS = 30_000;

    /** The proposer's monotonic clock must have passed the time too, and both clocks are rounded. */
    private static final long ROUNDING_MILLIS = 5;

    private final EngineKeys keys;
    private final View view;
    private final Map<Key, Long> dueMillis = new LinkedHashMap<>();

    /** The marks before this one have been read. */
    private byte[] next;

    DueGroups(EngineKeys keys, View view) {
        this.keys = keys;
        this.view = view;
        this.next = keys.due(0, Bytes.EMPTY);
    }

    /** Moves up to so many groups that are due to a list. */
    public synchronized void take(long wallMillis, List<Key> into, int limit) {
        int left = limit;
        for (Iterator<Map.Entry<Key, Long>> all = dueMillis.entrySet().iterator(); left > 0 && all.hasNext(); ) {
            Map.Entry<Key, Long> group = all.next();
            if (group.getValue() + ROUNDING_MILLIS <= wallMillis) {
                into.add(group.getKey());
                all.remove();
                left--;
            }
        }
    }

    /** Adds a group unless there is no room. Returns whether it has it. */
    private synchronized boolean offer(Key row, long millis) {
        if (dueMillis.size() >= MOST_GROUPS && !dueMillis.containsKey(row)) {
            return false;
        }
        dueMillis.merge(row, millis, Math::min);
        return true;
    }

    /** The mark of a row has moved; 0 stands for no mark. */
    void moved(Key row, long fromMillis, long toMillis) {
        if (!KeySpace.isGroup(row)) {
            return;
        }
        synchronized (this) {
            dueMillis.remove(row, fromMillis);
        }
        byte[] mark = keys.due(toMillis, row.bytes());
        if (toMillis != 0 && isBefore(mark, next) && !offer(row, toMillis)) {
            next = mark;
        }
    }

    /**
     * Reads up to so many marks that are due soon, and returns how many. The index has none before {@code first}.
     */
    int lookAhead(long wallMillis, byte[] first, int limit) {
        byte[] end = keys.due(wallMillis + AHEAD_MILLIS, Bytes.EMPTY);
        byte[] from = later(later(next, first), keys.due(Math.max(0, wallMillis - BEHIND_MILLIS), Bytes.EMPTY));
        next = end;
        return isBefore(from, end) ? read(from, end, limit) : 0;
    }

    /** Moves {@link #next} back to the first mark that it leaves unread. */
    private int read(byte[] from, byte[] end, int limit) {
        int read = 0;
        try (Cursor marks = view.scan(from, end)) {
            for (; marks.next(); read++) {
                ExpiryIndex.Mark mark = EngineKeys.markOf(marks.key());
                if (read == limit || (KeySpace.isGroup(mark.key()) && !offer(mark.key(), mark.millis()))) {
                    next = marks.key();
                    break;
                }
            }
        } catch (DamagedDataException e) {
            // The engine has noted it, and is rebuilt at the next start.
        }
        return read;
    }

    private static byte[] later(byte[] one, byte[] other) {
        return isBefore(one, other) ? other : one;
    }

    private static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0;
    }
}
