package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.SECOND;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.converge.Pull;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.TermState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The model of pulls and gets, with the rules of {@code BatchWaits} and {@code CatchUp}. */
final class ModelPulls {
    private final ModelStorage storage;
    private final ModelProcess process;
    private final TakeoverWorld world;

    ModelPulls(ModelStorage storage) {
        this.storage = storage;
        this.process = storage.process;
        this.world = storage.world;
    }

    /** Replicas that vote pull seldom, because pulls hide the loss of a copy. */
    void tick() {
        storage.replicas.forEach((partition, replica) -> {
            if (storage.actor != null && (!replica.votes || world.odds.oneIn(30))) {
                for (int donor : placementOf(partition).current()) {
                    if (donor != process.node.number) {
                        new Pull(
                                        process.linkTo(process.node.number),
                                        process.linkTo(donor),
                                        ModelStorage::done,
                                        _ -> {})
                                .start(storage.placement, process.node.number, Set.of(partition), 0);
                    }
                }
            }
        });
    }

    private Placement placementOf(PartitionId partition) {
        return process.topology().layout().placementOf(partition);
    }

    List<PartitionClock> clocks(Set<PartitionId> partitions) {
        List<PartitionClock> clocks = new ArrayList<>();
        storage.replicas.forEach((partition, replica) -> {
            if (partitions.contains(partition)) {
                clocks.add(new PartitionClock(
                        partition,
                        world.has(BrokenRule.HOME_DOES_NOT_CATCH_UP) ? DotSet.EMPTY : replica.clock,
                        storage.actor == null ? "?" : replica.name,
                        replica.votes,
                        List.of(),
                        DotSet.EMPTY,
                        replica.placement,
                        Optional.empty(),
                        storage.bootVersion));
            }
        });
        return clocks;
    }

    CompletionStage<Outcome<List<PullMessage>>> donate(Requests.Pull pull) {
        List<PullMessage> ends = new ArrayList<>();
        CompletableFuture<?>[] all =
                pull.clocks().stream().map(theirs -> donate(theirs, ends::add)).toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(all).thenApply(_ -> Outcome.done(ends));
    }

    private CompletableFuture<?> donate(PartitionClock theirs, Consumer<PullMessage> taker) {
        PartitionId partition = theirs.partition();
        ModelReplica replica = storage.replicas.get(partition);
        if (replica == null) {
            return CompletableFuture.completedFuture(false);
        }
        replica.fence = Math.max(replica.fence, theirs.voting() ? 0 : theirs.fence());
        long placement = replica.placement;
        TermState terms = theirs.voting() || world.has(BrokenRule.DONOR_SENDS_NO_TERMS)
                ? TermState.NONE
                : storage.batches.termsOf(partition);
        boolean awaitsAll = !theirs.voting() && !world.has(BrokenRule.DONOR_DOES_NOT_WAIT);
        return await(held -> held.uses(partition) && awaitsAll, held -> held.gone)
                .thenAccept(isOver -> {
                    if (isOver && replica.equals(storage.replicas.get(partition))) {
                        taker.accept(new PullMessage.End(
                                        partition,
                                        0,
                                        0,
                                        true,
                                        replica.clock,
                                        replica.votes,
                                        process.node.number,
                                        theirs.replica(),
                                        placement)
                                .with(terms, placement));
                    }
                });
    }

    /** Completes with false after a second. */
    private CompletableFuture<Boolean> await(
            Predicate<ModelBatch> which, Function<ModelBatch, CompletableFuture<Boolean>> end) {
        List<ModelBatch> awaited = storage.batches.which(which);
        if (awaited.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> isOver = CompletableFuture.allOf(
                        awaited.stream().map(end).toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(_ -> true, process.scheduler::execute);
        process.scheduler.schedule(() -> isOver.complete(false), SECOND);
        return isOver;
    }

    CompletionStage<Outcome<Integer>> absorb(PullMessage.End end) {
        ModelReplica replica = storage.replicas.get(end.partition());
        if (replica == null) {
            return ModelStorage.stale();
        }
        storage.batches.merge(end.partition(), end.terms());
        replica.clock = replica.clock.union(end.clock());
        Placement placement = placementOf(end.partition());
        int own = process.node.number;
        if (end.voting()
                && end.asker().equals(replica.name)
                && (!placement.isJoining(own) || end.placement() >= placement.version())
                && Placement.contains(placement.current(), end.node())) {
            replica.donors.set(end.node());
        }
        boolean isWhole = !Placement.hasMajority(placement.current(), member -> !replica.donors.get(member));
        return storage.synced(0).thenCompose(synced -> {
            boolean regains = isWhole && !replica.votes;
            replica.votes |= isWhole;
            return regains ? storage.synced(0) : CompletableFuture.completedFuture(synced);
        });
    }

    CompletionStage<Outcome<DotSet>> get(Ledger.Cell cell, long placement) {
        return await(
                        held -> !held.isTentative()
                                && held.writesAny(List.of(cell))
                                && !world.has(BrokenRule.GET_DOES_NOT_WAIT),
                        held -> held.decided)
                .thenCompose(isOver -> {
                    ModelReplica replica = storage.replicas.get(cell.partition());
                    return isOver && replica != null && replica.votes && placement >= replica.placement
                            ? ModelStorage.done(replica.clock)
                            : ModelStorage.stale();
                });
    }
}
