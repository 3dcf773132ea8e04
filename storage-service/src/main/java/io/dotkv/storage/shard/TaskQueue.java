package io.dotkv.storage.shard;

import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The tasks that wait for a shard, bounded in number and in bytes.
 *
 * <p>Any thread, without locks. An offer counts its task and takes that back if it is refused, so near a bound two
 * offers can both be refused although one would fit.
 */
final class TaskQueue {
    private final ShardSettings settings;
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    TaskQueue(ShardSettings settings) {
        this.settings = settings;
    }

    /** Adds a task unless the queue is full. One that is larger than the bound is let in when nothing else waits. */
    boolean offer(Task task) {
        long size = task.sizeBytes();
        long waiting = bytes.getAndAdd(size);
        if (count.incrementAndGet() > settings.queueTasks()
                || (waiting > 0 && waiting + size > settings.queueBytes())) {
            count.decrementAndGet();
            bytes.addAndGet(-size);
            return false;
        }
        return tasks.add(task);
    }

    /** Moves the oldest tasks to a collection, up to so many, and returns their size. */
    long drainTo(Collection<Task> taken, int most) {
        int moved = 0;
        long movedBytes = 0;
        for (Task task; moved < most && (task = tasks.poll()) != null; moved++) {
            taken.add(task);
            movedBytes += task.sizeBytes();
        }
        count.addAndGet(-moved);
        bytes.addAndGet(-movedBytes);
        return movedBytes;
    }

    long sizeBytes() {
        return bytes.get();
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }

    int size() {
        return count.get();
    }
}
