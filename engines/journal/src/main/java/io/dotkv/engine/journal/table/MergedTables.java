package io.dotkv.engine.journal.table;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The contents of the memtables of different lanes, in the order of their keys. Lanes share no {@link KeyGroup}, so
 * only the groups have to be merged. Nothing is added to the tables any more. Any thread, also several at a time.
 */
public final class MergedTables {
    private static final byte[] START = {};

    private final DeletedRanges ranges = new DeletedRanges(new ArrayList<>());
    private final List<TableGroup> groups = new ArrayList<>();

    private record TableGroup(Memtable table, KeyGroup keys, DeletedRanges deleted) {
        void applyTo(Engine.Changes changes) {
            MemtableCursor cursor = new MemtableCursor(table, table.limit(), List.of(keys), deleted);
            for (byte[] key = cursor.seek(START); key != null; key = cursor.next()) {
                if (cursor.isValue()) {
                    changes.put(key, cursor.value());
                } else if (!deleted.covers(key)) {
                    changes.delete(key);
                }
            }
        }
    }

    public MergedTables(List<Memtable> tables) {
        byte[] end = RebuildKeys.endOfStorage();
        for (Memtable table : tables) {
            Collection<KeyGroup> all = table.groups().within(START, end);
            DeletedRanges deleted = table.groups().deletedWithin(all, START, end, table.limit());
            ranges.add(deleted);
            all.forEach(keys -> groups.add(new TableGroup(table, keys, deleted)));
        }
        groups.sort(Comparator.comparingInt(group -> group.keys.prefix()));
    }

    /** Carries the contents out as {@link Engine.Batch#sorted} describes it. */
    public void applyTo(Engine.Changes changes) {
        ranges.applyTo(changes);
        for (TableGroup group : groups) {
            if (changes.wants(group.keys.prefix())) {
                group.applyTo(changes);
            }
        }
    }

    /** The prefixes that divide the contents into parts of about equal size, for {@link Engine.Batch#splitAt}. */
    public List<Integer> splits(int maxParts, long minPartBytes) {
        long totalBytes =
                groups.stream().mapToLong(group -> group.keys.sizeBytes()).sum();
        int parts = Math.clamp(totalBytes / minPartBytes, 1, maxParts);
        List<Integer> splits = new ArrayList<>();
        long partBytes = 0;
        for (TableGroup group : groups) {
            if (splits.size() + 1 < parts && partBytes >= totalBytes / parts) {
                splits.add(group.keys.prefix());
                partBytes = 0;
            }
            partBytes += group.keys.sizeBytes();
        }
        return splits;
    }
}
