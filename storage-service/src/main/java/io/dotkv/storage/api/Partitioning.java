package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.storage.api.feed.HistoryRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Assigns keys to partitions, by the {@link PartitionRule} of their database. Any client can compute it.
 *
 * <ul>
 *   <li>By key, the partition is the top bits of the first 64 bits of the 128-bit MurmurHash3 (x64 variant, seed 0) of
 *       the stored key, read as a little-endian number. Strict keys and internal rows are always assigned like this.
 *   <li>By slot, it is the top bits of the 14 bits of the name's hash slot.
 *   <li>By database, it is the number of the database, modulo the number of partitions.
 * </ul>
 *
 * <p>The rows of a large collection or a pending pop are in the partition of its key.
 *
 * @param partitions how many there are, a power of two
 */
public record Partitioning(int partitions, PartitionRules rules) {
    public Partitioning {
        if (partitions < 1 || partitions > PartitionId.MAX_PARTITIONS || Integer.bitCount(partitions) != 1) {
            throw new IllegalArgumentException("the number of partitions is a power of two up to "
                    + PartitionId.MAX_PARTITIONS + ", not " + partitions);
        }
    }

    /** With all databases partitioned by key. */
    public Partitioning(int partitions) {
        this(partitions, PartitionRules.BY_KEY);
    }

    public PartitionId partitionOf(Key key) {
        if (partitions == 1) {
            return new PartitionId(0);
        }
        if (!key.isReserved()) {
            return partitionOf(key, 0);
        }
        if (HistoryRecord.isOfHistory(key)) {
            return new PartitionId(HistoryRecord.partitionOf(key) % partitions);
        }
        ElementRows collection = ElementRows.of(key);
        PopRow pop = PopRow.of(key);
        Key owner = collection != null ? collection.owner() : pop != null ? pop.owner() : key;
        return owner.isInternal() ? byHash(owner) : partitionOf(owner, DatabaseKeys.databaseOf(owner));
    }

    private PartitionId partitionOf(Key key, int database) {
        return switch (rules.of(database)) {
            case KEY -> byHash(key);
            case SLOT ->
                partitionOfSlot(RedisSlots.of(key.bytes().array(), database == 0 ? 0 : DatabaseKeys.PREFIX_BYTES));
            case DATABASE -> partitionOfDatabase(database);
        };
    }

    /** A name of a database for each partition that can have its keys, in the order of the partitions. */
    public List<Bytes> nameInEachPartition(int database) {
        int count = switch (rules.of(database)) {
            case KEY -> partitions;
            case SLOT -> Math.min(partitions, RedisSlots.COUNT);
            case DATABASE -> 1;
        };
        SortedMap<PartitionId, Bytes> names = new TreeMap<>();
        for (int number = 0; names.size() < count; number++) {
            Bytes name = Bytes.utf8("flush:" + number);
            names.putIfAbsent(partitionOf(new Key(DatabaseKeys.stored(database, name))), name);
        }
        return List.copyOf(names.values());
    }

    /** The partition of a hash slot, in all databases that are partitioned by slot. */
    public PartitionId partitionOfSlot(int slot) {
        return new PartitionId(slot * partitions / RedisSlots.COUNT);
    }

    /** The partition of a database that is partitioned by database. */
    public PartitionId partitionOfDatabase(int database) {
        return new PartitionId(database % partitions);
    }

    private PartitionId byHash(Key key) {
        long hash = Murmur3.of(key.bytes().array()).first();
        return new PartitionId((int) (hash >>> (64 - Integer.numberOfTrailingZeros(partitions))));
    }
}
