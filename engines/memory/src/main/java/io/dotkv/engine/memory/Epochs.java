package io.dotkv.engine.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Epoch-based reclamation: what the writer has unlinked is freed when the readers that could have seen it have left.
 *
 * <p>A reader counts itself into the current epoch and then checks that it is still the current one. The writer
 * replaces the epoch and then looks at the count. So one of the two always sees the other, and neither waits.
 */
final class Epochs {
    private volatile Epoch current = new Epoch(0, 0, 0);
    private final List<Epoch> earlier = new ArrayList<>();
    private final Deque<Retired> retired = new ArrayDeque<>();

    private record Retired(long epoch, Runnable free) {}

    /** Enters the current epoch, which the caller must leave. Any thread; all other methods are the writer's. */
    Epoch enter(int stripe) {
        while (true) {
            Epoch epoch = current;
            epoch.enter(stripe);
            if (epoch.number == current.number) {
                return epoch;
            }
            epoch.leave(stripe);
        }
    }

    Epoch current() {
        return current;
    }

    /** Frees something that was just unlinked, as soon as no reader can have it. */
    void retire(Runnable free) {
        retired.add(new Retired(current.number, free));
    }

    /** Begins an epoch, frees what no reader can have any more, and returns the oldest epoch that may have readers. */
    Epoch advance(long position, int idLimit) {
        earlier.add(current);
        current = new Epoch(current.number + 1, position, idLimit);
        earlier.removeIf(Epoch::isUnread);
        Epoch oldest = earlier.isEmpty() ? current : earlier.getFirst();
        while (!retired.isEmpty() && retired.getFirst().epoch < oldest.number) {
            retired.removeFirst().free.run();
        }
        return oldest;
    }

    boolean hasRetired() {
        return !retired.isEmpty();
    }
}
