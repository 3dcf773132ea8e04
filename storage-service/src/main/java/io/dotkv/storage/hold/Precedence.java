package io.dotkv.storage.hold;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets the puts, deltas and pulls that wait for a batch of commands go before the next batch of their replica.
 * Otherwise a busy key could be in some batch whenever they look. Any thread.
 */
public final class Precedence implements Blocker {
    private final List<Runnable> commands = new ArrayList<>(0);
    private final AtomicInteger waiting = new AtomicInteger();

    public void begin() {
        waiting.incrementAndGet();
    }

    /** An access has had its turn. */
    public void end() {
        List<Runnable> woken;
        synchronized (this) {
            waiting.decrementAndGet();
            woken = List.copyOf(commands);
            commands.clear();
        }
        woken.forEach(Runnable::run);
    }

    boolean isClaimed() {
        return waiting.get() > 0;
    }

    @Override
    public void await(Runnable task) {
        synchronized (this) {
            if (isClaimed()) {
                commands.add(task);
                return;
            }
        }
        task.run();
    }
}
