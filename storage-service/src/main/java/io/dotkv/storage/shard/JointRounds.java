package io.dotkv.storage.shard;

import io.dotkv.storage.api.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks that use several shards. A round calls all shards that the waiting tasks need, and each stops between
 * two of its batches. The last one to stop leads: it stages the tasks with the replicas of all, and writes one batch.
 * Then all go on. So such a task is as atomic as one of a single shard, and the tasks of a round share a sync.
 *
 * <p>Any thread; never blocks.
 */
public final class JointRounds {
    private final List<Shard> all;
    private final ShardSettings settings;
    private final EngineHealth engineHealth;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;

    /** The shards of the present round. Empty between two rounds. */
    private List<Shard> members = List.of();

    private int missing;
    private boolean isClosed;

    /** What a shard does in the present round. */
    enum Part {
        NONE,
        CALLED,
        STOPPED,
        LEADING
    }

    private record Waiting(Task task, Collection<Shard> shards, long sizeBytes) {}

    /** Must be called before the shards start. */
    public JointRounds(List<Shard> all, ShardSettings settings, EngineHealth engineHealth) {
        this.all = List.copyOf(all);
        this.settings = settings;
        this.engineHealth = engineHealth;
        all.forEach(shard -> shard.takePartIn(this));
    }

    /** Queues a write, which is refused as by {@link Shard#submitWrite}. One of a single shard goes to that shard. */
    public void submit(Task task, Collection<Shard> shards) {
        if (shards.size() == 1) {
            shards.iterator().next().submitWrite(task);
        } else if (engineHealth.shedsWrites()) {
            TaskNews.shed(task);
        } else {
            queue(task, shards, true);
        }
    }

    /** Queues a task for all shards, however much waits. It is refused only if the storage writes no more. */
    public void insist(Task task) {
        queue(task, all, false);
    }

    /** The same for some shards. */
    public void insist(Task task, Collection<Shard> shards) {
        if (shards.size() != 1 || !shards.iterator().next().trySubmit(task)) {
            queue(task, shards, false);
        }
    }

    private void queue(Task submitted, Collection<Shard> shards, boolean isBounded) {
        Task task = TracedTask.of(submitted, this::queued);
        Waiting entry = new Waiting(task, shards, task.sizeBytes());
        String failure = engineHealth.failure();
        List<Shard> called = null;
        boolean wasClosed;
        synchronized (this) {
            wasClosed = isClosed;
            if (failure == null && !isClosed && (!isBounded || hasRoomFor(entry))) {
                waiting.add(entry);
                waitingBytes += entry.sizeBytes;
                called = members.isEmpty() ? begin() : List.of();
            }
        }
        if (called != null) {
            called.forEach(Shard::wake);
        } else if (failure != null) {
            task.refused(Refusal.Reason.ENGINE_FAILED, failure);
        } else if (wasClosed) {
            TaskNews.stop(task);
        } else {
            TaskNews.overflow(task);
        }
    }

    private boolean hasRoomFor(Waiting entry) {
        return waiting.isEmpty()
                || (waiting.size() < settings.queueTasks() && waitingBytes + entry.sizeBytes <= settings.queueBytes());
    }

    /** How many tasks wait. */
    public synchronized int queued() {
        return waiting.size();
    }

    private List<Shard> begin() {
        Set<Shard> needed = new LinkedHashSet<>();
        for (Iterator<Waiting> each = waiting.iterator(); each.hasNext() && needed.size() < all.size(); ) {
            needed.addAll(each.next().shards);
        }
        members = List.copyOf(needed);
        missing = members.size();
        members.forEach(shard -> shard.play(Part.CALLED));
        return members;
    }

    /** A shard that was called is between two batches. Returns the members if it leads them, and otherwise none. */
    synchronized List<Shard> arrive(Shard shard) {
        if (!members.contains(shard)) {
            return List.of();
        }
        shard.play(--missing == 0 ? Part.LEADING : Part.STOPPED);
        return missing == 0 ? members : List.of();
    }

    /** The next task for the leader; null if none waits, or it needs a shard that was not called. */
    synchronized @Nullable Task next() {
        Waiting first = waiting.peek();
        if (first == null || !members.containsAll(first.shards)) {
            return null;
        }
        waitingBytes -= waiting.remove().sizeBytes;
        return first.task;
    }

    /** The leader has written its batch, or has none. The next round begins if tasks wait. */
    void end() {
        Set<Shard> woken;
        synchronized (this) {
            woken = new LinkedHashSet<>(members);
            members.forEach(shard -> shard.play(Part.NONE));
            woken.addAll(begin());
        }
        woken.forEach(Shard::wake);
    }

    /**
     * Refuses the tasks that wait, and all later ones. Returns all shards, in the order in which they can be stopped:
     * the others wait for a leader.
     */
    public List<Shard> close() {
        List<Task> refused;
        List<Shard> released = List.of();
        List<Shard> leaderFirst = new ArrayList<>(all.size());
        synchronized (this) {
            isClosed = true;
            refused = waiting.stream().map(Waiting::task).toList();
            waiting.clear();
            if (missing > 0) {
                released = members;
                members = List.of();
                missing = 0;
                released.forEach(shard -> shard.play(Part.NONE));
            }
            all.forEach(shard -> leaderFirst.add(shard.leads() ? 0 : leaderFirst.size(), shard));
        }
        TaskNews.stopAll(refused);
        released.forEach(Shard::wake);
        return leaderFirst;
    }
}
