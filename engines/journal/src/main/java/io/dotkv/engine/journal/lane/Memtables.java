package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.EncodedBatch;
import io.dotkv.engine.journal.table.Memtable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * The memtables of all lanes. What readers see of them is one list that never changes, and a batch becomes visible by
 * replacing that list. So a reader sees all of a batch or nothing, whatever lanes it has.
 *
 * <p>Any thread reads, without a lock. {@link Lanes} decides who may change them.
 */
final class Memtables {
    private final int count;
    private final MemtableBudget budget;

    /** By lane. Empty when the engine is closed. */
    private final AtomicReference<List<LaneTables>> present;

    Memtables(int count, MemtableBudget budget) {
        this.count = count;
        this.budget = budget;
        this.present = new AtomicReference<>(IntStream.range(0, count)
                .mapToObj(_ -> new LaneTables(budget.newTable(0), 0, null))
                .toList());
    }

    int count() {
        return count;
    }

    /** The tables of all lanes at one moment. Pin them before you read them. */
    List<LaneTables> all() {
        List<LaneTables> all = present.get();
        if (all.isEmpty()) {
            throw Checkpoints.closed();
        }
        return all;
    }

    /** The present tables of a lane; unpin them. */
    LaneTables pin(int lane) {
        LaneTables tables = all().get(lane);
        while (!tables.pin()) {
            tables = all().get(lane);
        }
        return tables;
    }

    /** Adds a batch and makes it visible. The caller is the only writer of these lanes, which have all its keys. */
    void add(EncodedBatch batch, BitSet lanes) {
        List<LaneTables> before = all();
        Memtable.add(
                batch, prefix -> before.get(Routing.laneOfPrefix(prefix, count)).open());
        present.updateAndGet(all -> {
            List<LaneTables> after = new ArrayList<>(all);
            for (int lane = lanes.nextSetBit(0); lane >= 0; lane = lanes.nextSetBit(lane + 1)) {
                LaneTables tables = all.get(lane);
                after.set(lane, new LaneTables(tables.open(), tables.open().limit(), tables.sealed()));
            }
            return after;
        });
    }

    /** Whether the open tables are to be sealed. They share their room, so one busy lane can use all of it. */
    boolean areFull() {
        long bytes = 0;
        for (LaneTables tables : all()) {
            long size = tables.open().sizeBytes();
            if (size >= MemtableBudget.MAX_TABLE_BYTES) {
                return true;
            }
            bytes += size;
        }
        return bytes >= budget.openBytes();
    }

    /** Gives each lane a new open table, and returns the old ones. Nobody writes, and no table is sealed. */
    List<Memtable> seal() {
        List<Memtable> full = all().stream().map(LaneTables::open).toList();
        present.set(full.stream()
                .map(table -> new LaneTables(budget.newTable(table.keys()), 0, table))
                .toList());
        return full;
    }

    /** Drops the sealed tables, which the engine behind has by now. */
    void release(List<Memtable> sealed) {
        present.updateAndGet(all -> all.stream()
                .map(tables -> new LaneTables(tables.open(), tables.limit(), null))
                .toList());
        sealed.forEach(budget::retire);
    }

    long sizeBytes() {
        return all().stream().mapToLong(LaneTables::sizeBytes).sum();
    }

    /** Drops all tables. Nobody writes. */
    void close() {
        present.getAndSet(List.of()).forEach(LaneTables::unpin);
    }
}
