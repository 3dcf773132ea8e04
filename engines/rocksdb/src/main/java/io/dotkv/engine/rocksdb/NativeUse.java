package io.dotkv.engine.rocksdb;

import io.dotkv.storage.api.engine.EngineException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the users of native memory, so that it is freed only after the last one has finished. A call into a closed
 * database would crash the process.
 *
 * <p>Invariant: the count is negative from the moment the end is asked for. Any thread.
 */
final class NativeUse {
    private static final long ENDING = Long.MIN_VALUE;

    private final AtomicLong users = new AtomicLong();
    private final CountDownLatch left = new CountDownLatch(1);

    /** Begins a use; {@link #leave} ends it. */
    void enter() {
        if (!tryEnter()) {
            throw new EngineException("the engine is closed");
        }
    }

    /** Begins a use unless the end was asked for. */
    boolean tryEnter() {
        boolean isOpen = users.getAndIncrement() >= 0;
        if (!isOpen) {
            leave();
        }
        return isOpen;
    }

    void leave() {
        if (users.decrementAndGet() == ENDING) {
            left.countDown();
        }
    }

    /** Lets nobody in any more; whether all who were in have left within the time. Asking again changes nothing. */
    boolean end(long waitMillis) {
        long before = users.getAndUpdate(count -> count < 0 ? count : count + ENDING);
        if (before == 0 || before == ENDING) {
            return true;
        }
        try {
            return left.await(waitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
