package io.dotkv.storage.shard;

import io.dotkv.kernel.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * The tasks that a shard has taken from its queue and not begun. What one batch leaves is for the next. The tasks of
 * one partition always run in the order in which they came.
 *
 * <p>One thread at a time.
 */
final class Backlog {

    static final int BATCH_TASKS = 512;

    private final TaskQueue queue;
    private final Deque<Task> taken = new ArrayDeque<>(BATCH_TASKS);
    private volatile long takenBytes;

    Backlog(TaskQueue queue) {
        this.queue = queue;
    }

    /** The tasks for the next batch. The caller removes those that it begins. */
    Deque<Task> next() {
        if (taken.isEmpty()) {
            takenBytes = queue.drainTo(taken, BATCH_TASKS);
        }
        return taken;
    }

    /** The caller has begun all tasks that fit into its batch. */
    void begun() {
        if (taken.isEmpty()) {
            takenBytes = 0;
        }
    }

    /** With the queue. Tasks that were taken together count until the last has begun. Any thread. */
    long sizeBytes() {
        return takenBytes + queue.sizeBytes();
    }

    boolean isEmpty() {
        return taken.isEmpty() && queue.isEmpty();
    }

    /** Removes all tasks that were taken from the queue. */
    List<Task> clear() {
        List<Task> all = List.copyOf(taken);
        taken.clear();
        return all;
    }

    /**
     * Removes the short tasks that may overtake the running task and all that still wait before them. It looks at about
     * one batch of tasks.
     *
     * @param busy the partitions of the running task and its batch. Those of the tasks that go on waiting are added
     */
    Deque<Task> overtaking(Set<PartitionId> busy) {
        Deque<Task> chosen = new ArrayDeque<>();
        List<Task> passed = new ArrayList<>();
        for (long bytes = 0; bytes < Shard.BATCH_BYTES && chosen.size() + passed.size() < BATCH_TASKS; ) {
            if (taken.isEmpty()) {
                queue.drainTo(taken, 1);
            }
            List<PartitionId> used =
                    taken.isEmpty() ? List.of() : taken.getFirst().partitions();
            if (used.isEmpty()) {
                break;
            }
            Task task = taken.removeFirst();
            bytes += task.sizeBytes();
            if (task.mayOvertake() && !task.isLong() && Collections.disjoint(busy, used)) {
                chosen.add(task);
            } else {
                passed.add(task);
                busy.addAll(used);
            }
        }
        passed.reversed().forEach(taken::addFirst);
        return chosen;
    }
}
