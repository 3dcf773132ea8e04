package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.EncodedBatch;
import io.dotkv.engine.journal.table.KeyHash;
import io.dotkv.engine.journal.table.Memtable;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.EngineStatistic;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One journal, and memtables for each shard, in front of another engine. That one gets few, large, sorted batches from
 * one thread at a time, and always has a prefix of what was written.
 *
 * <p>A batch costs an append to the journal and inserts into hash tables, whatever lanes its keys have. Batches that
 * are written at the same time share an append and its sync. A crash leaves a prefix of the batches, in the order of
 * the calls, with all up to the last synced one. A batch that is {@linkplain Routing#isDirect direct} is rare, and
 * slow: it waits for a checkpoint. If the engine behind is not durable, there is no journal.
 *
 * <p>Any thread.
 */
public final class JournaledEngine extends ForwardingEngine {
    /** Where in its disk the journal is, in a folder with its {@linkplain JournalPosition number}. */
    public static final String FOLDER = "journal";

    private static final Logger LOG = LoggerFactory.getLogger(JournaledEngine.class);

    /** From here on the engine behind has the records of engines. */
    private static final byte[] HIDDEN = RebuildKeys.recordOfEngine(0, 0);

    private final Engine behind;
    private final MemtableBudget budget;
    private final Checkpoints checkpoints;
    private final Lanes lanes;
    private final Memtables tables;
    private final Object largeWrites = new Object();
    private final AtomicBoolean closed = new AtomicBoolean();

    private JournaledEngine(Engine behind, MemtableBudget budget, Checkpoints checkpoints, Lanes lanes) {
        super(behind);
        this.behind = behind;
        this.budget = budget;
        this.checkpoints = checkpoints;
        this.lanes = lanes;
        this.tables = lanes.tables();
    }

    /**
     * Replays the journal. If that succeeds, the engine behind is closed with this one.
     *
     * @param shards how many threads write, each to the partitions whose number leaves the same remainder
     * @param memtableBytes for all lanes together
     */
    public static JournaledEngine open(Engine behind, JournalPorts ports, int shards, long memtableBytes) {
        MemtableBudget budget = new MemtableBudget(
                memtableBytes, shards, new KeyHash(ports.random().nextLong()));
        Checkpoints checkpoints = new Checkpoints(behind, ports, shards);
        Lanes lanes = new Lanes(shards, budget, checkpoints);
        try {
            if (behind.isDurable()) {
                new LaneRecovery(behind, ports, budget, checkpoints, lanes).open();
            }
            checkpoints.lookAtDisk();
            return new JournaledEngine(behind, budget, checkpoints, lanes);
        } catch (IOException | RuntimeException e) {
            checkpoints.close();
            lanes.close();
            budget.close();
            throw e instanceof RuntimeException unchecked
                    ? unchecked
                    : new EngineException("cannot open the journal in " + ports.disk() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] value = inTables(key);
        return Memtable.isUnknown(value) ? behind.get(key) : value;
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        byte[] value = inTables(key);
        return Memtable.isUnknown(value) ? behind.getCached(key) : value;
    }

    @Override
    public void preload(byte[] key) {
        if (Memtable.isUnknown(inTables(key))) {
            behind.preload(key);
        }
    }

    private byte @Nullable [] inTables(byte[] key) {
        LaneTables pinned = tables.pin(Routing.laneOf(key, tables.count()));
        try {
            return pinned.get(key, budget.hash().of(key));
        } finally {
            pinned.unpin();
        }
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        byte[] end = visible(to);
        int lane = Routing.laneOf(from, end, tables.count());
        PinnedView<Cursor> view = PinnedView.of(tables, lane, () -> behind.scan(from, end), Cursor::close);
        try {
            return view.scan(Routing.SEVERAL, from, end, older -> older);
        } finally {
            view.leave();
        }
    }

    private static byte[] visible(byte[] to) {
        return Arrays.compareUnsigned(to, HIDDEN) > 0 ? HIDDEN : to;
    }

    @Override
    public Snapshot snapshot() {
        return new JournaledSnapshot(PinnedView.of(tables, Routing.SEVERAL, behind::snapshot, Snapshot::close));
    }

    private final class JournaledSnapshot implements Snapshot {
        private final PinnedView<Snapshot> view;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        JournaledSnapshot(PinnedView<Snapshot> view) {
            this.view = view;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            byte[] value = view.get(Routing.laneOf(key, tables.count()), key, budget.hash());
            return Memtable.isUnknown(value) ? view.behind().get(key) : value;
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            byte[] end = visible(to);
            return view.scan(Routing.laneOf(from, end, tables.count()), from, end, older -> older.scan(from, end));
        }

        @Override
        public void close() {
            if (!isClosed.getAndSet(true)) {
                view.leave();
                view.behind().close();
            }
        }
    }

    @Override
    public void write(Batch batch, boolean sync) {
        Routing routing = Routing.of(batch, tables.count());
        if (routing.isDirect()) {
            writeDirectly(batch);
        } else if (!routing.lanes().isEmpty()) {
            writeTo(routing.lanes(), batch, sync);
        } else if (sync) {
            sync();
        }
    }

    /**
     * Tables that are not full take a batch of any size. So large batches enter one at a time, and only while all
     * tables together are within the budget. They would wait for the single writer of checkpoints anyway.
     */
    private void writeTo(BitSet changed, Batch batch, boolean sync) {
        if (batch.sizeBytes() <= budget.usualOpenBytes() / tables.count() / 2) {
            lanes.write(batch, changed, sync);
            return;
        }
        synchronized (largeWrites) {
            if (tables.sizeBytes() > budget.limitBytes()) {
                checkpoints.stalling(lanes::flush);
            }
            lanes.write(batch, changed, sync);
        }
    }

    private void writeDirectly(Batch batch) {
        checkpoints.checkSound();
        EncodedBatch encoded = new EncodedBatch();
        encoded.encode(batch);
        lanes.withEmptyTables(() -> {
            Memtable sorter = budget.newTable(0);
            try {
                Memtable.add(encoded, _ -> sorter);
                checkpoints.write(List.of(sorter), _ -> {});
            } finally {
                sorter.unpin();
            }
        });
    }

    @Override
    public void sync() {
        checkpoints.checkSound();
        if (behind.hasFailed()) {
            // It refuses the sync with the cause, such as a failed merge.
            behind.sync();
        }
        lanes.sync();
    }

    @Override
    public boolean isStalled() {
        return checkpoints.isStalled();
    }

    /** What was removed frees nothing while it is in a memtable, and a full engine gets too few writes to fill one. */
    @Override
    public @Nullable String whyFull() {
        checkpoints.lookAtDisk();
        String why = behind.whyFull();
        if (why != null) {
            lanes.checkpointSoon();
        }
        return why;
    }

    /** As of the last checkpoint or {@link #whyFull}. */
    @Override
    public boolean isDiskFull() {
        return checkpoints.isDiskFull();
    }

    @Override
    public boolean hasFailed() {
        return !checkpoints.isSound() || behind.hasFailed();
    }

    @Override
    public long spareDiskBytes() {
        return checkpoints.spareDiskBytes();
    }

    @Override
    public long diskBytes() {
        return behind.diskBytes() + lanes.diskBytes();
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        long bytes = behind.bytesWithin(from, to);
        int only = Routing.laneOf(from, to, tables.count());
        for (int lane = 0; lane < tables.count(); lane++) {
            if (only == lane || only == Routing.SEVERAL) {
                LaneTables pinned = tables.pin(lane);
                try {
                    bytes += pinned.bytesWithin(from, to);
                } finally {
                    pinned.unpin();
                }
            }
        }
        return bytes;
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        lanes.reclaim(from, to);
    }

    @Override
    public String keepCopy(CopyReason reason) {
        AtomicReference<String> where = new AtomicReference<>("");
        lanes.withEmptyTables(() -> where.set(behind.keepCopy(reason)));
        return String.valueOf(where.get());
    }

    @Override
    public List<EngineStatistic> statistics() {
        return LaneStatistics.of(behind.statistics(), lanes, budget, checkpoints);
    }

    /**
     * Writes a last checkpoint, unless a write has failed, so that the next start has nothing to replay.
     *
     * @throws EngineException when there is no journal and the engine behind lacks writes. All is closed even so
     */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try {
            if (checkpoints.isSound() || !behind.isDurable()) {
                checkpoints.checkSound();
                lanes.withEmptyTables(checkpoints::close);
            }
        } catch (EngineException e) {
            if (!behind.isDurable()) {
                throw e;
            }
            LOG.warn("The last checkpoint failed; the next start replays the journal: {}", e.getMessage());
        } finally {
            checkpoints.close();
            lanes.close();
            budget.close();
            behind.close();
        }
    }
}
