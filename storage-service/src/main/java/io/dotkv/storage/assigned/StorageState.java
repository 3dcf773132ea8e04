package io.dotkv.storage.assigned;

import com.google.common.util.concurrent.AtomicLongMap;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Isolation;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Shard;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a storage: its assignment, its actor, and its replicas with their shards. Replaced as a whole;
 * never changed.
 */
public final class StorageState {
    private final Assignment assignment;
    private final @Nullable Actor actor;
    private final Partitioning partitioning;
    private final @Nullable Replica[] replicas;
    private final List<Replica> held;
    private final BitSet joining = new BitSet();
    private final Map<PartitionId, List<Integer>> peers = new LinkedHashMap<>();
    private final List<Shard> shards;
    private final AtomicLongMap<Refusal.Reason> refusals;
    private final KeyEstimate keyEstimate;

    /** What was found for a request. */
    public sealed interface Lookup {}

    /** The replica that the request is for, the state under which it was found, and the shard that writes it. */
    public record Found(StorageState state, Replica replica, Shard shard) implements Lookup {
        /** Whether the replica confirms no more deltas of an epoch. Each region has epochs of its own. */
        public boolean hasEnded(HomeEpoch epoch) {
            return !epoch.isNone()
                    && replica.epochs().hasEnded(epoch)
                    && !replica.maintenance().peers().isFar(epoch.home());
        }

        /** Whether a change names events of this very process that it never issued. */
        public boolean isFromNowhere(DotSet context) {
            return state.actor != null && replica.localWrites().isFromNowhere(context, state.actor);
        }
    }

    /** Why no replica takes the request. */
    public record NotTaken(Refusal refusal) implements Lookup {}

    public StorageState(
            Assignment assignment,
            @Nullable Actor actor,
            List<Replica> held,
            List<Shard> shards,
            AtomicLongMap<Refusal.Reason> refusals) {
        this.refusals = refusals;
        this.shards = shards;
        this.held =
                held.stream().sorted(Comparator.comparing(Replica::partition)).toList();
        this.keyEstimate =
                new KeyEstimate(this.held.stream().map(Replica::partition).toList());
        this.assignment = assignment;
        this.actor = actor;
        this.partitioning = assignment.partitioning();
        this.replicas = new Replica[assignment.partitions()];
        for (Replica replica : held) {
            replicas[replica.partition().number()] = replica;
        }
        assignment.held().forEach(each -> joining.set(each.partition().number(), each.joining()));
        assignment
                .held()
                .forEach(each -> peers.put(
                        each.partition(), each.peers().stream().sorted().toList()));
    }

    public KeyEstimate keyEstimate() {
        return keyEstimate;
    }

    public Assignment assignment() {
        return assignment;
    }

    /** Who issues dots here; null while no boot was agreed on. */
    @Nullable
    public Actor actor() {
        return actor;
    }

    public long placement() {
        return assignment.placement();
    }

    /**
     * The replica of a key for a request that was made under this placement.
     *
     * @param needed the vote that the replica must have
     */
    public Lookup find(Key key, long placement, Vote needed) {
        Refusal byRules = refusalByRules(key, placement);
        if (byRules != null) {
            return new NotTaken(byRules);
        }
        PartitionId partition = partitioning.partitionOf(key);
        if (!(find(partition) instanceof Found found)) {
            return new NotTaken(notHeld(partition));
        }
        if (found.replica.isStaleAt(placement)) {
            return new NotTaken(stale(placement, found.replica.reading().placement()));
        }
        return !found.replica.reading().vote().covers(needed) ? new NotTaken(notVoting(partition)) : found;
    }

    /** Null unless the database of a key is closed, or the sender of a request may mean another partition. */
    private @Nullable Refusal refusalByRules(Key key, long placement) {
        RuleState rules = assignment.rules();
        if (rules.isClosed(key)) {
            return refuse(
                    Refusal.Reason.STALE_PLACEMENT,
                    "database " + RuleState.databaseOf(key) + " is closed while its rule of partitioning changes");
        }
        return rules.hasChangedAfter(placement, key) || rules.isBehind(placement(), placement)
                ? stale(placement)
                : null;
    }

    public PartitionId partitionOf(Key key) {
        return partitioning.partitionOf(key);
    }

    /** The replica of a partition. */
    public Lookup find(PartitionId partition) {
        Replica replica = replicaOf(partition);
        return replica == null ? new NotTaken(notHeld(partition)) : found(replica);
    }

    /** Whether the partition is moving to this storage. */
    public boolean isJoining(PartitionId partition) {
        return joining.get(partition.number());
    }

    /** See {@link FarGaps}. */
    public Predicate<Leaf> followsFarGap(PartitionId partition) {
        Replica replica = replicaOf(partition);
        if (replica == null || !replica.maintenance().peers().hasFar()) {
            return _ -> false;
        }
        DotSet base = replica.reading().clock().base();
        return leaf -> !base.contains(leaf.dot())
                && replica.maintenance().peers().isFar(leaf.dot().actor().node());
    }

    /** The other members that have a replica of a held partition, in ascending order. */
    public List<Integer> peersOf(PartitionId partition) {
        return peers.getOrDefault(partition, List.of());
    }

    /** The shard that writes a partition, or would if the storage held it. */
    public Shard shardOf(PartitionId partition) {
        return shards.get(shardOf(partition, shards.size()));
    }

    public int shardCount() {
        return shards.size();
    }

    /** The sum of {@link Shard#latchExpiries}. */
    public long latchExpiries() {
        long sum = 0;
        for (Shard shard : shards) {
            sum += shard.latchExpiries();
        }
        return sum;
    }

    /** One of the held replicas, as what was found. */
    public Found found(Replica replica) {
        return new Found(this, replica, shards.get(shardOf(replica.partition(), shards.size())));
    }

