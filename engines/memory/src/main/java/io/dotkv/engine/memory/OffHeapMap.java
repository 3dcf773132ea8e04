package io.dotkv.engine.memory;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.Room;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An ordered map off the heap, with one copy of the data. Readers take no lock and never wait; writers take turns.
 *
 * <p>A get costs one lookup in a hash table. A snapshot copies nothing: it keeps the records that later batches
 * replace. A cursor opens with one search and the sort of one leaf. A key takes 30 to 50 bytes beyond its own and its
 * value's.
 *
 * <p>It has no thread, clock or random source, and takes no memory off the heap while nothing was put. {@link #close}
 * gives all memory back at once; snapshots and cursors that are still open then throw {@link EngineException}.
 */
public final class OffHeapMap implements Engine {
    /** The name of the engine that keeps its data in this map. */
    public static final String NAME = "memory";

    /** One in so many bytes is set aside for free slots, which compaction keeps below half of that. */
    private static final int SLACK_ONE_IN = 16;

    private final Structure map;
    private final MapWriter writer;
    private final ReentrantLock writing = new ReentrantLock();
    private final long slackBytes;
    private volatile Usage usage;
    private volatile boolean isClosed;

    private record Usage(Room room, long takenBytes, long keys) {}

    /**
     * An empty map.
     *
     * @param limitBytes a put that would take more memory than this fails, and its batch is undone. Deletes never fail
     * @param reserveBytes so much of the limit is left, at least, when the map begins to call itself full
     * @param hashSeed random where clients choose the keys, so that they cannot make them collide
     */
    public OffHeapMap(long limitBytes, long reserveBytes, long hashSeed) {
        if (reserveBytes < 0 || reserveBytes >= limitBytes) {
            throw new IllegalArgumentException(
                    "a reserve of " + reserveBytes + " bytes leaves nothing of " + limitBytes);
        }
        this.map = new Structure(hashSeed);
        this.writer = new MapWriter(map, limitBytes);
        this.slackBytes = (limitBytes - reserveBytes) / SLACK_ONE_IN;
        this.usage = new Usage(new Room(0, limitBytes - reserveBytes - slackBytes, reserveBytes), 0, 0);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        checkOpen();
        int stripe = Epoch.stripe();
        Epoch epoch = map.epochs.enter(stripe);
        try {
            return MapSnapshot.get(map, epoch, key);
        } finally {
            epoch.leave(stripe);
        }
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        return get(key);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        try (Snapshot snapshot = snapshot()) {
            return snapshot.scan(from, to);
        }
    }

    @Override
    public Snapshot snapshot() {
        checkOpen();
        return new MapSnapshot(map);
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        checkOpen();
        try (MapSnapshot snapshot = new MapSnapshot(map)) {
            return snapshot.bytesWithin(from, to);
        }
    }

    @Override
    public void write(Batch batch, boolean sync) {
        writing.lock();
        try {
            checkOpen();
            writer.write(batch);
        } finally {
            measureAndUnlock();
        }
    }

    @Override
    public void sync() {
        checkOpen();
    }

    @Override
    public boolean isStalled() {
        return false;
    }

    @Override
    public @Nullable String whyFull() {
        // No batch may come that would free what a snapshot has kept.
        if (room().isFull() && writing.tryLock()) {
            try {
                if (!isClosed) {
                    writer.tidy();
                }
            } finally {
                measureAndUnlock();
            }
        }
        return !room().isFull() ? null : "its " + (capacityBytes() >> 20) + " MiB of memory for data are used up";
    }

    @Override
    public Room room() {
        return usage.room;
    }

    private void measureAndUnlock() {
        try {
            long uncounted = Math.min(map.slabs.freeBytes(), slackBytes);
            Room room = new Room(map.pages.usedBytes() - uncounted, capacityBytes(), room().reserveBytes());
            usage = new Usage(room, map.pages.takenBytes(), writer.keys());
        } finally {
            writing.unlock();
        }
    }

    /** The memory of data and indexes after the last batch, with what snapshots keep. */
    public long usedBytes() {
        return room().usedBytes();
    }

    /** The {@link #usedBytes} from which on it is full. */
    public long capacityBytes() {
        return room().capacityBytes();
    }

    /** The memory that it has taken from the system, used or not. */
    public long takenBytes() {
        return usage.takenBytes;
    }

    /** How many keys it has, with the deleted ones that a snapshot still sees. */
    public long keyCount() {
        return usage.keys;
    }

    @Override
    public long diskBytes() {
        return 0;
    }

    @Override
    public void close() {
        writing.lock();
        try {
            if (!isClosed) {
                isClosed = true;
                map.pages.close();
            }
        } finally {
            writing.unlock();
        }
    }

    private void checkOpen() {
        if (isClosed) {
            throw new EngineException("the engine is closed");
        }
    }
}
