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
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal and memtables for each shard, in front of another engine. That one gets few, large, sorted batches from one
 * thread at a time, and always has a prefix of what was written to each lane.
 *
 * <p>A batch of one lane costs an append to its journal and inserts into a hash table. Other batches are rare, and
 * slow: they wait for a checkpoint of their lanes. If the engine behind is not durable, there are no journals.
 *
 * <p>Any thread.
 */
public final class JournaledEngine extends ForwardingEngine {
    /** Where in its disk the journals are, each in a folder with the number of its lane. */
    public static final String FOLDER = "journal";

    private static final Logger LOG = LoggerFactory.getLogger(JournaledEngine.class);

    /** From here on the engine behind has the records of engines. */
    private static final byte[] HIDDEN = RebuildKeys.recordOfEngine(0, 0);

    private final Engine behind;
    private final MemtableBudget budget;
    private final Checkpoints checkpoints;
    private final List<Lane> lanes;
    private final Object largeWrites = new Object();
    private final AtomicBoolean closed = new AtomicBoolean();

    private JournaledEngine(Engine behind, MemtableBudget budget, Checkpoints checkpoints, List<Lane> lanes) {
        super(behind);
        this.behind = behind;
        this.budget = budget;
        this.checkpoints = checkpoints;
        this.lanes = lanes;
    }

