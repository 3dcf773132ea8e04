package io.dotkv.storage.commit;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.shard.EngineHealth;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored writes of the batches that have {@linkplain CommandBatch.Segments segments}. A batch gets its segments in
 * their order, and before its record, so a sync of the record makes them durable. Segments are deleted soon after their
 * batch has ended, or if it does not come.
 *
 * <pre>
 * key    2 bytes partition 65,535, byte 251, 4 bytes node, 4 bytes boot, 8 bytes batch, 4 bytes segment
 * value  the {@link PackedWrites}
 * </pre>
 *
 * <p>Any thread. Reads and writes can wait for the disk.
 */
final class SegmentStore {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentStore.class);
    private static final byte[] START = {(byte) 0xff, (byte) 0xff, (byte) 251};
    private static final byte[] END = {(byte) 0xff, (byte) 0xff, (byte) 252};
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Segments wait so long for the next ones, or for their batch. */
    private static final int WAITING_TICKS = 60;

    /** A read takes no further segment beyond this size. */
    private static final long READ_BYTES = 2 << 20;

    /** The rows of a segment, with their index entries and log records, can take so many times its size. */
    private static final int GROWTH = 4;

    private final Engine engine;
    private final EngineHealth engineHealth;
    private final Scheduler timer;
    private final LinkedHashMap<BatchId, Stored> byBatch = new LinkedHashMap<>();

    /** Keeps a deletion from hitting segments that are stored again. It is taken before the lock of this object. */
    private final Object writing = new Object();

    private boolean isTicking;
    private boolean isClosed;

    private static final class Stored {
        int count;
        long bytes;
        int ticksLeft;
        BooleanSupplier isNeeded = () -> false;
    }

    SegmentStore(Engine engine, EngineHealth engineHealth, Scheduler timer) {
        this.engine = engine;
        this.engineHealth = engineHealth;
        this.timer = timer;
    }

    private static byte[] keyOf(BatchId id, int segment) {
        return ByteBuffer.allocate(START.length + 3 * Integer.BYTES + Long.BYTES)
                .put(START)
                .putInt(id.origin().node())
                .putInt(id.origin().boot())
                .putLong(id.number())
                .putInt(segment)
                .array();
    }

    /** Finds the segments that earlier processes have left. Returns false if some are damaged. */
    synchronized boolean start() {
        try (Cursor segments = engine.scan(START, END)) {
            while (segments.next()) {
                ByteBuffer key = ByteBuffer.wrap(segments.key()).position(START.length);
                Stored stored = entryOf(new BatchId(new Actor(key.getInt(), key.getInt()), key.getLong()));
                stored.count += key.getInt() == stored.count ? 1 : 0;
                stored.bytes += segments.value().length;
            }
            return true;
        } catch (DamagedDataException e) {
            LOG.warn("The writes of a large script, transaction or command are damaged: {}", e.getMessage());
            return false;
        }
    }

    private Stored entryOf(BatchId id) {
        Stored stored = byBatch.computeIfAbsent(id, _ -> new Stored());
        stored.ticksLeft = stored.isNeeded.getAsBoolean() ? 0 : WAITING_TICKS;
        tickLater();
        return stored;
    }

    synchronized int count(BatchId id) {
        Stored stored = byBatch.get(id);
        return stored == null ? 0 : stored.count;
    }

    /** Whether the engine has room for further segments of this size, and for the rows of all segments of a batch. */
    boolean hasRoomForRows(@Nullable BatchId id, long moreBytes) {
        long bytes;
        synchronized (this) {
            Stored stored = byBatch.get(id);
            bytes = moreBytes + (stored == null ? 0 : stored.bytes);
        }
        long needed = moreBytes + GROWTH * bytes;
        Room room = engine.room();
        return !engine.isDiskFull()
                && needed < engine.spareDiskBytes()
                && needed < room.capacityBytes() - room.usedBytes();
    }

    /** Whether segments of this size fit, if need be into the reserve of the engine. */
    boolean hasReserveFor(long bytes) {
        Room room = engine.room();
        return bytes < engine.freeBytes() / 2
                && bytes - room.reserveBytes() / 2 < room.capacityBytes() - room.usedBytes();
    }

    /** Stores segments if they follow those of the batch, and returns how many it has then. */
    int add(BatchId id, int first, List<Bytes> segments) {
        synchronized (writing) {
            if (first != count(id) || segments.isEmpty()) {
                return count(id);
            }
            Engine.Batch batch = new Engine.Batch();
            for (int at = 0; at < segments.size(); at++) {
                batch.put(keyOf(id, first + at), segments.get(at).array());
            }
            write(batch);
            synchronized (this) {
                Stored stored = entryOf(id);
                stored.bytes += batch.sizeBytes();
                stored.count += segments.size();
                return stored.count;
            }
        }
    }

    private void write(Engine.Batch batch) {
        try {
            engine.write(batch, false);
        } catch (EngineException e) {
            engineHealth.fail(e);
            throw e;
        }
    }

    /** Some segments of a batch, from this number on; none if that one is missing. */
    List<Bytes> read(BatchId id, int first) {
        List<Bytes> segments = new ArrayList<>();
        for (long bytes = 0; bytes < READ_BYTES; bytes += segments.getLast().length()) {
            byte[] next = engine.get(keyOf(id, first + segments.size()));
            if (next == null) {
                break;
            }
            segments.add(Bytes.wrap(next));
        }
        return segments;
    }

    List<PackedWrites.Write> writesOf(BatchId id, int segment) throws MalformedException {
        byte[] encoded = engine.get(keyOf(id, segment));
        if (encoded == null) {
            throw new MalformedException("it is missing");
        }
        return PackedWrites.decode(Bytes.wrap(encoded)).all();
    }

    /** Whether a batch has this many segments. They then wait for it anew. */
    synchronized boolean keep(BatchId id, int count) {
        return byBatch.containsKey(id) && entryOf(id).count == count;
    }

    /** Keeps the segments of a batch for as long as a condition holds, and no longer. */
    synchronized void keepWhile(BatchId id, BooleanSupplier isNeeded) {
        Stored stored = entryOf(id);
        stored.isNeeded = isNeeded;
        stored.ticksLeft = 0;
    }

    private void tickLater() {
        if (!isTicking && !isClosed && !byBatch.isEmpty()) {
            isTicking = true;
            timer.schedule(this::tick, TICK_NANOS);
        }
    }

    private void tick() {
        synchronized (writing) {
            Engine.Batch deletion = takeUnneeded();
            try {
                if (!deletion.isEmpty() && engineHealth.failure() == null) {
                    write(deletion);
                }
            } catch (EngineException e) {
                LOG.debug("Obsolete segments stay until the next start.", e);
            }
        }
    }

    private synchronized Engine.Batch takeUnneeded() {
        Engine.Batch deletion = new Engine.Batch();
        byBatch.sequencedEntrySet().removeIf(each -> {
            Stored stored = each.getValue();
            stored.ticksLeft = Math.max(0, stored.ticksLeft - 1);
            if (isClosed || stored.ticksLeft > 0 || stored.isNeeded.getAsBoolean()) {
                return false;
            }
            for (int segment = 0; segment < stored.count; segment++) {
                deletion.delete(keyOf(each.getKey(), segment));
            }
            deletion.frees(stored.bytes);
            return true;
        });
        isTicking = false;
        tickLater();
        return deletion;
    }

    synchronized void close() {
        isClosed = true;
    }
}
