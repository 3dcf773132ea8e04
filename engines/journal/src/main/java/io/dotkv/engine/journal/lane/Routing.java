package io.dotkv.engine.journal.lane;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.BitSet;

/** Finds out which lanes a batch changes. A key belongs to the lane of its partition or shard, or else to lane 0. */
final class Routing implements Engine.Changes {
    /** What {@link #laneOf(byte[], byte[], int)} answers for a range of more than one partition. */
    static final int SEVERAL = -1;

    private final int count;
    private final BitSet lanes = new BitSet();
    private int lastPartition = SEVERAL;
    private boolean isDirect;

    private Routing(int count) {
        this.count = count;
    }

    static Routing of(Engine.Batch batch, int count) {
        Routing routing = new Routing(count);
        batch.applyTo(routing);
        return routing;
    }

    static int laneOf(byte[] key, int count) {
        return laneOfPrefix(RebuildKeys.prefixOf(key), count);
    }

    /** The lane of the keys with this {@linkplain RebuildKeys#prefixOf prefix}. */
    static int laneOfPrefix(int prefix, int count) {
        return count == 1
                ? 0
                : (RebuildKeys.isOfPartition(prefix) ? prefix >>> Byte.SIZE : Math.max(0, RebuildKeys.shardOf(prefix)))
                        % count;
    }

    /** The lane of all keys in a range, or {@link #SEVERAL}. */
    static int laneOf(byte[] from, byte[] to, int count) {
        return partitionOf(from) == partitionOf(to) ? laneOf(from, count) : SEVERAL;
    }

    /** Below all numbers of partitions, and not {@link #SEVERAL}, for what belongs to the storage as a whole. */
    private static int partitionOf(byte[] key) {
        int prefix = RebuildKeys.prefixOf(key);
        return RebuildKeys.isOfPartition(prefix) ? prefix >>> Byte.SIZE : SEVERAL - 2 - RebuildKeys.shardOf(prefix);
    }

    BitSet lanes() {
        return lanes;
    }

    /**
     * Whether it goes past the journal, to the engine behind. Recovery learns there, without the journal, which
     * replicas exist, so a new replica goes there. So does a range of several partitions, which no single memtable can
     * hold.
     */
    boolean isDirect() {
        return isDirect;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        isDirect |= RebuildKeys.isOfReplica(key);
        delete(key);
    }

    @Override
    public void delete(byte[] key) {
        int partition = partitionOf(key);
        if (partition != lastPartition) {
            lastPartition = partition;
            lanes.set(laneOf(key, count));
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        if (laneOf(from, to, count) == SEVERAL) {
            isDirect = true;
        } else {
            delete(from);
        }
    }
}
