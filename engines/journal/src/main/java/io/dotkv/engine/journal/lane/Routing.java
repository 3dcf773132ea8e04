package io.dotkv.engine.journal.lane;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.BitSet;

/** Finds out which lanes a batch changes. A key belongs to the lane of its partition, or else to lane 0. */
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
        return count == 1 ? 0 : Math.max(0, partitionOf(key)) % count;
    }

    /** The lane of all keys in a range, or {@link #SEVERAL}. */
    static int laneOf(byte[] from, byte[] to, int count) {
        return partitionOf(from) == partitionOf(to) ? laneOf(from, count) : SEVERAL;
    }

    /** Below all numbers of partitions, and not {@link #SEVERAL}, for what belongs to the storage as a whole. */
    private static int partitionOf(byte[] key) {
        int prefix = RebuildKeys.prefixOf(key);
        return RebuildKeys.isOfPartition(prefix) ? prefix >>> Byte.SIZE : SEVERAL - 1;
    }

    BitSet lanes() {
        return lanes;
    }

    /**
     * Whether it goes past the journals, to the engine behind. No journal can make a batch of several lanes atomic. And
     * recovery learns there, without a journal, which replicas exist, so a new replica goes there too.
     */
    boolean isDirect() {
        return isDirect || lanes.cardinality() > 1;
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
            lanes.set(0, count);
        } else {
            delete(from);
        }
    }
}
