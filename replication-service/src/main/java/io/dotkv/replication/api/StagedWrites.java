package io.dotkv.replication.api;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Command;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.storage.api.Execution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one program that replicas have made, and that wait for {@link CommitCommands}. The changes at one node
 * are a <i>part</i>, and take effect together or not at all. A node undoes its part if the program releases its latches
 * without a commit, or is gone. After a fault has made a command fail, the caller must not commit.
 *
 * <p>The writes of an atomic program can be {@linkplain SpillCommands spilled}. This object then keeps only the first,
 * which names the program.
 *
 * <p>Any thread.
 */
public final class StagedWrites {
    /** The most writes that a program has in memory. */
    public static final int MAX_ATOMIC_WRITES = 10_000;

    /** The most memory that they may take, including their commands and the rows that they replace. */
    public static final long MAX_ATOMIC_BYTES = 16 << 20;

    /** A command, and what it has done at the replica of the node {@code origin}. */
    public record Write(Command command, NodeId origin, Execution execution) {
        public Delta delta() {
            return Objects.requireNonNull(execution.delta());
        }
    }

    private final List<Write> writes = new ArrayList<>();
    private final Map<Key, NodeId> origins = new HashMap<>();
    private final boolean isAtomic;
    private final SequencedMap<Key, Dot> lastSpilled = new LinkedHashMap<>();
    private final Set<NodeId> leftBehind = new HashSet<>(0);
    private int spilledWrites;
    private long spilledBytes;
    private int folded;
    private long bytes;
    private @Nullable NodeId givenUpAt;

    /** @param isAtomic whether all commands must run at one node, so that there is only one part */
    public StagedWrites(boolean isAtomic) {
        this.isAtomic = isAtomic;
    }

    public boolean isAtomic() {
        return isAtomic;
    }

    /** Notes that a node with writes cannot go on, while another replica could run the program again. */
    public synchronized void giveUp(NodeId origin) {
        givenUpAt = origin;
    }

    /** The node at which the writes were {@linkplain #giveUp given up}; null if they were not. */
    public synchronized @Nullable NodeId givenUpAt() {
        return givenUpAt;
    }

    public synchronized void add(Write write) {
        if (write.execution.isFolded()) {
            folded++;
        } else {
            writes.add(write);
        }
        origins.put(write.command.key(), write.origin);
        bytes += write.command.sizeBytes() + write.execution.weightBytes();
    }

    /** Notes that the home has moved all writes so far to its disk. */
    public synchronized void spilled() {
        writes.forEach(write -> noteSpilled(write.delta().key(), write.delta()));
        spilledWrites += writes.size() - 1;
        spilledBytes += bytes;
        writes.subList(1, writes.size()).clear();
        origins.clear();
        origins.put(writes.getFirst().command.key(), writes.getFirst().origin);
        folded = 0;
        bytes = 0;
    }

    private void noteSpilled(Key key, Delta delta) {
        delta.parts().forEach(part -> noteSpilled(key, part));
        for (Dot event : delta.events()) {
            lastSpilled.merge(key, event, (some, other) -> some.counter() > other.counter() ? some : other);
        }
    }

    /** Notes a replica that has not taken a segment in time. It gets the further ones only with the commit. */
    public synchronized void leaveBehind(NodeId replica) {
        leftBehind.add(replica);
    }

    public synchronized boolean isLeftBehind(NodeId replica) {
        return leftBehind.contains(replica);
    }

    public synchronized boolean hasSpilled() {
        return spilledBytes > 0;
    }

    /** How many writes {@link #all} and {@link #parts} lack. */
    public synchronized int spilledWrites() {
        return spilledWrites;
    }

    /** The memory that the spilled writes have taken. */
    public synchronized long spilledBytes() {
        return spilledBytes;
    }

    /** Tells the last event of each key among the spilled writes. */
    public synchronized void forEachSpilled(BiConsumer<Key, Dot> action) {
        lastSpilled.forEach(action);
    }

    /** Whether the keys of all writes pass a test, including those of spilled ones. */
    public synchronized boolean areAll(Predicate<Key> test) {
        return Iterables.all(lastSpilled.sequencedKeySet(), test::test)
                && Iterables.all(writes, write -> test.test(write.delta().key()));
    }

    /** How many writes were made since the last spill. */
    public synchronized int size() {
        return writes.size() + folded - (hasSpilled() ? 1 : 0);
    }

    public synchronized boolean hasWritten(Key key) {
        return origins.containsKey(key) || lastSpilled.containsKey(key);
    }

    /** The node that must run a command on this key, because of the writes so far; null if any replica may. */
    public synchronized @Nullable NodeId originFor(Key key) {
        return isAtomic && !writes.isEmpty() ? writes.getFirst().origin : origins.get(key);
    }

    public synchronized boolean hasPartAt(NodeId node) {
        return origins.containsValue(node);
    }

    public synchronized boolean isEmpty() {
        return writes.isEmpty();
    }

    /** The writes that have a delta, in the order in which they were made. */
    public synchronized List<Write> all() {
        return List.copyOf(writes);
    }

    /** The writes of each node, in the order in which they were made. */
    public synchronized List<List<Write>> parts() {
        SequencedMap<NodeId, List<Write>> byOrigin = new LinkedHashMap<>();
        writes.forEach(write ->
                byOrigin.computeIfAbsent(write.origin, _ -> new ArrayList<>()).add(write));
        return List.copyOf(byOrigin.sequencedValues());
    }

    /** Whether the writes take less than a sixteenth of what a commit may have. */
    public synchronized boolean isSmall() {
        return size() < MAX_ATOMIC_WRITES / 16 && bytes < MAX_ATOMIC_BYTES / 16;
    }

    /** Whether the writes take a quarter of what a program may have in memory. */
    public synchronized boolean isQuarterFull() {
        return size() >= MAX_ATOMIC_WRITES / 4 || bytes >= MAX_ATOMIC_BYTES / 4;
    }

    /** Whether the writes must be spilled or committed before the program goes on. This bounds their memory. */
    public synchronized boolean isFull() {
        return size() >= MAX_ATOMIC_WRITES || bytes >= MAX_ATOMIC_BYTES;
    }
}
