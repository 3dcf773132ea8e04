package io.dotkv.storage.collection.calls;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.PackedWrites;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The durable changes that a home has given to the coordinators on other nodes, until they report that a majority has
 * them. If such a node fails, a waiting program sends them instead. When there are too many, the oldest are left to
 * pulls. Any thread.
 */
final class UnconfirmedDeltas {
    private static final long MAX_BYTES = 8 << 20;
    private static final int ENTRY_BYTES = 256;

    private final LinkedHashMap<KeyDot, PackedWrites.Write> writes = new LinkedHashMap<>();
    private long bytes;

    synchronized void add(List<Execution> executions) {
        for (Execution execution : executions) {
            Delta delta = execution.delta();
            if (delta != null
                    && writes.put(KeyDot.of(delta), new PackedWrites.Write(delta, execution.requestId())) == null) {
                bytes += weightOf(delta);
            }
        }
        while (bytes > MAX_BYTES) {
            bytes -= weightOf(writes.pollFirstEntry().getValue().delta());
        }
    }

    synchronized void remove(List<KeyDot> confirmed) {
        for (int at = 0; at < confirmed.size() && !writes.isEmpty(); at++) {
            PackedWrites.Write write = writes.remove(confirmed.get(at));
            bytes -= write == null ? 0 : weightOf(write.delta());
        }
    }

    /** The first of these writes of a key that are kept, as many as fit into one answer. */
    synchronized Optional<PackedWrites> find(Key key, List<Dot> dots) {
        List<PackedWrites.Write> found = new ArrayList<>();
        long foundBytes = 0;
        for (int at = 0; at < dots.size() && foundBytes < CommandTask.ANSWER_BYTES; at++) {
            PackedWrites.Write write = writes.get(new KeyDot(key, dots.get(at)));
            if (write != null) {
                found.add(write);
                foundBytes += weightOf(write.delta());
            }
        }
        return found.isEmpty() ? Optional.empty() : Optional.of(new PackedWrites(found));
    }

    private static long weightOf(Delta delta) {
        return ENTRY_BYTES + delta.weightBytes();
    }
}
