package io.dotkv.storage.api.engine;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage engine: an ordered map with atomic batches and snapshots. The port between the replica, which decides what
 * is kept, and what keeps it.
 */
public interface Engine extends View, AutoCloseable {
    /** What {@link #getCached} answers when it would have to read the disk. Never a stored value. */
    byte[] NOT_CACHED = new byte[0];

    /** The name of its provider. */
    String name();

    /** Whether its data outlives a killed process. */
    boolean isDurable();

    /** What it counts beyond what this interface tells; the same figures in the same order each time. */
    default List<EngineStatistic> statistics() {
        return List.of();
    }

    /**
     * Like {@link #get}, but never reads the disk: answers {@link #NOT_CACHED}, the very array, instead. An engine may
     * also answer so when a look into its cache is not worth the time.
     */
    byte @Nullable [] getCached(byte[] key);

    /** Whether {@link #getCached} would answer. The question counts as no read. */
    default boolean isCached(byte[] key) {
        return !isNotCached(getCached(key));
    }

    /**
     * Whether many of the latest reads of its files have waited for a device, so that they are worth other threads.
     * Cheap: it is asked for each request.
     */
    default boolean readsSlowly() {
        return false;
    }

    /**
     * Whether so many rows are worth a {@link #preload}, because recent gets have missed its cache. Each consent uses
     * up some of those misses. Cheap: it is asked for each pipeline.
     */
    default boolean grantsPreloads(int rows) {
        return false;
    }

    /** A hint to bring a row, or its absence, into its cache for a get that follows soon. May read the disk. */
    default void preload(byte[] key) {}

    /** Whether an answer of {@link #getCached} is {@link #NOT_CACHED}. */
    @SuppressWarnings("ReferenceEquality")
    static boolean isNotCached(byte @Nullable [] answer) {
        return answer == NOT_CACHED;
    }

    /**
     * Carries out a batch, all of it or nothing, also across a crash; a reader sees all of it or nothing. A crash
     * leaves a prefix of the batches of all threads: none survives without those that were written before its call.
     *
     * @param sync whether it, and so all before it, must survive the loss of power before this returns
     * @throws EngineException when it failed; what is on the disk is then unknown until the engine is opened again
     */
    void write(Batch batch, boolean sync);

    /** Makes everything written so far survive the loss of power. */
    void sync();

    /** The state as it is now, unchanged by later writes. Close it soon: it keeps old data alive. */
    Snapshot snapshot();

    /**
     * Whether a write would have to wait at present until the engine has worked off those before. May wait for a moment
     * itself.
     */
    boolean isStalled();

    /**
     * Whether a part of what is stored was found to be unreadable, so that the engine is to be rebuilt when it is
     * opened next.
     */
    default boolean isDamaged() {
        return false;
    }

    /**
     * Why it has no room for more data, and what to do; null while it has. A full engine still carries out batches,
     * from a reserve: it is the storage that refuses what would add to it.
     */
    default @Nullable String whyFull() {
        return null;
    }

    /**
     * Whether its disk makes it {@linkplain #whyFull full}, whatever its {@link #room} says. It is asked for each
     * write, so the journal remembers the answer of the engine behind it.
     */
    default boolean isDiskFull() {
        return false;
    }

    /** How much more it can write until its disk is full. It is asked and remembered like {@link #isDiskFull}. */
    default long spareDiskBytes() {
        return Long.MAX_VALUE;
    }

    /** How much of its memory for keys it uses. Cheap: it is asked for each write. */
    default Room room() {
        return Room.UNLIMITED;
    }

    /** Whether a write or its own work has failed, so that it takes no write until it is opened again. */
    default boolean hasFailed() {
        return false;
    }

    /** Bytes on disk; 0 for memory. */
    long diskBytes();

    /** What is free on the disk; {@link Long#MAX_VALUE} for memory. */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    /** About how many bytes the keys and values from the first key, inclusive, to the second, exclusive, take. */
    long bytesWithin(byte[] from, byte[] to);

    /**
     * These keys were deleted: the engine is to give back their space soon. Does not wait for that. An empty range
     * tells only that deletes among living keys have ended, and the engine decides whether they are worth any work.
     */
    default void reclaim(byte[] from, byte[] to) {}

    /**
     * Keeps the data as it is now beside itself, for people.
     *
     * @return where it is, in words
     */
    default String keepCopy(CopyReason reason) {
        return "nothing is kept, since the data is only in memory";
    }

    /** Ends it. Waits for a while until cursors and snapshots are closed; a call that comes later is refused. */
    @Override
    void close();

