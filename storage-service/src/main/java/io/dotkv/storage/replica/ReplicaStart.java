package io.dotkv.storage.replica;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.PlacementRecord;
import io.dotkv.storage.replica.store.VoteMark;
import io.dotkv.storage.replica.write.HotRowTable;
import java.nio.charset.StandardCharsets;

/**
 * The state in which a replica starts.
 *
 * @param life random, the id of this life; also the replica's id when the engine has none
 * @param losesVote whether it may lack acknowledged writes
 * @param isAccepted whether somebody has said that it lacks nothing, also if it was marked before
 * @param donors from whom it must then have pulled before it votes again
 */
public record ReplicaStart(
        String life, boolean losesVote, boolean isAccepted, CatchUp.Donors donors, ReplicaSettings settings) {

    /**
     * The replica as the engine has it, or an empty one. Adds its id, its placement number, and the loss of its vote to
     * the batch.
     *
     * @param placement the placement number of the partition
     * @param table shared by the replicas of a shard
     */
    public Replica open(PartitionId partition, long placement, Engine engine, Engine.Batch batch, HotRowTable table) {
        PartitionStore store = new PartitionStore(partition);
        String known = store.replicaId(engine);
        String id = known == null ? life : known;
        if (known == null) {
            batch.put(store.keys().replica(), id.getBytes(StandardCharsets.US_ASCII));
        }
        VoteMark found = VoteMark.read(engine, store.keys(), known == null);
        VoteMark mark = losesVote ? found.withLoss() : found;
        String name = id + "/" + life;
        boolean mustCatchUp = mark.isLeftOut() || (!isAccepted && (losesVote || mark.isPresent()));
        CatchUp catchUp = new CatchUp(name, mark, mustCatchUp, donors);
        PlacementRecord numbers =
                known == null ? PlacementRecord.first(placement) : PlacementRecord.read(engine, store.keys());
        numbers.addTo(batch, store.keys());
        Replica replica = new Replica(store, engine, new Replica.Life(name, catchUp, numbers), settings, table);
        if (!catchUp.isVoting()) {
            batch.put(store.keys().catchingUp(), mark.bytes());
        } else if ((isAccepted && !mark.isLeftOut()) || mark.hasLostJournal() || found.hasLostPower()) {
            batch.delete(store.keys().catchingUp());
        }
        replica.recover(engine);
        return replica;
    }

    /** The same for a replica that shares its memory for hot rows with no other. */
    public Replica open(PartitionId partition, long placement, Engine engine, Engine.Batch batch) {
        return open(partition, placement, engine, batch, new HotRowTable(settings.hotRowBytes()));
    }
}
