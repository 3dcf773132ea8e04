package io.dotkv.storage.local;

import com.google.common.util.concurrent.AtomicLongMap;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.assigned.ShardCall;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.identity.Identity;
import io.dotkv.storage.identity.IdentityStore;
import io.dotkv.storage.identity.Owner;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Shard;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current assignment of a storage, and its replicas. This class processes new assignments. An assignment for
 * another node or cluster is refused. The storage has no actor until the cluster has agreed on a boot.
 *
 * <p>With its first assignment, a process stores a random number on the disk, its <i>life</i>. An assignment names the
 * life of the process that had the node's previous boot. If the disk does not know that life, the node has run on
 * another disk since, and the replicas here may lack acknowledged writes.
 *
 * <p>Any thread may call {@link #state()}. Assignments are processed one after the other.
 */
final class AssignedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedReplicas.class);

    private final IdentityStore identities;
    private final StartupCheck startup;
    private final ReplicaOpener opener;
    private final List<Shard> shards;
    private final AtomicLongMap<Refusal.Reason> refusals = AtomicLongMap.create();
    private final ReleasedReplicas released;
    private final PossibleLoss loss;
    private final AtomicReference<@Nullable StorageState> state = new AtomicReference<>();
    private boolean losesVotes;
    private boolean beganEmpty;
    private long life;
    private List<Long> lives = List.of();
    private int lastBoot;
    private long bootEpoch = -1;
    private String storageId = "";
    private boolean closed;

    /** The newest assignment. The one in {@link #state} can be older: it changes only with the layout or the boot. */
    private @Nullable Assignment newest;

    AssignedReplicas(
            IdentityStore identities,
            StartupCheck startup,
            ReplicaOpener opener,
            List<Shard> shards,
            PossibleLoss loss) {
        this.identities = identities;
        this.startup = startup;
        this.opener = opener;
        this.released = opener.released();
        this.shards = shards;
        this.loss = loss;
    }

    /** The present state, or null before the first assignment. */
    @Nullable
    StorageState state() {
        return state.get();
    }

    /** Waits for the assignment that is being processed, and refuses all later ones. */
    synchronized void close() {
        closed = true;
    }

    /** Records a clean stop. The caller has synced everything, and writes nothing any more. */
    synchronized void cleanlyStopped() {
        // Without an assignment, the stored identity belongs to an earlier process or to another node.
        if (state.get() != null) {
            identities.save(startup.aged().cleanlyStopped());
        }
    }

    /**
     * Increments the age of the storage, a counter that is stored both in the engine and in the identity file beside
     * it. If a start finds a lower age in the engine, the engine's files were put back from an older copy. Called each
     * minute. Returns the age; 0 without an assignment, or once the storage is closed.
     */
    synchronized long age() {
        if (state.get() == null || closed) {
            return 0;
        }
        Identity older = startup.aged();
        identities.save(older);
        return older.age();
    }

    synchronized Outcome<AssignmentAck> assume(Assignment assignment) {
        StorageState before = state.get();
        if (closed) {
            return Outcome.refused(new Refusal(
                    Refusal.Reason.STOPPING, 0, "the storage of node " + assignment.node() + " is stopping"));
        }
        if (assignment.format() != Feature.UNKNOWN_FORMAT && assignment.format() < Feature.OLDEST_FORMAT) {
            // The storage checks this itself, because a replication layer in its own process can be of an older
            // release, which still accepts members of so old a format.
            return Outcome.refused(new Refusal(
                    Refusal.Reason.NOT_UNDERSTOOD,
                    0,
                    "the cluster has members of a release before " + Feature.OLDEST_RELEASE));
        }
        if (before == null) {
            return assumeFirst(assignment);
        }
        if (!Owner.of(before.assignment()).equals(Owner.of(assignment))) {
            return Outcome.refused(before.refuse(
                    Refusal.Reason.WRONG_IDENTITY,
                    "this storage belongs to " + Owner.of(before.assignment()) + " and to no other"));
        }
        return before.actor() == null && assignment.boot() > 0
                ? takeBoot(before, assignment)
                : takePlacement(before, assignment);
    }

    private Outcome<AssignmentAck> takePlacement(StorageState before, Assignment assignment) {
        newest = assignment;
        Actor actor = before.actor();
        if (bootEpoch < 0 && actor != null && actor.boot() == assignment.boot() && assignment.isRecorded()) {
            bootEpoch = assignment.retirements().version();
            LOG.info("The cluster register has recorded the boot of actor {}.", actor);
        }
        StorageState taken =
                assignment.placement() <= before.placement() ? before : take(assignment, before.actor(), false);
        tellReplicas(taken, assignment);
        return Outcome.done(assumed(taken));
    }

    private void tellReplicas(StorageState state, Assignment assignment) {
        for (HeldPartition partition : assignment.held()) {
            Replica replica = state.replicaOf(partition.partition());
            if (replica == null) {
                continue;
            }
            tellBoot(replica, state.actor());
            replica.shareMemory(state.held().size());
            replica.maintenance().peers().announced(assignment.format());
            replica.maintenance().peers().others(partition.peers());
            replica.maintenance().peers().regional(partition.regional());
            replica.maintenance().agreed(assignment.retirements(), state.actor());
            replica.catchUp().needs(opener.donors(partition));
            if (replica.isStaleAfter(partition.placement())) {
                replica.placed(partition.placement());
                // The new version of the placement takes effect with the replica's next batch. This empty change causes
                // a batch, so that no write is needed.
                change(state, replica, () -> {});
            }
        }
    }

    private void tellBoot(Replica replica, @Nullable Actor actor) {
        if (actor != null && bootEpoch < 0) {
            replica.fencing().bootedUnrecorded(actor);
        } else {
            replica.bootedIn(bootEpoch);
        }
    }

    /** Whether there is data of partitions that the storage holds no longer. Any thread. */
    boolean isReleasing() {
        return !released.isEmpty();
    }

    /** How many partitions the storage holds no longer, but still has data of. Any thread. */
    int releasing() {
        return released.partitions().size();
    }

    /**
     * Stops the replicas of partitions that the storage holds no longer, and deletes those whose handoff is complete.
     * Called several times a second.
     */
    synchronized void release() {
        StorageState current = state.get();
        Assignment known = newest;
        if (current == null || known == null || closed || released.isEmpty()) {
            return;
        }
        boolean isDeleted =
                released.delete(known, current.actor(), (replica, change) -> change(current, replica, change));
        if (isDeleted && current.held().size() < current.assignment().held().size()) {
            take(known, current.actor(), false);
        }
    }

    private Outcome<AssignmentAck> takeBoot(StorageState before, Assignment assignment) {
        Identity identity = identities.load().orElseThrow();
        // lastBoot is the boot that the disk had when this process got its first assignment. The boot that is on disk
        // now is of no use here: it may already be the new one, from a write that was reported as failed.
        if (assignment.boot() <= lastBoot) {
            return Outcome.refused(before.refuse(
                    Refusal.Reason.WRONG_IDENTITY,
                    "boot " + assignment.boot() + " is not above boot " + lastBoot + ", which this disk had before"));
        }
        if (!identity.knows(assignment.formerLife()) && !identity.behind() && !identities.isAccepted()) {
            loss.found(beganEmpty ? PossibleLoss.Cause.EMPTY : PossibleLoss.Cause.OLDER, assignment);
            identities.save(identity.withBehind(true));
            losesVotes = true;
        }
        if (losesVotes) {
            List<Replica> voting = before.held().stream()
                    .filter(replica ->
                            (replica.reading().voting() || replica.catchUp().hasOnlyLostPower())
                                    && replica.catchUp().hasDonors())
                    .toList();
            voting.forEach(replica -> change(before, replica, replica.catchUp()::lose));
            if (!voting.isEmpty()) {
                return Outcome.refused(before.refuse(
                        Refusal.Reason.NOT_VOTING, "its partitions stop voting before it takes its boot"));
            }
        }
        StorageState emptied = identities.isAccepted() ? before : emptyOutdated(before, assignment);
        if (emptied == null) {
            return Outcome.refused(before.refuse(
                    Refusal.Reason.NOT_VOTING, "outdated partitions are emptied before it takes its boot"));
        }
        identities.save(
                identity.withBehind(false).knowing(assignment.formerLife()).withBoot(assignment.boot()));
        bootEpoch = assignment.isRecorded() ? assignment.retirements().version() : -1;
        StorageState taken = take(assignment, new Actor(assignment.nodeNumber(), assignment.boot()), false);
        tell(taken);
        return Outcome.done(assumed(taken));
    }

    /**
     * Empties each replica that has missed the retirement of an actor and still has events of that actor, as after a
     * start from an old disk. The cluster may have discarded some of these events. If they reached other replicas now,
     * they could hide values that are still valid there. Pulls fill the emptied replicas again, as after a lost disk.
     *
     * @return the state with the emptied replicas; null if some outdated replicas still take changes, so that the
     *     caller has to try again
     */
    private @Nullable StorageState emptyOutdated(StorageState before, Assignment assignment) {
        List<Replica> outdated = before.held().stream()
                .filter(replica -> replica.isAbandoned()
                        || (replica.catchUp().hasDonors() && replica.holdsRetiredEvents(assignment.retirements())))
                .toList();
        if (outdated.isEmpty()) {
            return before;
        }
        List<Replica> inUse =
                outdated.stream().filter(replica -> !replica.isAbandoned()).toList();
        if (!inUse.isEmpty()) {
            inUse.forEach(replica -> change(before, replica, replica::abandon));
            return null;
        }
        List<Replica> held = opener.emptied(assignment, before.held(), outdated);
        held.forEach(replica -> replica.bootedIn(bootEpoch));
        return show(new StorageState(before.assignment(), null, held, shards, refusals));
    }

    /** Queues a change of a replica at its shard. */
    static void change(StorageState current, Replica replica, Runnable change) {
        StorageState.Found found = current.found(replica);
        found.shard()
                .submit(ShardCall.changing(
                        found,
                        100,
                        () -> {
                            change.run();
                            return Outcome.done(true);
                        },
                        key -> {}));
    }

    private Outcome<AssignmentAck> assumeFirst(Assignment assignment) {
        StartupCheck.Result result = startup.establish(assignment);
        Identity identity = result.identity();
        if (identity == null) {
            return Outcome.refused(new Refusal(Refusal.Reason.WRONG_IDENTITY, 0, result.refusal()));
        }
        beganEmpty = result.isEmpty();
        result.cause().ifPresent(cause -> loss.found(cause, assignment));
        life = identity.lives().getFirst();
        lives = identity.lives();
        lastBoot = identity.boot();
        storageId = identity.storageId();
        StorageState taken = take(assignment, null, identity.behind());
        if (identity.behind()) {
            identities.save(identity.withBehind(false).knowing(assignment.formerLife()));
        }
        return assignment.boot() > 0 ? takeBoot(taken, assignment) : Outcome.done(assumed(taken));
    }

    private void tell(StorageState taken) {
        LOG.info(
                "Storage {} serves node {} as actor {} with {} partitions, {} of them catching up before "
                        + "they vote.",
                storageId,
                taken.assignment().node(),
                taken.actor(),
                taken.held().size(),
                notVoting(taken).size());
    }

    private StorageState take(Assignment assignment, @Nullable Actor actor, boolean losesVote) {
        StorageState before = state.get();
        newest = assignment;
        if (before == null) {
            opener.others(assignment).forEach(released::add);
        }
        List<Replica> staying = released.release(assignment, before == null ? List.of() : before.held());
        List<Replica> held = opener.open(assignment, staying, losesVote);
        StorageState taken = new StorageState(assignment, actor, held, shards, refusals);
        tellReplicas(taken, assignment);
        return show(taken);
    }

    private StorageState show(StorageState next) {
        state.set(next);
        next.byShard(next.held()).forEach(Shard::own);
        return next;
    }

    private AssignmentAck assumed(StorageState state) {
        return new AssignmentAck(
                state.assignment().nodeNumber(),
                Optional.ofNullable(state.actor()),
                life,
                lastBoot,
                storageId,
                notVoting(state),
                released.partitions(),
                lives);
    }

    private static List<PartitionId> notVoting(StorageState state) {
        return state.held().stream()
                .filter(replica -> !replica.reading().voting())
                .map(Replica::partition)
                .toList();
    }

    long refusals(Refusal.Reason reason) {
        return refusals.get(reason);
    }
}
