package io.dotkv.storage.shard;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.HybridClock;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.JobKind;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.replica.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The single writer for the replicas of some partitions. It takes what waits in its bounded queue, computes it against
 * the engine, writes it as one atomic batch with one sync, and then answers: a group commit.
 *
 * <p>Between two batches of tasks it does upkeep: one short step of each background job that is due.
 *
 * <p>Every task that was taken ends, whatever happens: also when the engine fails, or the shard has a defect, which
 * counts as a failure of the engine because what is staged may then be half of a change.
 *
 * <p>{@link #submit} and {@link #own} from any thread. The steps are the driver's, one at a time: {@link #compute}, and
 * when that says so {@link #commit}; between two such rounds {@link #upkeepIfDue}; {@link #finish} when it
 * {@link #isOver}.
 */
public final class Shard {
    /** A batch ends when its rows and replies have so many bytes. A small change holds the whole row. */
    static final long BATCH_BYTES = 8 << 20;

    private static final long STOPPED_NAP_NANOS = 1_000_000;

    /** Results go to the event loop in groups of this size, so that it works beside the shard, but is seldom woken. */
    private static final int GROUP_TASKS = 16;

    /** Tasks that take less time together are not worth a batch of their own. */
    private static final long GROUP_NANOS = 500_000;

    private final EngineHealth engineHealth;
    private final Clock clock;
    private final ShardDriver driver;
    private final HybridClock hybridClock;
    private final ShardMaintenance upkeep;
    private final TaskQueue queue;
    private final IntSupplier queued;
    private final Backlog backlog;
    private final Yielding yielding;
    private final PendingKeys pending = new PendingKeys();
    private final OpenBatch batch;
    private final boolean syncs;

    /** Tasks that have only read durable rows, and are not told yet. */
    private final List<Task> reads = new ArrayList<>();
    /** The tasks of the present batch. Each batch has a list of its own, since its tasks may be told elsewhere. */
    private List<Task> begun = List.of();

    /** The tasks that are staged at the end of the present round. */
    private List<Task> closing = new ArrayList<>();
    /** The shard that writes the present round, if that is a joint one. */
    private @Nullable Shard leader;

    private Runnable onChange = () -> {};
    private volatile IntConsumer onCommit = _ -> {};
    private volatile boolean stopping;
    private volatile boolean finished;

    private @Nullable JointRounds rounds;
    private volatile JointRounds.Part part = JointRounds.Part.NONE;

    /** The shards of the joint round that it leads. */
    private List<Shard> led = List.of();

    /** Whether it has had no turn of its own since the last joint round. */
    private boolean hasJoined;

    public Shard(Engine engine, ShardSettings settings, EngineHealth engineHealth, Clock clock, ShardDriver driver) {
        this.engineHealth = engineHealth;
        this.clock = clock;
        this.driver = driver;
        this.hybridClock = new HybridClock(settings.maxClockAhead().toMillis());
        this.upkeep = new ShardMaintenance(clock);
        this.queue = new TaskQueue(settings);
        this.queued = queue::size;
        this.backlog = new Backlog(queue);
        this.yielding = new Yielding(clock, this::pause);
        this.syncs = settings.sync();
        this.batch = new OpenBatch(engine, settings.sync(), pending);
    }

    public void start() {
        driver.start(this);
    }

    /** Sets who is told the number of tasks of each batch, on the thread of the shard. */
    public void onCommit(IntConsumer listener) {
        onCommit = listener;
    }

    /** Sets, before the start, who is told when readers may see other clocks or other replicas. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Sets who is told of the damaged rows that upkeep meets, on the thread of the shard. */
    public void onDamage(Consumer<Key> listener) {
        upkeep.onDamage(listener);
    }

    public void onRows(RowListener listener) {
        batch.onRows(listener);
        upkeep.onRows(listener);
    }

    public void onExpiry(ExpiryListener listener) {
        upkeep.onExpiry(listener);
    }

    /** Replaces the replicas that get upkeep. */
    public void own(Collection<Replica> owned) {
        upkeep.own(owned);
        onChange.run();
    }

    /** Queues a write, which is refused as well while the engine is stalled. */
    public void submitWrite(Task task) {
        if (engineHealth.shedsWrites()) {
            TaskNews.shed(task);
        } else {
            submit(task);
        }
    }

    /** Queues a task. It is refused when the queue is full, the shard is stopping, or the engine has failed. */
    public void submit(Task submitted) {
        Task task = TracedTask.of(submitted, queued);
        String failure = engineHealth.failure();
        if (failure != null) {
            task.refused(Refusal.Reason.ENGINE_FAILED, failure);
        } else if (stopping) {
            TaskNews.stop(task);
        } else if (!offer(task)) {
            TaskNews.overflow(task);
        } else {
            if (finished) {
                abandonQueue();
            }
            driver.wake();
        }
    }

    /** Queues a task if that is possible, and otherwise tells it nothing. */
    boolean trySubmit(Task task) {
        if (stopping || engineHealth.failure() != null || !offer(task)) {
            return false;
        } else if (finished) {
            abandonQueue();
        }
        driver.wake();
        return true;
    }

    private boolean offer(Task task) {
        pending.add(task.announcedKey());
        boolean isQueued = queue.offer(task);
        if (!isQueued) {
            pending.remove(task.announcedKey());
        }
        return isQueued;
    }

    /** The time of the next write, later than all that were seen. Tasks only. */
    public HybridTime nextTime() {
        return hybridClock.next(clock.wallMillis());
    }

    /** Takes note of the times in a delta of another replica. Tasks only. */
    public void observe(Delta delta) {
        for (Leaf leaf : delta.leaves()) {
            hybridClock.observe(leaf.time(), clock.wallMillis());
        }
    }

    public Clock clock() {
        return clock;
    }

    public boolean isExpired(long deadlineNanos) {
        return clock.monotonicNanos() - deadlineNanos > 0;
    }

    /** Finishes what is queued, writes checkpoints, and ends; whether all that was done. */
    public boolean stop() {
        stopping = true;
        driver.stop();
        return finished && engineHealth.failure() == null;
    }

    /** Whether no round is to follow: the shard is stopping and nothing waits, or the engine has failed. */
    public boolean isOver() {
        return engineHealth.failure() != null || (stopping && !hasWork() && part == JointRounds.Part.NONE);
    }

    /** Whether a task waits that it can begin, or a joint round does. */
    public boolean hasWork() {
        JointRounds.Part now = part;
        return now == JointRounds.Part.CALLED || (now != JointRounds.Part.STOPPED && !backlog.isEmpty());
    }

    void takePartIn(JointRounds joint) {
        rounds = joint;
    }

    void play(JointRounds.Part next) {
        part = next;
    }

    boolean leads() {
        return part == JointRounds.Part.LEADING;
    }

    void wake() {
        driver.wake();
    }

    /** Whether a write of this key may wait here that readers do not see yet. Any thread. */
    public boolean mayHaveWriteOf(Key key) {
        return pending.mayContain(key);
    }

    /**
     * The running task has written a key, which is to be read only through the queue until it is durable. Tasks only.
     */
    public void announce(Key key) {
        pending.add(key);
        pending.stage(key);
    }

    /** The running task has changed a further replica. Tasks only. */
    public void alsoChanged(Replica replica) {
        batch.add(replica);
    }

    /**
     * The same for a change that can be undone, and that the task does not wait for. Other batches leave it out, unless
     * they have its replica.
     */
    public void deferAlone(Replica replica) {
        batch.deferAlone(replica);
    }

    /** The running task holds replies of this size until its batch is durable. Tasks only. */
    public void holdReplies(long bytes) {
        batch.hold(bytes);
    }

    /** The running task writes an entry that belongs to no replica. Tasks only. */
    public void alsoPut(byte[] key, byte[] value) {
        writer().batch.put(key, value);
    }

    /** The running task needs all earlier writes of the engine to be durable. Tasks only. */
    public void alsoSync() {
        writer().batch.syncEarlier();
    }

    /** The tasks that are staged after all others of the present round. The running task may add one. Tasks only. */
    public List<Task> closingTasks() {
        return writer().closing;
    }

    private Shard writer() {
        return Objects.requireNonNullElse(leader, this);
    }

    /** How many tasks wait. Any thread. */
    public int queued() {
        return queue.size();
    }

    /** About how many bytes the tasks have that wait. Any thread. */
    public long queuedBytes() {
        return backlog.sizeBytes();
    }

    /** Takes what waits and computes it; whether something was staged, which is then to be committed. */
    public boolean compute() {
        JointRounds.Part now = part;
        if (now == JointRounds.Part.STOPPED) {
            return false;
        }
        hasJoined = now == JointRounds.Part.CALLED && !(hasJoined && !backlog.isEmpty());
        return hasJoined ? join(Objects.requireNonNull(rounds)) : compute(backlog.next());
    }

    /** Stops for a joint round, and computes its tasks if all other members have stopped. */
    private boolean join(JointRounds joint) {
        led = joint.arrive(this);
        if (led.isEmpty()) {
            return false;
        }
        led.forEach(member -> member.leader = this);
        begun = new ArrayList<>();
        try {
            for (int left = Backlog.BATCH_TASKS; left > 0 && !isAnyFull(); left--) {
                Task task = joint.next();
                if (task == null) {
                    break;
                }
                stage(task);
            }
            closeRound();
        } catch (RuntimeException | Error e) {
            fail(e);
            return false;
        }
        if (begun.isEmpty() && !isAnyFull()) {
            endJointRound();
            return false;
        }
        led.forEach(member -> batch.takeOver(member.batch));
        return true;
    }

    private boolean isAnyFull() {
        for (Shard member : led) {
            if (member.batch.isFull()) {
                return true;
            }
        }
        return false;
    }

    private void endJointRound() {
        if (!led.isEmpty()) {
            led.forEach(member -> member.leader = null);
            led = List.of();
            Objects.requireNonNull(rounds).end();
        }
    }

    /**
     * The running task needs no batch, and hears {@link Task#durable} together with the next such tasks. Tasks only.
     */
    public void answerInGroup(Task task) {
        reads.add(task);
    }

    private void tellReads() {
        if (!reads.isEmpty()) {
            List<Task> group = List.copyOf(reads);
            reads.clear();
            TaskNews.deliver(driver, group, Task::durable);
        }
    }

    private void stageClosing() {
        if (!closing.isEmpty()) {
            closing.forEach(this::stageOne);
            closing.clear();
        }
    }

    private void closeRound() {
        stageClosing();
        tellReads();
        if (isAnyBegun(Task::tellsWhenStaged)) {
            TaskNews.deliver(driver, begun, Task::staged);
        }
    }

    private boolean compute(Deque<Task> taken) {
        begun = new ArrayList<>(taken.size());
        boolean staysOpen = true;
        long startNanos = syncs ? 0 : clock.monotonicNanos();
        try {
            while (!taken.isEmpty() && !batch.isFull() && !holdsUpBegun(taken.getFirst()) && !isGroupDue(startNanos)) {
                Task task = taken.removeFirst();
                stage(task);
                staysOpen &= task.leavesBatchOpen();
            }
            backlog.begun();
            closeRound();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        return !begun.isEmpty() || batch.isFull() || (batch.hasDeferred() && !staysOpen);
    }

    /** Without a sync, a batch is cheap. So tasks that read files do not wait for all others in the queue. */
    private boolean isGroupDue(long startNanos) {
        return !syncs && begun.size() >= GROUP_TASKS && clock.monotonicNanos() - startNanos >= GROUP_NANOS;
    }

    private boolean holdsUpBegun(Task next) {
        return next.isLong()
                && (begun.isEmpty() ? !closing.isEmpty() : !begun.getFirst().isLong());
    }

    /** The running task begins a change or read of a replica, which may pause between elements. Tasks only. */
    public void allowPauses(Replica replica) {
        replica.commands().onStep(yielding::step);
        yielding.allow();
    }

    /** In the middle of a task, runs and writes tasks of other partitions, which cannot see what it has staged. */
    private void pause(Task running) {
        tellReads();
        if (leads()
                || backlog.isEmpty()
                || !driver.mayCommitHere()
                || running.partitions().isEmpty()) {
            return;
        }
        Deque<Task> others = backlog.overtaking(batch.partitionsWith(running.partitions()));
        List<Task> interrupted = begun;
        List<Task> itsClosing = closing;
        closing = new ArrayList<>();
        try {
            batch.setAside(() -> {
                while (!others.isEmpty() && engineHealth.failure() == null) {
                    if (compute(others)) {
                        commit();
                    }
                }
            });
        } finally {
            begun = interrupted;
            closing = itsClosing;
            TaskNews.stopAll(List.copyOf(others));
        }
        String failure = engineHealth.failure();
        if (failure != null) {
            throw new EngineException(failure);
        }
    }

    private void stage(Task task) {
        if (task.followsClosingTasks()) {
            closing.add(task);
            stageClosing();
        } else {
            stageOne(task);
        }
    }

    private void stageOne(Task task) {
        if (reads.size() >= GROUP_TASKS || (!reads.isEmpty() && task.isLong())) {
            tellReads();
        }
        begun.add(task);
        yielding.running(task);
        Replica replica = task.stage();
        yielding.running(null);
        if (replica != null) {
            batch.add(replica);
            pending.stage(task.announcedKey());
        } else if (!task.awaitsWrite()) {
            begun.removeLast();
            pending.remove(task.announcedKey());
        }
    }

    /** Writes what was computed, makes it durable, and answers. */
    public void commit() {
        if (syncs && !isAnyBegun(task -> !task.isRecorded()) && !begun.isEmpty()) {
            batch.letLinger();
        }
        try {
            batch.write(isAnyBegun(Task::needsSync));
        } catch (RuntimeException | Error e) {
            fail(e);
            return;
        }
        led.forEach(member -> member.pending.written());
        endJointRound();
        TaskNews.deliver(driver, begun, Task::durable);
        onChange.run();
        onCommit.accept(begun.size());
        begun = List.of();
    }

    /** Ends the tasks of a round that failed: those that were begun, and those that were not. */
    private void fail(Throwable e) {
        tellReads();
        EngineException failure = failureOf(e);
        engineHealth.fail(failure);
        begun = Stream.concat(begun.stream(), closing.stream()).distinct().toList();
        closing.clear();
        batch.fail();
        endJointRound();
        TaskNews.deliver(driver, begun, task -> task.failed(String.valueOf(failure.getMessage())));
        TaskNews.stopAll(backlog.clear());
        begun = List.of();
    }

    private static EngineException failureOf(Throwable e) {
        return e instanceof EngineException engineFailed
                ? engineFailed
                : new EngineException("unexpected error in the storage: " + e, e);
    }

    private boolean isAnyBegun(Predicate<Task> test) {
        for (Task task : begun) {
            if (test.test(task)) {
                return true;
            }
        }
        return false;
    }

    /** In how many nanoseconds upkeep is due; 0 or less when it is. */
    public long untilUpkeepNanos() {
        long nanos = upkeep.dueNanos() - clock.monotonicNanos();
        return part == JointRounds.Part.STOPPED ? Math.max(nanos, STOPPED_NAP_NANOS) : nanos;
    }

    /** See {@link JobScheduler#delayNanos}. Any thread. */
    public long jobDelayNanos(JobKind kind) {
        return upkeep.delayNanos(kind);
    }

    /** How often latches of this shard have ended because their holders did not renew them. Any thread. */
    public long latchExpiries() {
        return upkeep.latchExpiries();
    }

    /** Gives the jobs that are due a step each, in a batch of its own. */
    public void upkeepIfDue() {
        if (part == JointRounds.Part.STOPPED) {
            return;
        }
        long nowNanos = clock.monotonicNanos();
        boolean hasSynced = false;
        // Tasks wait for one sync of new events at most. The jobs that are left come first next time.
        while (!hasSynced && upkeep.dueNanos() - nowNanos <= 0 && engineHealth.failure() == null) {
            hasSynced = writeUpkeep(upkeep::step);
        }
    }

    /** Stages upkeep in an empty batch, and writes it. Returns whether it had new events, which need a sync. */
    private boolean writeUpkeep(Supplier<List<Replica>> stage) {
        try {
            // Upkeep reads stored rows, so it begins with nothing staged.
            batch.addDeferredAlone();
            boolean isChanged = batch.write(false);
            boolean hasEvents = false;
            for (Replica replica : stage.get()) {
                batch.add(replica);
                hasEvents |= replica.hasNewEvents();
            }
            // What is lost of upkeep is done again, but for events.
            if (batch.write(hasEvents) || isChanged) {
                onChange.run();
            }
            return hasEvents;
        } catch (EngineException e) {
            engineHealth.fail(e);
            batch.fail();
            return false;
        }
    }

    /** The last step: writes checkpoints, unless the engine has failed, and gives back what nobody will do any more. */
    public void finish() {
        try {
            if (engineHealth.failure() == null) {
                var _ = writeUpkeep(upkeep::checkpoint);
            }
        } finally {
            end();
        }
    }

    /** The driver has met a defect and runs no further step. */
    public void breakOff(Throwable defect) {
        engineHealth.fail(failureOf(defect));
        end();
    }

    private void end() {
        finished = true;
        if (rounds != null) {
            rounds.close();
        }
        TaskNews.stopAll(backlog.clear());
        abandonQueue();
    }

    private void abandonQueue() {
        List<Task> abandoned = new ArrayList<>();
        queue.drainTo(abandoned, Integer.MAX_VALUE);
        TaskNews.stopAll(abandoned);
    }
}
