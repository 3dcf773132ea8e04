package io.dotkv.storage.replica.retry;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a generation of write ids ends, and when it is dropped. A generation is dropped 20 minutes after its
 * end. It ends after 20 minutes, or after 5 if it is large. So a quiet replica looks an id up in two generations, and a
 * busy one holds the ids of 25 minutes instead of 40, in five generations.
 *
 * <p>Ages count the monotonic time for which the replica has run. They are saved now and then, so a restart only loses
 * the time since the last save. One thread.
 */
final class IdGenerations {
    static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(WriteIdTable.GENERATION_MINUTES);

    private static final long SHORTEST_NANOS = KEEP_NANOS / 4;
    private static final long FIRST_SAVE_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long LONGEST_SAVE_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int FIRST = 1;

    /** When each generation but the oldest began, on the scale of {@link #ranNanos}; the newest first. */
    private final Deque<Long> beginnings = new ArrayDeque<>();

    private int present = FIRST;
    private long ranNanos;
    private long savedNanos;
    private long startNanos = Long.MIN_VALUE;

    /**
     * @param saved as {@link #encode} has made it. That is the present generation, four unused bytes, and from format 5
     * on the ages
     */
    IdGenerations(byte @Nullable [] saved) {
        if (saved != null) {
            ByteBuffer in = ByteBuffer.wrap(saved);
            present = in.getInt();
            in.getInt();
            while (in.remaining() >= Long.BYTES) {
                beginnings.addLast(-in.getLong());
            }
        }
        if (beginnings.isEmpty()) {
            beginnings.add(0L);
        }
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES * beginnings.size())
                .putInt(present)
                .putInt(1);
        beginnings.forEach(began -> out.putLong(ranNanos - began));
        return out.array();
    }

    int present() {
        return present;
    }

    int oldest() {
        return Math.max(FIRST, present - beginnings.size());
    }

    /** For how long the replica has run in this process. */
    long ranNanos() {
        return ranNanos;
    }

    /**
     * Lets time pass, and returns whether the state is to be saved.
     *
     * @param isLarge whether the present generation has many ids
     * @param hasIds whether any generation has one; a replica without ids writes nothing
     */
    boolean advance(long nowNanos, boolean isLarge, BooleanSupplier hasIds) {
        startNanos = startNanos == Long.MIN_VALUE ? nowNanos : startNanos;
        ranNanos = nowNanos - startNanos;
        boolean ends = ranNanos - beginnings.getFirst() >= (isLarge ? SHORTEST_NANOS : KEEP_NANOS);
        boolean isSaveDue = ranNanos - savedNanos >= Math.clamp(savedNanos, FIRST_SAVE_NANOS, LONGEST_SAVE_NANOS);
        if (!ends && !isSaveDue && !isOldestOver()) {
            return false;
        }
        savedNanos = ranNanos;
        if (!hasIds.getAsBoolean()) {
            beginnings.clear();
            beginnings.add(ranNanos);
            return false;
        }
        if (ends) {
            present++;
            beginnings.addFirst(ranNanos);
        }
        while (isOldestOver()) {
            beginnings.removeLast();
        }
        return true;
    }

    private boolean isOldestOver() {
        return ranNanos - beginnings.getLast() >= KEEP_NANOS;
    }
}
