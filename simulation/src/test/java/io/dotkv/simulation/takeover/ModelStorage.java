package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.SECOND;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The storage of one process: its replicas, their syncs, and the calls about epochs as {@code EpochCalls} takes them.
 */
final class ModelStorage {
    final ModelProcess process;
    final TakeoverWorld world;
    final SortedMap<PartitionId, ModelReplica> replicas = new TreeMap<>();
    final ModelBatches batches;
    final ModelHome home;
    final ModelPulls pulls;

    @Nullable
    Actor actor;

    long bootVersion;
    long placement;

    private final SortedMap<Integer, Long> avoidedNanos = new TreeMap<>();
    private final long life;
    private long syncedNanos;

    ModelStorage(ModelProcess process) {
        this.process = process;
        this.world = process.world;
        this.life = world.odds.random.nextLong();
        this.batches = new ModelBatches(this);
        this.home = new ModelHome(this);
        this.pulls = new ModelPulls(this);
    }

    static <T> CompletionStage<Outcome<T>> done(T value) {
        return CompletableFuture.completedFuture(Outcome.done(value));
    }

    static <T> CompletionStage<Outcome<T>> refused(Refusal.Reason reason) {
        return CompletableFuture.completedFuture(Outcome.refused(new Refusal(reason, 0, "refused")));
    }

    static <T> CompletionStage<Outcome<T>> stale() {
        return refused(Refusal.Reason.STALE_PLACEMENT);
    }

    void load(ModelDisk disk) {
        disk.replicas()
                .forEach((partition, rows) -> replicas.put(partition, new ModelReplica(Long.toString(life), rows)));
        batches.load(disk);
    }

    void booted(Actor own, long version) {
        actor = own;
        bootVersion = version;
    }

    void assign(ClusterState state) {
        for (PartitionId partition : world.partitions) {
            Placement placed = state.layout().placementOf(partition.number());
            ModelReplica replica = replicas.remove(partition);
            if (placed.isHeldBy(process.node.number)) {
                if (replica == null
                        || (placed.isJoining(process.node.number) && replica.placement != placed.version())) {
                    replica = new ModelReplica(
                            life + "/" + state.version(), new ModelDisk.Rows(DotSet.EMPTY, 0, world.nowNanos() == 0));
                }
                replica.placement = placed.version();
                replica.epochs.placed(placed.version(), process.monotonicNanos());
                replica.sinceVersion = Math.min(replica.sinceVersion, actor == null ? Long.MAX_VALUE : state.version());
                replicas.put(partition, replica);
            }
        }
        if (placement != state.layout().version()) {
            placement = state.layout().version();
            var _ = synced(true);
            process.scheduler.execute(pulls::tick);
        }
    }

    ModelDisk snapshot() {
        return new ModelDisk(
                new TreeMap<>(Maps.transformValues(replicas, ModelReplica::rows)),
                Lists.newArrayList(Lists.transform(world.partitions, batches::termsOf)),
                batches.records());
    }

    /** Gives an answer when all changes so far are on the disk. */
    <T> CompletionStage<Outcome<T>> synced(T answer) {
        ModelDisk snapshot = snapshot();
        Odds odds = world.odds;
        CompletableFuture<Outcome<T>> synced = new CompletableFuture<>();
        syncedNanos = Math.max(syncedNanos, world.nowNanos() + odds.nanosUpTo(odds.strikes(odds.slowSyncs) ? 200 : 3));
        process.scheduler.schedule(
                () -> {
                    process.node.disk = snapshot;
                    process.node.copy = odds.oneIn(10) ? snapshot : process.node.copy;
                    synced.complete(Outcome.done(answer));
                },
                syncedNanos - world.nowNanos());
        return synced;
    }

    long fenceOf(Collection<PartitionId> partitions) {
        long fence = 0;
        for (PartitionId partition : partitions) {
            ModelReplica replica = replicas.get(partition);
            if (replica != null && !world.has(BrokenRule.NO_FENCE)) {
                fence = Math.max(
                        fence, actor == null ? Confirmation.UNKNOWN_FENCE : Math.max(bootVersion, replica.fence));
            }
        }
        return fence;
    }

    <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        return switch (call) {
            case HomeCall.Poll it -> it.answeredBy(done(poll(it)));
            case Requests.Clocks it -> it.answeredBy(done(pulls.clocks(it.partitions())));
            case Requests.Absorb it -> it.answeredBy(pulls.absorb((PullMessage.End) it.message()));
            case BatchCall.Take it -> it.answeredBy(home.take());
            case BatchCall.Open it -> it.answeredBy(done(home.open(it)));
            case BatchCall.FindReceipt it -> it.answeredBy(home.find(it));
            case BatchCall.Replicate it -> it.answeredBy(batches.replicate(it));
            case BatchCall.Prepare it -> it.answeredBy(batches.prepare(it));
            case BatchCall.Fetch it -> it.answeredBy(done(batches.fetch(it.id())));
            case BatchCall.Restore it -> it.answeredBy(batches.restore(it));
            case BatchCall.Accept it -> it.answeredBy(batches.accept(it));
            case BatchCall.Undo it -> it.answeredBy(done(batches.undo(it.ids())));
            case BatchCall.Drop it -> it.answeredBy(done(batches.drop(it)));
            case BatchCall.ListHeld it -> it.answeredBy(done(batches.list()));
            default -> throw new IllegalArgumentException("the model lacks " + call);
        };
    }

    private HomeCall.PollAnswer poll(HomeCall.Poll poll) {
        long nowNanos = process.monotonicNanos();
        avoidedNanos.values().removeIf(named -> nowNanos - named > 2 * SECOND);
        poll.avoided().forEach(member -> avoidedNanos.put(member, nowNanos));
        List<HomePromise> promises = new ArrayList<>();
        for (EpochRequest request : poll.requests()) {
            promises.add(promise(poll, request, nowNanos));
        }
        home.polled(poll);
        return new HomeCall.PollAnswer(promises, List.copyOf(avoidedNanos.keySet()), false, life);
    }

    private HomePromise promise(HomeCall.Poll poll, EpochRequest request, long nowNanos) {
        ModelReplica replica = replicas.get(request.partition());
        if (replica == null || poll.placement() < replica.placement) {
            return replica == null ? HomePromise.ABSENT : HomePromise.UNKNOWN;
        }
        boolean isIgnored = switch (request.action()) {
            case PROMISE -> poll.placement() > placement || poll.life() != life;
            case LEASE -> world.has(BrokenRule.PROMISES_DURING_LEASE);
            case INHERIT, RESIGN -> false;
        };
        if (!isIgnored) {
            replica.epochs.take(request, false, nowNanos);
        }
        if (request.action() == EpochRequest.Action.RESIGN
                && batches.which(held -> held.isTentative() && held.uses(request.partition()))
                        .isEmpty()
                && replica.epochs.close()) {
            replica.epochs.resign(request.expected());
        }
        return replica.epochs.report(
                actor != null && replica.votes ? HomePromise.Standing.READY : HomePromise.Standing.CATCHING_UP,
                nowNanos);
    }
}
