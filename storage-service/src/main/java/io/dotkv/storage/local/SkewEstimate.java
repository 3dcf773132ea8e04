package io.dotkv.storage.local;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.PartitionSkew;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Compares the sizes of the complete replicas. The result is reused, because consoles poll it. Any thread. */
final class SkewEstimate {
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private volatile @Nullable Compared last;

    private record Compared(PartitionSkew skew, long atNanos) {}

    /** Only rows count, since the log and the write ids of a busy partition go by themselves. May read the disk. */
    PartitionSkew of(List<PartitionId> whole, Engine engine, long nowNanos) {
        Compared known = last;
        if (known == null || nowNanos - known.atNanos >= REUSE_NANOS) {
            SortedMap<PartitionId, Long> bytes = new TreeMap<>();
            for (PartitionId partition : whole) {
                EngineKeys keys = new EngineKeys(partition);
                bytes.put(partition, engine.bytesWithin(keys.row(Bytes.EMPTY), keys.rowsEnd()));
            }
            known = new Compared(PartitionSkew.of(bytes), nowNanos);
            last = known;
        }
        return known.skew;
    }
}
