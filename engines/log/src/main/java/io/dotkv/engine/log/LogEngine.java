package io.dotkv.engine.log;

import static io.dotkv.storage.api.engine.EngineStatistic.counter;
import static io.dotkv.storage.api.engine.EngineStatistic.gauge;

import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.EngineStatistic;
import io.dotkv.storage.api.engine.Room;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A log-structured hash table: values are appended to segments, and an index in memory says where the newest one of
 * each key is. A get is one probe of the index and one read, without a lock. Any thread.
 *
 * <p>Source: Sheehy and Smith, "Bitcask: A Log-Structured Hash Table for Fast Key/Value Data". Here the index is
 * ordered, batches are atomic, and only the oldest segment is merged.
 */
public final class LogEngine implements Engine {
    static final String NAME = "log";

    private final SegmentLog log;
    private final Engine index;
    private final Segments segments;
    private final DamageFlag damage;
    private final Merger merger;
    private final LogWriter writer;
    private final LogPorts.Copies copies;

    private LogEngine(SegmentLog log, DamageFlag damage, LogPorts ports, LogSettings settings) {
        this.log = log;
        this.index = log.index;
        this.segments = log.segments;
        this.damage = damage;
        this.merger = new Merger(log, settings, damage);
        this.writer = new LogWriter(log, merger, ports.background());
        this.copies = ports.copies();
    }

    /**
     * Opens the log of a folder, or a new one. Partitions of which something is known to be unreadable are left out.
     *
     * @throws EngineException when the files cannot be used, or their keys do not fit into the index
     */
    public static LogEngine open(LogPorts ports, LogSettings settings) {
        return open(ports, settings, Runnable::run);
    }

    /** The same, with a second thread that fills the index. */
    static LogEngine open(LogPorts ports, LogSettings settings, Executor indexer) {
        try {
            DamageFlag damage = new DamageFlag(ports.disk());
            LogEngine engine = new LogEngine(LogLoader.open(ports, settings, indexer, damage), damage, ports, settings);
            engine.writer.mergeSoon();
            return engine;
        } catch (IOException | EngineException e) {
            ports.index().close();
            throw new EngineException("cannot open the data in " + ports.disk() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        writer.checkOpen();
        byte[] indexed = index.get(key);
        if (indexed == null) {
            return null;
        }
        SegmentList list = segments.present();
        Location location = list.locate(indexed);
        Segment segment = list.find(location);
        byte[] value = segment == null ? null : segment.value(location);
        if (value != null) {
            return value;
        }
        // The segment was merged and closed in between, or is damaged. One that is pinned can only be damaged.
        try (Snapshot pinned = snapshot()) {
            return pinned.get(key);
        }
    }

    /** Damage shows in the {@link #get} that follows. */
    @Override
    public byte @Nullable [] getCached(byte[] key) {
        writer.checkOpen();
        byte[] indexed = index.get(key);
        if (indexed == null) {
            return null;
        }
        SegmentList list = segments.present();
        Location location = list.locate(indexed);
        Segment segment = list.find(location);
        byte[] value = segment == null ? null : segment.cachedValue(location);
        return value == null ? NOT_CACHED : value;
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return segments.pin(list -> new LogCursor(index.scan(from, to), new PinnedSegments(segments, list, damage)));
    }

    @Override
    public Snapshot snapshot() {
        return segments.pin(list -> new LogSnapshot(index.snapshot(), new PinnedSegments(segments, list, damage)));
    }

    @Override
    public void write(Batch batch, boolean sync) {
        writer.write(batch, sync);
    }

    @Override
    public void sync() {
        writer.sync();
    }

    /** Never: a writer that is ahead of merging merges itself. */
    @Override
    public boolean isStalled() {
        return false;
    }

    @Override
    public boolean hasFailed() {
        return writer.hasFailed();
    }

    @Override
    public boolean isDamaged() {
        return damage.isSet();
    }

    @Override
    public @Nullable String whyFull() {
        String ofIndex = index.whyFull() == null
                ? null
                : "the index of the log engine is full; delete keys, add nodes, or restart the node with more "
                        + "--memory-mib, and more --block-cache-mib if that is set";
        if (!isDiskFull()) {
            return ofIndex;
        }
        writer.mergeSoon();
        String ofDisk = "the disk is nearly full: " + (freeBytes() >> 20) + " MiB are free, and the log engine keeps "
                + (merger.neededFreeBytes() >> 20)
                + " MiB for merging; delete keys, add nodes, or make room on the disk";
        return ofIndex == null ? ofDisk : ofDisk + ". Also, " + ofIndex;
    }

    @Override
    public boolean isDiskFull() {
        return freeBytes() < merger.neededFreeBytes();
    }

    @Override
    public Room room() {
        return index.room();
    }

    @Override
    public long spareDiskBytes() {
        return Math.max(0, freeBytes() - merger.neededFreeBytes());
    }

    @Override
    public long diskBytes() {
        return segments.present().all.stream()
                .mapToLong(segment -> segment.bytes + segment.hintBytes)
                .sum();
    }

    @Override
    public long freeBytes() {
        return log.disk.freeBytes();
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        return log.live.within(from, to, index);
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        merger.reclaim();
        writer.mergeSoon();
    }

    @Override
    public List<EngineStatistic> statistics() {
        SegmentList list = segments.present();
        long live = log.live.total();
        return List.of(
                // The row cache and the memtables in front of it add their figures to these two.
                gauge(EngineStatistic.CACHE_SIZE, "By", "Size of the block cache, with the memtables.", 0),
                gauge(EngineStatistic.CACHE_LIMIT, "By", "Capacity of the block cache.", 0),
                gauge("dotkv.engine.segments", "", "Segments of the log.", list.all.size()),
                gauge("dotkv.engine.live.size", "By", "Size of the records that hold a present value.", (double) live),
                gauge("dotkv.engine.garbage.size", "By", "Size of the records that merging can drop.", (double)
                        Math.max(0, list.bytes() - live)),
                counter("dotkv.engine.merged", "By", "What merging has appended again.", (double)
                        merger.mergedBytes()));
    }

    @Override
    public String keepCopy(CopyReason reason) {
        return writer.keepCopy(copies, reason);
    }

    @Override
    public void close() {
        damage.close();
        writer.close();
    }
}
