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
 * The changes of one transaction that replicas have made in memory, and that wait for {@link CommitCommands}. Any
 * thread.
 */
public final class StagedWrites {

    private static final long FULL_BYTES = 1 << 20;

    /** A command, and what it has done at the replica of the node {@code origin}. */
    public record Write(Command command, CommandId id, NodeId origin, Execution execution) {

        public Delta delta() {
            return Objects.requireNonNull(execution.delta());
        }
    }

    private final List<Write> writes = new ArrayList<>();
    private final Map<Key, NodeId> origins = new HashMap<>();
    private final boolean isOfScript;
    private long bytes;
    private boolean isOrdered = true;

    /** Those of a transaction whose commands do not depend on each other's replies. */
    public StagedWrites() {
        this(false);
    }

    public StagedWrites(boolean isOfScript) {
        this.isOfScript = isOfScript;
    }

    /** Whether a command of this transaction may run again at another replica. */
    public boolean mayRepeat(Command command) {
        return isOfScript ? command.isRepeatableInScript() : command.isRepeatable();
    }

    /** @param isAtOnlyShard whether the cluster is one node, and that has one shard */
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

    /** In the order in which they were made. */
    public synchronized List<Write> all() {
        return List.copyOf(writes);
    }

    /** Whether no later change can survive a fault without these, because one journal takes all of them in order. */
    public synchronized boolean isOrdered() {
        return isOrdered;
    }

    /** Whether they are to be committed before the transaction goes on, which bounds their memory. */
    public synchronized boolean isFull() {
        return writes.size() >= RunCommands.MAX_COMMANDS || bytes >= FULL_BYTES;
    }
}
