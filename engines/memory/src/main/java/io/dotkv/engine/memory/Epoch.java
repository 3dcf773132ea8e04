package io.dotkv.engine.memory;

import java.util.concurrent.atomic.AtomicIntegerArray;

/** A state of the map that readers can see, and the count of those who do. */
final class Epoch {
    /** Readers count in several cache lines, so that they do not slow each other down. */
    private static final int STRIPES = 8;

    private static final int STRIDE = 16;

    /** What the writer sees: also the batch that it is carrying out. */
    static final Epoch UNPUBLISHED = new Epoch(Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE);

    final long number;

    /** The changes before this position of the undo log are visible. */
    final long position;

    /** The ids below this one are visible. */
    final int idLimit;

    private final AtomicIntegerArray readers = new AtomicIntegerArray(STRIPES * STRIDE);

    Epoch(long number, long position, int idLimit) {
        this.number = number;
        this.position = position;
        this.idLimit = idLimit;
    }

    /** The stripe of the calling thread. */
    static int stripe() {
        return (int) Thread.currentThread().threadId() & (STRIPES - 1);
    }

    void enter(int stripe) {
        readers.getAndIncrement(stripe * STRIDE);
    }

    void leave(int stripe) {
        readers.getAndDecrement(stripe * STRIDE);
    }

    boolean isUnread() {
        for (int stripe = 0; stripe < STRIPES; stripe++) {
            if (readers.get(stripe * STRIDE) != 0) {
                return false;
            }
        }
        return true;
    }
}