    /**
     * Replays the journals. If that succeeds, the engine behind is closed with this one.
     *
     * @param shards how many threads write, each to the partitions whose number leaves the same remainder
     * @param memtableBytes for all lanes together
     */
    public static JournaledEngine open(Engine behind, JournalPorts ports, int shards, long memtableBytes) {
        // With a divisor, all partitions of a shard are still in one lane.
        int count = IntStream.rangeClosed(1, LanePosition.MAX_LANES)
                .filter(divisor -> shards % divisor == 0)
                .max()
                .orElseThrow();
        MemtableBudget budget = new MemtableBudget(
                memtableBytes, count, new KeyHash(ports.random().nextLong()));
        Checkpoints checkpoints = new Checkpoints(behind, ports);
        try {
            List<Lane> lanes = new LaneRecovery(behind, ports, budget, checkpoints).open(count);
            checkpoints.share(lanes);
            return new JournaledEngine(behind, budget, checkpoints, lanes);
        } catch (IOException e) {
            budget.close();
            throw new EngineException("cannot open the journals in " + ports.disk() + ": " + e.getMessage(), e);
        } catch (RuntimeException e) {
            budget.close();
            throw e;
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

    private byte @Nullable [] inTables(byte[] key) {
        LaneTables tables = lanes.get(Routing.laneOf(key, lanes.size())).pin();
        try {
            return tables.get(key, budget.hash().of(key), tables.open().limit());
        } finally {
            tables.unpin();
        }
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        byte[] end = visible(to);
        PinnedView<Cursor> view = PinnedView.of(lanesOf(from, end), () -> behind.scan(from, end), Cursor::close);
        try {
            return view.scan(Routing.SEVERAL, from, end, older -> older);
        } finally {
            view.leave();
        }
    }

    private static byte[] visible(byte[] to) {
        return Arrays.compareUnsigned(to, HIDDEN) > 0 ? HIDDEN : to;
    }

    private List<Lane> lanesOf(byte[] from, byte[] to) {
        int lane = Routing.laneOf(from, to, lanes.size());
        return lane == Routing.SEVERAL ? lanes : List.of(lanes.get(lane));
    }

    @Override
    public Snapshot snapshot() {
        return new JournaledSnapshot(PinnedView.of(lanes, behind::snapshot, Snapshot::close));
    }

    private final class JournaledSnapshot implements Snapshot {
        private final PinnedView<Snapshot> view;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        JournaledSnapshot(PinnedView<Snapshot> view) {
            this.view = view;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            byte[] value = view.get(Routing.laneOf(key, lanes.size()), key, budget.hash());
            return Memtable.isUnknown(value) ? view.behind().get(key) : value;
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            byte[] end = visible(to);
            return view.scan(Routing.laneOf(from, end, lanes.size()), from, end, older -> older.scan(from, end));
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
        Routing routing = Routing.of(batch, lanes.size());
        if (routing.isDirect()) {
            writeDirectly(batch, routing.lanes().stream().mapToObj(lanes::get).toList());
        } else if (!routing.lanes().isEmpty()) {
            writeTo(lanes.get(routing.lanes().nextSetBit(0)), batch, sync);
        } else if (sync) {
            sync();
        }
    }

    /**
     * A table that is not full takes a batch of any size. So large batches enter one at a time, and only while all
     * tables together are within the budget. They would wait for the single writer of checkpoints anyway.
     */
    private void writeTo(Lane lane, Batch batch, boolean sync) {
        if (batch.sizeBytes() <= budget.usualTableBytes() / 2) {
            lane.write(batch, sync);
            return;
        }
        synchronized (largeWrites) {
            for (int tries = lanes.size(); tries > 0 && isOverBudget(); tries--) {
                checkpoints.stalling(Collections.max(lanes, Comparator.comparingLong(Lane::tableBytes))::flush);
            }
            lane.write(batch, sync);
        }
    }

    private boolean isOverBudget() {
        return lanes.stream().mapToLong(Lane::tableBytes).sum() > budget.limitBytes();
    }

    private void writeDirectly(Batch batch, List<Lane> changed) {
        checkpoints.checkSound();
        EncodedBatch encoded = new EncodedBatch();
        encoded.encode(batch);
        withEmptyTables(changed, () -> {
            Memtable sorter = budget.newTable(0);
            try {
                sorter.add(encoded);
                checkpoints.write(List.of(sorter), _ -> {});
            } finally {
                sorter.unpin();
            }
        });
    }

    /** Works on the engine behind while that has all of these lanes, which are in the order of their numbers. */
    private void withEmptyTables(List<Lane> some, Runnable work) {
        // Most of it is done before the shards have to wait.
        some.forEach(Lane::flush);
        some.forEach(lane -> lane.lock().lock());
        try {
            some.forEach(Lane::flush);
            checkpoints.inTurn(work);
        } finally {
            some.forEach(lane -> lane.lock().unlock());
        }
    }

    @Override
    public void sync() {
        checkpoints.checkSound();
        if (behind.hasFailed()) {
            // It refuses the sync with the cause, such as a failed merge.
            behind.sync();
        }
        lanes.forEach(Lane::sync);
    }

    @Override
    public boolean isStalled() {
        return checkpoints.isStalled();
    }

    /** What was removed frees nothing while it is in a memtable, and a full engine gets too few writes to fill one. */
    @Override
    public @Nullable String whyFull() {
        String why = behind.whyFull();
        if (why != null) {
            lanes.forEach(Lane::checkpointSoon);
        }
        return why;
    }

    @Override
    public boolean hasFailed() {
        return !checkpoints.isSound() || behind.hasFailed();
    }

    @Override
    public long diskBytes() {
        return behind.diskBytes() + lanes.stream().mapToLong(Lane::diskBytes).sum();
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        long bytes = behind.bytesWithin(from, to);
        for (Lane lane : lanesOf(from, to)) {
            LaneTables tables = lane.pin();
            try {
                bytes += tables.bytesWithin(from, to);
            } finally {
                tables.unpin();
            }
        }
        return bytes;
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        lanesOf(from, to).forEach(lane -> lane.reclaim(from, to));
    }

    @Override
    public String keepCopy(CopyReason reason) {
        AtomicReference<String> where = new AtomicReference<>("");
        withEmptyTables(lanes, () -> where.set(behind.keepCopy(reason)));
        return String.valueOf(where.get());
    }

    @Override
    public List<EngineStatistic> statistics() {
        return LaneStatistics.of(behind.statistics(), lanes, budget, checkpoints);
    }

    /**
     * Writes a last checkpoint, unless a write has failed, so that the next start has nothing to replay.
     *
     * @throws EngineException when there are no journals and the engine behind lacks writes. All is closed even so
     */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try {
            if (checkpoints.isSound() || !behind.isDurable()) {
                checkpoints.checkSound();
                withEmptyTables(lanes, checkpoints::close);
            }
        } catch (EngineException e) {
            if (!behind.isDurable()) {
                throw e;
            }
            LOG.warn("The last checkpoint failed; the next start replays the journal: {}", e.getMessage());
        } finally {
            checkpoints.close();
            lanes.forEach(Lane::close);
            budget.close();
            behind.close();
        }
    }
}
