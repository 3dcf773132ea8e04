package io.dotkv.kernel;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * The heap that all holders of a node share. Each holder has a limit of its own, and these add up to more than the
 * pool, so that any one can use much of it. While they hold more together, new large requests wait.
 *
 * <p>Any thread.
 */
public final class HeapPool {

    /** A holder that admits requests keeps this fraction of its limit, so that it always makes progress. */
    private static final int KEPT_PARTS = 8;

    private final long maxBytes;
    private final List<LongSupplier> holders = new CopyOnWriteArrayList<>();
    private final List<Runnable> lines = new CopyOnWriteArrayList<>();

    public HeapPool(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public static HeapPool unbounded() {
        return new HeapPool(Long.MAX_VALUE);
    }

    /** What a holder with this limit may hold while the pool is full. */
    public static long keptBytes(long limitBytes) {
        return limitBytes / KEPT_PARTS;
    }

    /** Adds a holder. Its size is read under the locks of others, so it must take none. */
    public void count(LongSupplier heldBytes) {
        holders.add(heldBytes);
    }

    /** A budget whose bytes count in this pool. */
    public ByteBudget budget(long limitBytes) {
        ByteBudget budget = new ByteBudget(limitBytes);
        count(budget::heldBytes);
        return budget;
    }

    /** An account whose bytes count in this pool, and whose new reservations wait while it is full. */
    public MemoryAccount account(long limitBytes) {
        MemoryAccount account = new MemoryAccount(limitBytes, this);
        count(account::heldBytes);
        onWake(account::wake);
        return account;
    }

    /** Adds a task that admits waiting requests as far as they have room. */
    public void onWake(Runnable admit) {
        lines.add(admit);
    }

    /** Call it periodically. A holder that frees memory wakes only its own waiting requests. */
    public void wake() {
        lines.forEach(Runnable::run);
    }

    public long heldBytes() {
        long bytes = 0;
        for (LongSupplier holder : holders) {
            bytes += holder.getAsLong();
        }
        return bytes;
    }

    /** Whether a holder with this limit, which holds so much, may admit a further request. */
    public boolean admits(long ownBytes, long limitBytes) {
        return ownBytes <= keptBytes(limitBytes) || heldBytes() <= maxBytes;
    }
}
