package io.dotkv.engine.journal.cache;

import io.dotkv.engine.journal.table.KeyHash;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineStatistic;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The rows that were read or written last, in front of an engine. Cursors and snapshots go past it. It also keeps the
 * absence of rows that it had or that clients have asked for, since a search that finds nothing looks into every level.
 *
 * <p>It is never stale. A version counts the writes twice, so it is odd during one. The rows of a write enter the cache
 * while the engine behind collects the batch, with the version that follows the write: until then readers ignore them,
 * and ask that engine. A row that was read from there is kept only if no write has run since before the read.
 *
 * <p>Any thread. A reader never waits: it leaves the cache as it is when another thread is changing it.
 */
public final class RowCache extends ForwardingEngine {
    /** Stands for an absent row, so an empty value is not kept. */
    private static final byte[] ABSENT = new byte[0];

    /** Only the misses of gets earn preloads, so preloads that nobody needs soon end. */
    private static final int PRELOADS_PER_MISS = 8;

    private static final int MOST_PRELOADS = 4096;

    private final Engine behind;

    private final KeyHash hash;

    private final Lock changing = new ReentrantLock();
    private final Object writing = new Object();
    private final AtomicInteger earnedPreloads = new AtomicInteger();
    private volatile long version;
    private volatile long limitBytes;

    /** Replaced only between writes, and under {@link #changing}. */
    private volatile RowRing ring;

    /** Guarded by {@link #changing}. */
    private boolean closed;

    /** @param behind takes all changes of a batch once, before it shows any; is closed with the cache */
    public static RowCache of(Engine behind, long limitBytes, long hashSeed) {
        return new RowCache(behind, limitBytes, new KeyHash(hashSeed));
    }

    RowCache(Engine behind, long limitBytes, KeyHash hash) {
        super(behind);
        this.behind = behind;
        this.limitBytes = limitBytes;
        this.hash = hash;
        this.ring = new RowRing(limitBytes);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return RebuildKeys.isOfRow(key) ? getRow(key, true) : behind.get(key);
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        return RebuildKeys.isOfRow(key) ? getRow(key, false) : behind.getCached(key);
    }

    private byte @Nullable [] getRow(byte[] key, boolean mayRead) {
        long before = version;
        int code = hash.of(key);
        try {
            RowRing present = ring;
            long position = present.find(code);
            byte[] kept = position == RowRing.NONE ? null : present.read(position, key, before);
            if (kept != null) {
                // A row that is in use gets another round.
                if (present.isOld(position)) {
                    keep(code, key, kept, before);
                }
                return kept.length == 0 ? null : kept;
            }
        } catch (IllegalStateException closedMeanwhile) {
            // The engine behind says so, or answers if the ring was only replaced.
        }
        byte[] value = mayRead ? behind.get(key) : behind.getCached(key);
        if (mayRead && earnedPreloads.get() < MOST_PRELOADS && (value == null || RowRing.takes(key, value))) {
            earnedPreloads.addAndGet(PRELOADS_PER_MISS);
        }
        if (value == null && !mayRead) {
            // A shard, which may read the disk, mostly asks for an absent row just before it writes that row.
            keep(code, key, ABSENT, before);
        } else if (value != null && value.length > 0 && !Engine.isNotCached(value)) {
            keep(code, key, value, before);
        }
        return value;
    }

    @Override
    public boolean grantsPreloads(int rows) {
        return earnedPreloads.get() > 0 && earnedPreloads.getAndAdd(-rows) > 0;
    }

    /** Reads nothing during a write, since the row would not be kept. */
    @Override
    public void preload(byte[] key) {
        long before = version;
        int code = hash.of(key);
        if (before % 2 == 0 && RebuildKeys.isOfRow(key) && lacks(code)) {
            byte[] value = behind.get(key);
            if (value == null || value.length > 0) {
                keep(code, key, value == null ? ABSENT : value, before);
            }
        }
    }

    private boolean lacks(int code) {
        try {
            return ring.find(code) == RowRing.NONE;
        } catch (IllegalStateException closedMeanwhile) {
            return false;
        }
    }

    private void keep(int code, byte[] key, byte[] value, long before) {
        if (before % 2 == 0 && changing.tryLock()) {
            try {
                if (version == before && !closed) {
                    // As the lowest version, it never overwrites an entry that readers may be copying.
                    ring.put(code, key, value, 0);
                }
            } finally {
                changing.unlock();
            }
        }
    }

    @Override
    public void write(Batch batch, boolean sync) {
        synchronized (writing) {
            long after = version + 2;
            version = after - 1;
            boolean isWritten = false;
            try {
                behind.write(noting(batch, after), sync);
                isWritten = true;
            } finally {
                if (!isWritten) {
                    change(ring::clear);
                }
                version = after;
            }
        }
    }

    /** Gives its memory back, and begins empty with another limit. */
    public void resize(long bytes) {
        synchronized (writing) {
            change(() -> {
                ring.close();
                ring = new RowRing(bytes);
                limitBytes = bytes;
            });
        }
    }

    private Batch noting(Batch batch, long after) {
        Batch noting;
        if (batch.isSorted()) {
            noting = Batch.sorted(changes -> batch.applyTo(new Noted(changes, after)));
        } else {
            noting = new Batch();
            batch.applyTo(new Noted(noting, after));
        }
        noting.frees(batch.freedBytes());
        noting.splitAt(batch.splits());
        return noting;
    }

    /** Changes the cache, and passes each change on. */
    private final class Noted implements Changes {
        private final Changes next;
        private final long after;

        Noted(Changes next, long after) {
            this.next = next;
            this.after = after;
        }

        @Override
        public void put(byte[] key, byte[] value) {
            if (RebuildKeys.isOfRow(key)) {
                int code = hash.of(key);
                change(value.length > 0 ? () -> ring.put(code, key, value, after) : () -> ring.remove(code));
            }
            next.put(key, value);
        }

        @Override
        public void delete(byte[] key) {
            if (RebuildKeys.isOfRow(key)) {
                int code = hash.of(key);
                change(() -> {
                    if (ring.find(code) != RowRing.NONE) {
                        ring.put(code, key, ABSENT, after);
                    }
                });
            }
            next.delete(key);
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            if (RebuildKeys.isOfRow(from) || RebuildKeys.prefixOf(from) != RebuildKeys.prefixOf(to)) {
                change(ring::clear);
            }
            next.deleteRange(from, to);
        }

        @Override
        public boolean wants(int prefix) {
            return next.wants(prefix);
        }
    }

    private void change(Runnable change) {
        changing.lock();
        try {
            if (!closed) {
                change.run();
            }
        } finally {
            changing.unlock();
        }
    }

    @Override
    public List<EngineStatistic> statistics() {
        return behind.statistics().stream()
                .map(each -> each.plus(EngineStatistic.CACHE_SIZE, ring.sizeBytes())
                        .plus(EngineStatistic.CACHE_LIMIT, limitBytes))
                .toList();
    }

    @Override
    public void close() {
        behind.close();
        change(() -> {
            closed = true;
            ring.close();
        });
    }
}
