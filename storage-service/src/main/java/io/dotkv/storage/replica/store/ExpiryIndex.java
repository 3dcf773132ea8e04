package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a replica in the order in which something in them expires. Each such row has a mark at that time or is
 * overdue with a later one. Its leaves that expire later have marks too, so that each expiry can be told in time. A row
 * that was overwritten unread leaves a mark behind, which goes when it is due.
 *
 * <p>One thread.
 */
public final class ExpiryIndex {
    /** A leaf stays so long after its expiry, for nodes whose clocks are behind. */
    public static final long GRACE_MILLIS = 10_000;

    /**
     * The time of the mark of a row that has lost a renewed leaf, which other replicas may still have, or that has an
     * idle cancel.
     */
    public static final long RESTATE = 1;

    private final EngineKeys keys;
    private final View view;
    private final DueGroups groups;
    private Engine.Batch staged = new Engine.Batch();

    /** No mark is before this one. Starting here skips the marks that the engine has not yet compacted away. */
    private byte[] first;

    /** A row to look at from this wall time on. */
    public record Mark(long millis, Key key) {}

    public ExpiryIndex(EngineKeys keys, View view) {
        this.keys = keys;
        this.view = view;
        this.groups = new DueGroups(keys, view);
        this.first = keys.due(0, Bytes.EMPTY);
    }

    /** When something in a row is due first; 0 for never. */
    public static long dueMillis(Key key, Row row) {
        if (!KeySpace.isGroup(key)) {
            return dueMillis(new DueLeaves(row).firstMillis());
        }
        long earliest = 0;
        for (Leaf leaf : row.leaves()) {
            long due = Proposal.dueMillis(leaf.payload());
            earliest = due > 0 && (earliest == 0 || due < earliest) ? due : earliest;
        }
        return earliest;
    }

    /** When a value with this expiry is due; 0 for never. */
    public static long dueMillis(long expiresMillis) {
        return expiresMillis == 0 ? 0 : expiresMillis + GRACE_MILLIS;
    }

    /**
     * Stages the marks of a row that changes.
     *
     * @param dueBeforeMillis when the old row was due first; 0 for never, or if that is not known
     * @param before null if it was not read
     */
    public void move(Key key, long dueBeforeMillis, @Nullable Row before, Row after) {
        long dueMillis = dueMillis(key, after);
        SortedSet<Long> had = laterMillis(key, before, dueBeforeMillis);
        SortedSet<Long> has = laterMillis(key, after, dueMillis);
        // A folder of format 5 has only the first mark of a row. So that one is put even if it was a later one before.
        had.forEach(millis -> move(key, has.contains(millis) ? 0 : millis, 0));
        move(key, dueBeforeMillis, dueMillis);
        has.forEach(millis -> move(key, 0, had.contains(millis) ? 0 : millis));
    }

    /** When leaves of an ordinary row are due after the first ones. */
    private static SortedSet<Long> laterMillis(Key key, @Nullable Row row, long firstMillis) {
        if (row == null || firstMillis == 0 || row.leaves().size() < 2 || KeySpace.isGroup(key)) {
            return Collections.emptySortedSet();
        }
        SortedSet<Long> later = new TreeSet<>();
        for (Leaf leaf : row.leaves()) {
            if (dueMillis(leaf.expiresMillis()) > firstMillis && !CancelLeaves.isReset(leaf)) {
                later.add(dueMillis(leaf.expiresMillis()));
            }
        }
        return later;
    }

    /** Stages that the mark of a row moves; 0 stands for no mark. */
    public void move(Key key, long fromMillis, long toMillis) {
        if (fromMillis != toMillis) {
            groups.moved(key, fromMillis, toMillis);
        }
        if (fromMillis != toMillis && fromMillis != 0) {
            staged.delete(keys.due(fromMillis, key.bytes()));
        }
        if (fromMillis != toMillis && toMillis != 0) {
            byte[] mark = keys.due(toMillis, key.bytes());
            staged.put(mark, new byte[0]);
            first = Arrays.compareUnsigned(mark, first) < 0 ? mark : first;
        }
    }

    /** The groups of strict keys that are due soon. Any thread. */
    public DueGroups groups() {
        return groups;
    }

    /** Finds the groups that are due soon among up to so many marks. Returns how many it has read. */
    public int lookAhead(long wallMillis, int limit) {
        return staged.isEmpty() ? groups.lookAhead(wallMillis, first, limit) : 0;
    }

    /** False if it is known to have no mark up to this time. Reads nothing. */
    public boolean mayHaveMarkUpTo(long millis) {
        return Arrays.compareUnsigned(first, keys.due(millis + 1, Bytes.EMPTY)) < 0;
    }

    /** The first marks up to a time. The caller moves each of them. */
    public List<Mark> take(long upToMillis, int limit) {
        if (!staged.isEmpty() || !mayHaveMarkUpTo(upToMillis)) {
            return List.of();
        }
        List<Mark> due = new ArrayList<>();
        try (Cursor marks = view.scan(first, end())) {
            while (marks.next()) {
                Mark mark = EngineKeys.markOf(marks.key());
                if (mark.millis > upToMillis || due.size() >= limit) {
                    first = marks.key();
                    return due;
                }
                due.add(mark);
            }
        }
        first = end();
        return due;
    }

    /** The caller has not got to this mark and those behind it. */
    public void putBack(Mark mark) {
        byte[] place = keys.due(mark.millis, mark.key.bytes());
        first = Arrays.compareUnsigned(place, first) < 0 ? place : first;
    }

    /** Whether it is known to have no marks. */
    public boolean isEmpty() {
        return staged.isEmpty() && Arrays.equals(first, end());
    }

    private byte[] end() {
        return keys.due(Long.MAX_VALUE, Bytes.EMPTY);
    }

    public boolean isChanged() {
        return !staged.isEmpty();
    }

    public void addTo(Engine.Batch batch) {
        if (isChanged()) {
            staged.applyTo(batch);
            staged = new Engine.Batch();
        }
    }
}
