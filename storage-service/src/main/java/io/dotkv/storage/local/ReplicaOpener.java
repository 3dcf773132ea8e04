package io.dotkv.storage.local;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.replica.ReplicaStart;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.PlacementRecord;
import io.dotkv.storage.replica.write.HotRowTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the replicas of a storage in its engine, and empties those that are outdated.
 *
 * <p>One call after the other.
 */
final class ReplicaOpener {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaOpener.class);

    private final Engine engine;
    private final ReplicaSettings settings;
    private final RandomSource random;
    private final boolean isAccepted;
    private final PossibleLoss loss;
    private final ReleasedReplicas released;

    /** One for each shard. */
    private final List<HotRowTable> tables;

    private Consumer<Replica> onOpen = _ -> {};
    private boolean isDistrusted;

    /**
     * @param isAccepted whether somebody has said that the data is the newest there is
     * @param loss is told of partitions that were left out of rebuilt files
     */
    ReplicaOpener(Engine engine, StorageSettings storage, RandomSource random, boolean isAccepted, PossibleLoss loss) {
        this.engine = engine;
        this.settings = storage.replicas();
        int shards = storage.threads().shards();
        this.tables = Stream.generate(() -> new HotRowTable(settings.hotRowBytes() / shards))
                .limit(shards)
                .toList();
        this.random = random;
        this.isAccepted = isAccepted;
        this.loss = loss;
        this.released = new ReleasedReplicas(engine);
    }

    /** Sets a listener that gets each held replica before it is used. */
    void onOpen(Consumer<Replica> listener) {
        onOpen = listener;
    }

    /** Has each replica that is opened catch up before it votes. */
    void distrustDisk() {
        isDistrusted = true;
    }

    /** Those that the storage holds no longer. */
    ReleasedReplicas released() {
        return released;
    }

    /**
     * The replicas of an assignment: those that are open as they are, the others opened, but for partitions of
     * which older data has still to be deleted.
     *
     * @param losesVote whether those that are opened may lack acknowledged writes
     */
    List<Replica> open(Assignment assignment, List<Replica> present, boolean losesVote) {
        Map<PartitionId, Replica> known = new HashMap<>();
        present.forEach(replica -> known.put(replica.partition(), replica));
        List<Replica> held = new ArrayList<>();
        Engine.Batch batch = new Engine.Batch();
        for (HeldPartition partition : assignment.held()) {
            Replica replica = known.get(partition.partition());
            if (replica != null) {
                held.add(replica);
            } else if (!released.contains(partition.partition())) {
                Replica opened = open(partition, assignment, losesVote || isDistrusted, batch);
                opened.localWrites().continuesAfter(released.issuedIn(partition.partition()));
                held.add(opened);
            }
        }
        engine.write(batch, true);
        return held;
    }

    /**
     * The replicas that the engine has and that are not to be held any more, or are to be filled anew, as was agreed
     * after they were made.
     */
    List<Replica> others(Assignment assignment) {
        Map<PartitionId, HeldPartition> held = new HashMap<>();
        assignment.held().forEach(each -> held.put(each.partition(), each));
        List<Replica> others = new ArrayList<>();
        Engine.Batch batch = new Engine.Batch();
        for (int number = 0; number < assignment.partitions(); number++) {
            PartitionStore store = new PartitionStore(new PartitionId(number));
            if (store.replicaId(engine) != null) {
                HeldPartition partition = held.get(store.partition());
                PlacementRecord record = PlacementRecord.read(engine, store.keys());
                boolean isLeft = partition == null
                        ? record.known() < assignment.placement()
                        : ReleasedReplicas.isOutdated(partition, record.made());
                if (isLeft) {
                    others.add(new ReplicaStart(newLife(), false, isAccepted, new CatchUp.Donors(0, 0), settings)
                            .open(store.partition(), record.known(), engine, batch, tableOf(store.partition())));
                }
            }
        }
        engine.write(batch, true);
        return others;
    }

    private HotRowTable tableOf(PartitionId partition) {
        return tables.get(StorageState.shardOf(partition, tables.size()));
    }

    private String newLife() {
        return Long.toHexString(random.nextLong());
    }

    /** Empties the outdated replicas, none of which is in use any more, and opens them anew. */
    List<Replica> emptied(Assignment assignment, List<Replica> present, List<Replica> outdated) {
        tellOf(outdated, assignment);
        Engine.Batch cleared = new Engine.Batch();
        outdated.forEach(replica -> new PartitionStore(replica.partition()).clear(cleared));
        engine.write(cleared, true);
        Engine.Batch opened = new Engine.Batch();
        Map<PartitionId, HeldPartition> assigned = new HashMap<>();
        assignment.held().forEach(each -> assigned.put(each.partition(), each));
        List<Replica> held = new ArrayList<>();
        for (Replica replica : present) {
            HeldPartition partition = assigned.get(replica.partition());
            if (!replica.isAbandoned()) {
                held.add(replica);
            } else if (partition != null) {
                held.add(open(partition, assignment, true, opened));
            }
        }
        engine.write(opened, true);
        return held;
    }

    /** What was fetched since the start is fetched once more, and nobody needs a copy of it. */
    private void tellOf(List<Replica> outdated, Assignment assignment) {
        long own = outdated.stream()
                .filter(replica -> !replica.catchUp().mark().isFetched())
                .count();
        if (own == 0) {
            LOG.debug(
                    "{} partitions are fetched again: actors were retired while they were being fetched.",
                    outdated.size());
            return;
        }
        LOG.warn(
                "{} partitions of node {} were restored from an outdated copy, or the end of their log "
                        + "was lost. They are emptied and fetched from their other replicas; {}.",
                own,
                assignment.node(),
                engine.keepCopy(CopyReason.OUTDATED));
    }

    private Replica open(HeldPartition partition, Assignment assignment, boolean losesVote, Engine.Batch batch) {
        boolean isNew = partition.joining() && new PartitionStore(partition.partition()).replicaId(engine) == null;
        Replica opened = new ReplicaStart(
                        newLife(), losesVote || isNew, isAccepted && !isNew, donors(partition), settings)
                .open(partition.partition(), partition.placement(), engine, batch, tableOf(partition.partition()));
        onOpen.accept(opened);
        if (opened.catchUp().mark().isLeftOut()) {
            loss.leftOut(partition.partition(), assignment);
        } else if (opened.catchUp().mark().hasLostJournal()) {
            loss.lostJournal(assignment);
        }
        return opened;
    }

    /** From whom a replica without a vote has to pull. */
    CatchUp.Donors donors(HeldPartition partition) {
        HeldPartition.Donors donors = partition.donors();
        return new CatchUp.Donors(
                donors.needed(),
                othersToAsk(partition),
                donors.nodes(),
                partition.joining() ? partition.placement() : 0,
                partition.regional().map(HeldPartition.Regional::donors).orElse(null));
    }

    /**
     * From how many a replica that began empty in memory need only pull, whether they vote or not; 0 for none. Data on
     * disks is not given up so: a replica that votes too early would hide an acknowledged write that another one still
     * has. The exception is the move to the survivors of a region that was given up: the voters that a replica would
     * wait for are gone for ever, and the move cannot end without its vote.
     */
    private int othersToAsk(HeldPartition partition) {
        boolean isSurvivor = partition
                .regional()
                .filter(HeldPartition.Regional::isMovingToSurvivors)
                .isPresent();
        return (isSurvivor || !engine.isDurable()) && !partition.joining()
                ? partition.donors().nodes().size()
                : 0;
    }
}
