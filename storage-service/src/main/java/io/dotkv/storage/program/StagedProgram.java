package io.dotkv.storage.program;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramCommands;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.shard.Shard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one script or transaction at a storage, and those who wait for them.
 *
 * <p>Legal transitions: {@code OPEN → ENDING}; {@code ENDING → UNDONE}, {@code UNREPLICATED} or {@code SETTLED};
 * {@code UNREPLICATED → SETTLED}.
 *
 * <p>Any thread.
 */
public final class StagedProgram implements RollbackLog.Writer {
    private final long holder;
    private final List<PackedWrites.Write> writes = new ArrayList<>();
    private final Set<Key> keys = new LinkedHashSet<>();
    private final LinkedHashMap<Replica, Shard> replicas = new LinkedHashMap<>();
    private final List<Runnable> waiting = new ArrayList<>(0);
    private volatile State state = State.OPEN;
    private volatile boolean isShown;
    private long heldBytes;
    private int idleTicks;
    private ProgramRecords.@Nullable Stored record;

    enum State {
        OPEN,
        /** It is being committed or undone. */
        ENDING,
        /** It is committed, and no second replica is known to have it. */
        UNREPLICATED,
        SETTLED,
        UNDONE
    }

    StagedProgram(long holder) {
        this.holder = holder;
    }

    long holder() {
        return holder;
    }

    State state() {
        return state;
    }

    /** Whether it may still be undone. */
    boolean isUndecided() {
        State now = state;
        return now == State.OPEN || now == State.ENDING;
    }

    boolean isOver() {
        State now = state;
        return now == State.SETTLED || now == State.UNDONE;
    }

    @Override
    public void shown() {
        isShown = true;
    }

    /** Whether readers of the engine may see some of its changes. */
    boolean isShown() {
        return isShown;
    }

    /** @param delta null if the write has failed after it had changed rows */
    synchronized void wrote(Key key, @Nullable Delta delta, long bytes) {
        keys.add(key);
        heldBytes += bytes;
        if (delta != null) {
            writes.add(new PackedWrites.Write(delta, ""));
        }
    }

    synchronized void uses(Replica replica, Shard shard) {
        replicas.put(replica, shard);
    }

    /** The replicas to which the program has written, with their shards. */
    public synchronized SequencedMap<Replica, Shard> replicas() {
        return new LinkedHashMap<>(replicas);
    }

    synchronized List<Key> keys() {
        return List.copyOf(keys);
    }

    synchronized PackedWrites writes() {
        return new PackedWrites(writes);
    }

    synchronized long heldBytes() {
        return heldBytes;
    }

    /** Whether the sender of a commit has seen exactly these writes. */
    synchronized boolean isMeantBy(Command commit) {
        return !writes.isEmpty()
                && commit.equals(ProgramCommands.commit(
                        writes.getFirst().delta(), writes.size(), ProgramCommands.holdsBack(commit)));
    }

    synchronized boolean isReplicatedBy(Command notice) {
        return state == State.UNREPLICATED
                && notice.equals(ProgramCommands.replicated(writes.getFirst().delta()));
    }

    synchronized ProgramRecords.@Nullable Stored record() {
        return record;
    }

    synchronized void storedAs(ProgramRecords.Stored stored) {
        record = stored;
    }

    /** Returns false, and changes nothing, if it is not in the first state. */
    synchronized boolean move(State from, State to) {
        boolean moves = state == from;
        if (moves) {
            state = to;
            idleTicks = 0;
        }
        return moves;
    }

    synchronized void touch() {
        idleTicks = 0;
    }

    /** For how many ticks it has been in its state without a call of its holder. */
    synchronized int idleTicks() {
        return idleTicks;
    }

    synchronized void idle(int ticks) {
        idleTicks += ticks;
    }

    /**
     * Runs a task when the program has moved on, and at the next tick at the latest. The task has to look again, and
     * watches its own deadline.
     */
    public void await(Runnable task) {
        synchronized (this) {
            if (!isOver()) {
                waiting.add(task);
                return;
            }
        }
        task.run();
    }

    void wake() {
        List<Runnable> woken;
        synchronized (this) {
            woken = List.copyOf(waiting);
            waiting.clear();
        }
        woken.forEach(Runnable::run);
    }
}