    /** The number of the shard that writes a partition. It stays the same while the process runs. */
    public static int shardOf(PartitionId partition, int shards) {
        return partition.number() % shards;
    }

    /** Those of these replicas that each shard writes, in order of shard. */
    public Map<Shard, List<Replica>> byShard(List<Replica> some) {
        Map<Shard, List<Replica>> shares = new LinkedHashMap<>();
        shards.forEach(shard -> shares.put(shard, new ArrayList<>()));
        some.forEach(replica ->
                Objects.requireNonNull(shares.get(found(replica).shard)).add(replica));
        return shares;
    }

    @Nullable
    public Replica replicaOf(PartitionId partition) {
        return partition.number() < replicas.length ? replicas[partition.number()] : null;
    }

    /** The held replicas, by partition. */
    public List<Replica> held() {
        return held;
    }

    /** The clocks of the held ones of these partitions, or of all when there are none. */
    public List<PartitionClock> clocks(Set<PartitionId> partitions) {
        return held().stream()
                .filter(replica -> partitions.isEmpty() || partitions.contains(replica.partition()))
                .map(Replica::partitionClock)
                .toList();
    }

    /** Tells all replicas. Returns true. */
    public boolean note(Isolation isolation) {
        held.forEach(replica -> replica.maintenance().isolated(isolation));
        return true;
    }

    public Refusal refuse(Refusal.Reason reason, String detail) {
        refusals.incrementAndGet(reason);
        return new Refusal(reason, placement(), detail);
    }

    /** Why this node as a whole does not do something. */
    public Refusal refuseHere(Refusal.Reason reason, String detail) {
        return refuse(reason, "node " + assignment.node() + ": " + detail);
    }

    public Refusal damaged(Exception damage) {
        return refuse(Refusal.Reason.DAMAGED, String.valueOf(damage.getMessage()));
    }

    public Refusal stale(long placement) {
        return stale(placement, placement());
    }

    /** @param known what the replica knows, which can be newer than this state */
    public Refusal stale(long placement, long known) {
        refusals.incrementAndGet(Refusal.Reason.STALE_PLACEMENT);
        long newest = Math.max(known, placement());
        return new Refusal(
                Refusal.Reason.STALE_PLACEMENT,
                newest,
                "the request was made under layout " + placement + ", this replica is at " + newest);
    }

    public Refusal homeMoves() {
        return refuse(Refusal.Reason.STALE_PLACEMENT, "the home of commands moves away from node " + assignment.node())
                .because(Refusal.Cause.HOME_NOT_READY);
    }

    public Refusal pauses() {
        return refuseHere(Refusal.Reason.STALE_PLACEMENT, "commands pause for the instant of a backup")
                .because(Refusal.Cause.HOME_NOT_READY);
    }

    public Refusal recovers() {
        return refuseHere(Refusal.Reason.STALE_PLACEMENT, "the replicas have yet to decide on earlier commands")
                .because(Refusal.Cause.HOME_NOT_READY);
    }

    public Refusal epochEnded() {
        return refuse(Refusal.Reason.STALE_PLACEMENT, "the home that has run the command was replaced")
                .because(Refusal.Cause.EPOCH_ENDED);
    }

    public Refusal notHeld(PartitionId partition) {
        return refuse(
                Refusal.Reason.NOT_A_REPLICA,
                "node " + assignment.node() + " holds no replica of partition " + partition + " under layout "
                        + placement());
    }

    public Refusal notVoting(PartitionId partition) {
        return refuse(
                Refusal.Reason.NOT_VOTING,
                "node " + assignment.node() + " may lack acknowledged writes of partition " + partition
                        + " and is still catching up");
    }

    public Refusal awaitsProgram(PartitionId partition) {
        return refuse(
                Refusal.Reason.EXPIRED,
                "node " + assignment.node()
                        + " is still running or replicating a script, transaction or long command in partition "
                        + partition);
    }

    public Refusal retired() {
        return refuse(
                Refusal.Reason.RETIRED,
                "the change has an event of an actor that is retired or being retired, and that node "
                        + assignment.node() + " has not got");
    }

    public Refusal withoutBoot() {
        return refuse(
                Refusal.Reason.NO_ACTOR,
                "node " + assignment.node() + " has started and waits until the cluster has agreed on its boot");
    }

    public Refusal withoutRecord() {
        return refuse(
                Refusal.Reason.NO_ACTOR,
                "node " + assignment.node()
                        + " has started without the cluster register, and takes no part in strict keys until the register has its boot");
    }

    public Refusal superseded(Actor own) {
        return refuse(
                Refusal.Reason.NO_ACTOR,
                "another process has replaced this one as node " + assignment.node() + ": boot " + own.boot()
                        + " is retired");
    }

    /**
     * Whether what this storage confirms counts. Not for a disk of a node that never had a boot: if it were lost now,
     * nobody would know that it had been there.
     */
    public boolean mayConfirm() {
        return actor != null || assignment.formerLife() != 0;
    }

    /**
     * Whether others may pull from a replica. Not from one that may be outdated before the boot was agreed on, and
     * with it the floors are known: what it has could be discarded by now.
     */
    public boolean isSource(Replica replica) {
        return actor != null || replica.reading().voting();
    }

    public Refusal ownEventsFromNowhere() {
        return refuse(
                Refusal.Reason.NOT_UNDERSTOOD,
                "the change names events that node " + assignment.node() + " has not issued");
    }

    public Refusal stopping() {
        return refuse(Refusal.Reason.STOPPING, "the storage of node " + assignment.node() + " is stopping");
    }

    public Refusal expired() {
        return refuse(Refusal.Reason.EXPIRED, "the deadline had passed before the request started");
    }
}
