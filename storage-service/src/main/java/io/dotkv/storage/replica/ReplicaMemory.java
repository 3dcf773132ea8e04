package io.dotkv.storage.replica;

import com.google.common.math.IntMath;
import io.dotkv.storage.collection.ElementIndexes;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.write.RowWriter;
import io.dotkv.storage.replica.write.WatchStamps;

/** Limits what one replica keeps in memory to its share of what the storage has for all replicas. */
final class ReplicaMemory {
    private final RowWriter rows;
    private final ElementIndexes indexes;
    private final long totalBytes;
    private volatile long shareBytes;

    ReplicaMemory(RowWriter rows, ElementIndexes indexes, long totalBytes) {
        this.rows = rows;
        this.indexes = indexes;
        this.totalBytes = totalBytes;
    }

    /**
     * The storage holds so many replicas, which share the memory for summaries of rows. Another share empties them, so
     * the count is rounded up to a power of two. Any thread.
     */
    void share(int replicas) {
        rows.writes().shareMemory(replicas);
        shareBytes = totalBytes / IntMath.ceilingPowerOfTwo(replicas);
        rows.staging().summaries().limit(shareBytes);
    }

    /** The engine may come to have other rows than the replica has written. */
    void forgetRows() {
        rows.staging().summaries().clear();
        rows.hotRows().clear();
    }

    /**
     * Few replicas have collections with many removals. So half of the memory for gaps is for those that have some, and
     * the other half lets each replica begin.
     *
     * @param shares how many replicas there are for each one with gaps
     */
    void shareGaps(int shares) {
        indexes.limitGaps(shareBytes / 2 * (indexes.hasGaps() ? shares : 1));
    }

    EventLog log() {
        return rows.log();
    }

    WatchStamps stamps() {
        return rows.staging().stamps();
    }
}
