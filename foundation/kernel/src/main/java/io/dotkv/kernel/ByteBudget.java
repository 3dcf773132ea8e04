package io.dotkv.kernel;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that many holders keep in one part of the memory, counted against a limit. Nothing waits: an attempt that
 * is refused counts nothing, and its caller decides what follows.
 *
 * <p>Threading: any thread, without locks. An attempt adds its bytes and takes them back if it is refused, so near the
 * limit two attempts can both be refused although one would fit.
 */
public final class ByteBudget {
    /** An answer up to this size always passes. Those of writes are small, so what was done is always told. */
    public static final int SMALL_BYTES = 16 << 10;

    private final long maxBytes;
    private final AtomicLong held = new AtomicLong();

    public ByteBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public long maxBytes() {
        return maxBytes;
    }

    public long heldBytes() {
        return held.get();
    }

    public boolean isExceeded() {
        return held.get() > maxBytes;
    }

    /** Counts bytes that are in memory already, whatever the limit. */
    public void add(long bytes) {
        held.addAndGet(bytes);
    }

    public void release(long bytes) {
        held.addAndGet(-bytes);
    }

    /** Takes bytes if they fit. */
    public boolean tryTake(long bytes) {
        return tryTake(bytes, Long.MIN_VALUE);
    }

    /**
     * Takes bytes if they fit, or if nobody else holds any. Otherwise what is larger than the limit could never pass.
     *
     * @param ownBytes what the caller holds already
     */
    public boolean tryTake(long bytes, long ownBytes) {
        long before = held.getAndAdd(bytes);
        if (before > ownBytes && before + bytes > maxBytes) {
            release(bytes);
            return false;
        }
        return true;
    }

    /** Takes the bytes of an answer if they fit, if nobody else holds any, or if it is small. */
    public boolean tryTakeAnswer(long bytes) {
        return tryGrowAnswer(bytes, 0);
    }

    private boolean tryGrowAnswer(long bytes, long ownBytes) {
        if (ownBytes + bytes <= SMALL_BYTES) {
            add(bytes);
            return true;
        }
        return tryTake(bytes, ownBytes);
    }

    /** The bytes of one holder, which are released together. It grows on one thread at a time; any thread releases. */
    public final class Share {
        private final AtomicLong own = new AtomicLong();

        public long heldBytes() {
            return own.get();
        }

        /** See {@link ByteBudget#add}. */
        public void add(long bytes) {
            ByteBudget.this.add(bytes);
            own.addAndGet(bytes);
        }

        /** Takes more for an answer that is made piece by piece; see {@link #tryTakeAnswer}. */
        public boolean grow(long bytes) {
            boolean isTaken = tryGrowAnswer(bytes, own.get());
            if (isTaken) {
                own.addAndGet(bytes);
            }
            return isTaken;
        }

        /** Gives back all that it holds. */
        public void release() {
            ByteBudget.this.release(own.getAndSet(0));
        }
    }
}
