package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.DatabaseSize;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import java.util.ArrayList;
import java.util.List;

/** Counts the live keys and their expiries in the rows of a {@link KeySample} of one database. */
public final class DatabaseSample {

    private final long wallMillis;
    private long rows;
    private long keys;
    private long expiring;
    private double ttlMillis;

    private DatabaseSample(long wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** The databases that have keys, scaled from the held partitions to all. Reads the disk. */
    public static List<DatabaseSize> of(Engine engine, List<PartitionId> held, int partitions, long wallMillis) {
        boolean hasFurther =
                KeySample.of(engine, held, DatabaseKeys.PREFIX, (_, _) -> {}).keys() > 0;
        List<DatabaseSize> sizes = new ArrayList<>();
        for (int database = DatabaseSize.STRICT; database < (hasFurther ? DatabaseKeys.COUNT : 1); database++) {
            DatabaseSample sample = new DatabaseSample(wallMillis);
            Bytes prefix = database == DatabaseSize.STRICT ? KeySpace.KEYS.prefix() : DatabaseKeys.prefix(database);
            long allRows = KeySample.of(engine, held, prefix, sample::add).keys();
            if (sample.keys > 0) {
                double scale = (double) allRows / sample.rows * partitions / held.size();
                sizes.add(new DatabaseSize(
                        database,
                        Math.round(sample.keys * scale),
                        Math.round(sample.expiring * scale),
                        Math.round(sample.ttlMillis / Math.max(1, sample.expiring))));
            }
        }
        return sizes;
    }

    private void add(Key key, byte[] encoded) {
        rows++;
        try {
            Row row = Encoding.decodeRow(encoded);
            if (KeySpace.isGroup(key)) {
                Proposal.newest(List.of(row))
                        .ifPresent(newest -> newest.group()
                                .entries()
                                .values()
                                .forEach(entry ->
                                        count(entry.ttlMillis() == 0 ? 0 : newest.wallMillis() + entry.ttlMillis())));
            } else {
                row.liveAt(wallMillis).leaves().stream()
                        .min(Leaf.NEWEST_FIRST)
                        .ifPresent(leaf -> count(leaf.expiresMillis()));
            }
        } catch (MalformedException damaged) {
            count(0);
        }
    }

    private void count(long expiresMillis) {
        keys += expiresMillis == 0 || expiresMillis > wallMillis ? 1 : 0;
        expiring += expiresMillis > wallMillis ? 1 : 0;
        ttlMillis += (double) Math.max(0, expiresMillis - wallMillis);
    }
}