    /** A view that does not change. */
    interface Snapshot extends View, AutoCloseable {
        @Override
        void close();
    }

    /** Changes of the map, one after the other. */
    interface Changes {
        void put(byte[] key, byte[] value);

        void delete(byte[] key);

        /** Deletes the keys from the first, inclusive, to the second, exclusive, which is not below the first. */
        void deleteRange(byte[] from, byte[] to);

        /**
         * Whether it has a use for puts and deletes of keys with this {@linkplain RebuildKeys#prefixOf prefix}. A
         * sorted batch may leave the others out, and asks only after it has given its deleted ranges.
         */
        default boolean wants(int prefix) {
            return true;
        }
    }

    /** Changes that are carried out together, in order. It keeps the arrays that it is given. */
    final class Batch implements Changes {
        private static final int FIRST_CHANGES = 16;
        private static final int BYTES_PER_CHANGE = 16;
        private static final byte PUT = 0;
        private static final byte DELETE = 1;
        private static final byte DELETE_RANGE = 2;

        private final @Nullable Consumer<Changes> source;
        private byte[] kinds = {};

        /** Two for each change. */
        private byte[][] operands = {};

        private int size;
        private long sizeBytes;
        private long freedBytes;
        private List<Integer> splits = List.of();
        private boolean mayLinger;

        public Batch() {
            this(null);
        }

        private Batch(@Nullable Consumer<Changes> source) {
            this.source = source;
        }

        /** Without a sync, the batch may stay in memory until the next write or sync. So any crash can lose it. */
        public void letLinger() {
            mayLinger = true;
        }

        public boolean mayLinger() {
            return mayLinger;
        }

        /**
         * A large batch whose changes are made up when it is carried out, which may be more than once: first the
         * deleted ranges, then each key once, in ascending order. Nothing is added to it.
         */
        public static Batch sorted(Consumer<Changes> source) {
            return new Batch(source);
        }

        /** Whether it was made by {@link #sorted}. */
        public boolean isSorted() {
            return source != null;
        }

        @Override
        public void put(byte[] key, byte[] value) {
            add(PUT, key, value);
        }

        @Override
        public void delete(byte[] key) {
            add(DELETE, key, key);
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            add(DELETE_RANGE, from, to);
        }

        private void add(byte kind, byte[] first, byte[] second) {
            if (size == kinds.length) {
                if (source != null) {
                    throw new IllegalStateException("nothing is added to a sorted batch");
                }
                kinds = Arrays.copyOf(kinds, Math.max(FIRST_CHANGES, 2 * size));
                operands = Arrays.copyOf(operands, 2 * kinds.length);
            }
            kinds[size] = kind;
            operands[2 * size] = first;
            operands[2 * size + 1] = second;
            size++;
            sizeBytes += (long) BYTES_PER_CHANGE + first.length + second.length;
        }

        /** A little more than its keys and values take; 0 for a sorted batch. */
        public long sizeBytes() {
            return sizeBytes;
        }

        /** Notes that its changes delete values of this size, so that the engine can give back their space. */
        public void frees(long bytes) {
            freedBytes += bytes;
        }

        public long freedBytes() {
            return freedBytes;
        }

        /**
         * Lets an engine carry a sorted batch out in parts, each on a thread of its own. A part {@linkplain
         * Changes#wants wants} the prefixes from one of these, inclusive, to the next. They ascend.
         */
        public void splitAt(List<Integer> prefixes) {
            splits = List.copyOf(prefixes);
        }

        /** The prefixes at which the second and the later parts begin; none if the batch is one part. */
        public List<Integer> splits() {
            return splits;
        }

        public boolean isEmpty() {
            return source == null && size == 0;
        }

        /** The batch with only the first so many of the changes. A sorted batch counts as one change. */
        public Batch first(int count) {
            Batch first = new Batch(count > 0 ? source : null);
            for (int index = 0; index < Math.min(count, size); index++) {
                first.add(kinds[index], operands[2 * index], operands[2 * index + 1]);
            }
            return first;
        }

        /** Carries the changes out. */
        public void applyTo(Changes map) {
            if (source != null) {
                source.accept(map);
            }
            for (int index = 0; index < size; index++) {
                switch (kinds[index]) {
                    case PUT -> map.put(operands[2 * index], operands[2 * index + 1]);
                    case DELETE -> map.delete(operands[2 * index]);
                    default -> map.deleteRange(operands[2 * index], operands[2 * index + 1]);
                }
            }
        }
    }
}
