package io.dotkv.replication.api;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.storage.api.Execution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one program that replicas have made in memory, and that wait for {@link CommitCommands}.
 *
 * <p>If the cluster has a home, the changes can be {@linkplain CommitMode#ATOMIC atomic}: one replica makes all
 * changes, and they take effect together or not at all. That replica undoes them if their program releases its latches
 * without a commit, or is gone.
 *
 * <p>Any thread.
 */
public final class StagedWrites {

    /** The most writes that are committed atomically. */
    public static final int MAX_ATOMIC_WRITES = 10_000;

    /** The most memory that atomic writes may take, including their commands and the rows that they replace. */
    public static final long MAX_ATOMIC_BYTES = 16 << 20;

    private static final long FULL_BYTES = 1 << 20;

    /** A command, and what it has done at the replica of the node {@code origin}. */
    public record Write(Command command, CommandId id, NodeId origin, Execution execution) {

        public Delta delta() {
            return Objects.requireNonNull(execution.delta());
        }
    }

    private final List<Write> writes = new ArrayList<>();
    private final Map<Key, NodeId> origins = new HashMap<>();
    private final CommitMode mode;
    private long bytes;
    private @Nullable NodeId givenUpAt;
    private boolean isOrdered = true;

    /**
     * After a fault has made a command fail, the caller must not commit atomic writes, because only a part of the
     * program would take effect.
     */
    public StagedWrites(CommitMode mode) {
        this.mode = mode;
    }

    public CommitMode mode() {
        return mode;
    }

    public boolean isAtomic() {
        return mode == CommitMode.ATOMIC;
    }

    /** The node that has all the writes, if they are atomic and there are any; otherwise null. */
    public synchronized @Nullable NodeId onlyOrigin() {
        return isAtomic() && !writes.isEmpty() ? writes.getFirst().origin : null;
    }

    /** Notes that the replica with the writes cannot go on, while another replica could run the program again. */
    public synchronized void giveUp() {
        givenUpAt = onlyOrigin();
    }

    /** The node at which the writes were {@linkplain #giveUp given up}; null if they were not. */
    public synchronized @Nullable NodeId givenUpAt() {
        return givenUpAt;
    }

    /** Whether a command of this program may run again at another replica. */
    public boolean mayRepeat(Command command) {
        return isAtomic() || (mode == CommitMode.SCRIPT ? command.isRepeatableInScript() : command.isRepeatable());
    }

    /** @param isAtOnlyShard whether the cluster is one node, and that node has one shard */
    public synchronized void add(Write write, boolean isAtOnlyShard) {
        isOrdered &= isAtOnlyShard;
        writes.add(write);
        origins.put(write.command.key(), write.origin);
        bytes += write.command.sizeBytes() + write.execution.weightBytes();
    }

    /** The only node that has the changes of this key; null if the key has none. */
    public synchronized @Nullable NodeId originOf(Key key) {
        return origins.get(key);
    }

    /** The writes, in the order in which they were made. */
    public synchronized List<Write> all() {
        return List.copyOf(writes);
    }

    /**
     * Whether a fault that loses these writes also loses all later changes. That holds if the writes are atomic, or one
     * shard stores all of them in order.
     */
    public synchronized boolean isOrdered() {
        return isAtomic() || isOrdered;
    }

    /** Whether the writes must be committed before the program goes on. This bounds their memory. */
    public synchronized boolean isFull() {
        return isAtomic()
                ? writes.size() >= MAX_ATOMIC_WRITES || bytes >= MAX_ATOMIC_BYTES
                : writes.size() >= RunCommands.MAX_COMMANDS || bytes >= FULL_BYTES;
    }
}
