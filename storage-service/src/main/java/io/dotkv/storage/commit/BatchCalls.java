package io.dotkv.storage.commit;

import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.TermState;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Shard;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers each {@link BatchCall}. Any thread; never blocks. */
public final class BatchCalls {
    private static final PartitionId FIRST = new PartitionId(0);

    private final BatchPorts ports;
    private final HeldBatches held;
    private final HomeBatches home;
    private volatile Retirements retirements = Retirements.NONE;

    public BatchCalls(BatchPorts ports) {
        this.ports = ports;
        this.held = ports.held();
        this.home = new HomeBatches(ports);
    }

    /** Takes those of each assignment, because the state of the storage changes only with the layout. */
    public synchronized void agreed(Retirements newer) {
        retirements = newer.version() < retirements.version() ? retirements : newer;
    }

    public HomeBatches home() {
        return home;
    }

    public <R> CompletionStage<Outcome<R>> call(StorageState state, BatchCall<R> call) {
        return switch (call) {
            case BatchCall.Take it -> it.answeredBy(home.outbox().take(it).thenApply(Outcome::done));
            case BatchCall.Replicate it -> it.answeredBy(replicate(state, it));
            case BatchCall.Prepare it -> it.answeredBy(atAllShards(state, shard -> prepare(it, shard)));
            case BatchCall.Fetch it ->
                it.answeredBy(done(held.which(each -> each.batch.id().equals(it.id())).stream()
                        .map(each -> each.batch)
                        .findFirst()));
            case BatchCall.Restore it ->
                it.answeredBy(atAllShards(
                                state, shard -> take(it.placement(), it.batch(), () -> held.restore(it.batch(), shard)))
                        .whenComplete((_, _) -> held.stored(it.batch().id())));
            case BatchCall.Accept it ->
                it.answeredBy(atAllShards(
                        state,
                        shard -> take(it.placement(), it.partitions(), () -> held.accept(it, shard))
                                .map(_ -> accepted(it))));
            case BatchCall.Undo it -> {
                held.takeVoid(it.ids()).forEach(BatchCalls::undo);
                yield it.answeredBy(done(true));
            }
            case BatchCall.Drop it -> {
                held.takeVoid(it.outdated()).forEach(this::abandon);
                held.drop(it);
                yield it.answeredBy(done(true));
            }
            case BatchCall.Open it -> {
                home.open(state, it);
                yield it.answeredBy(done(true));
            }
            case BatchCall.NoteFull it -> {
                home.noteFull(state.peersOf(it.partition()));
                yield it.answeredBy(done(true));
            }
            case BatchCall.ListHeld it -> {
                for (HeldBatch each : held.takeInTheWay(programs -> new Withdrawal(ports, programs))) {
                    Objects.requireNonNull(each.withdrawal)
                            .begin(each.batch.id().origin());
                }
                yield it.answeredBy(done(held.report(_ -> true, false)));
            }
            case BatchCall.CommitProgram it -> it.answeredBy(home.commit(state, it));
            case BatchCall.FindReceipt it -> it.answeredBy(home.find(state, it));
            case BatchCall.SpillProgram it -> it.answeredBy(SpillTask.start(home, state, it));
            case BatchCall.FetchSegments _, BatchCall.StoreSegments _ ->
                throw new IllegalArgumentException("segments are copied on the reader threads");
        };
    }

    private static void undo(HeldBatch batch) {
        TentativeBatch own = Objects.requireNonNull(batch.own);
        Withdrawal withdrawal = batch.withdrawal;
        if (withdrawal == null) {
            own.undo();
        } else {
            withdrawal.voided(own::undo);
        }
    }

    /** Nobody can tell the fate of this own batch any more. If it is stable, other replicas have its events. */
    private void abandon(HeldBatch batch) {
        TentativeBatch own = Objects.requireNonNull(batch.own);
        own.failed("its partition has left the region");
        Withdrawal withdrawal = batch.withdrawal;
        if (withdrawal == null) {
            withdrawal = new Withdrawal(ports, own.programs());
            withdrawal.begin(batch.batch.id().origin());
        }
        withdrawal.then(own::undo);
    }

    /** Takes the terms of a donor, before its answer counts for the vote. */
    public CompletionStage<Outcome<Boolean>> merge(StorageState state, PartitionId partition, TermState terms) {
        TermState own = held.termsOf(partition);
        return own.merge(terms).equals(own)
                ? done(true)
                : atAllShards(state, shard -> {
                    held.merge(partition, terms, shard);
                    return Outcome.done(true);
                });
    }

    /** Applies and forgets the batches that a call names. */
    public void takeNews(BatchCall.Replicate call) {
        for (HeldBatch due : held.commit(call.committed(), call.stable())) {
            ApplyTask task = new ApplyTask(ports, due);
            Withdrawal withdrawal = due.withdrawal;
            if (withdrawal != null) {
                withdrawal.then(task::submit);
                continue;
            }
            task.submit();
            if (due.own != null) {
                due.own.committed();
            }
        }
    }

    private CompletionStage<Outcome<BatchCall.Ack>> replicate(StorageState state, BatchCall.Replicate call) {
        takeNews(call);
        CommandBatch batch = call.batch();
        // Read before the hold: a replica gets the terms of its donors before its vote.
        Set<PartitionId> catchingUp = batch == null ? ImmutableSortedSet.of() : catchingUp(state, batch);
        CompletionStage<Outcome<Boolean>> work = batch != null
                ? hold(state, call.placement(), batch)
                : call.syncs() ? sync(state, call.committed()) : done(true);
        return work.thenApply(outcome -> outcome.map(_ -> new BatchCall.Ack(
                batch == null ? 0 : ports.fenceOf(batch.header().partitions()),
                held.appliedDurably(call.committed()),
                catchingUp)));
    }

    private static Set<PartitionId> catchingUp(StorageState state, CommandBatch batch) {
        Set<PartitionId> partitions = new TreeSet<>();
        for (PartitionId partition : batch.header().partitions()) {
            Replica replica = state.replicaOf(partition);
            if (replica == null || !replica.reading().votesLocally()) {
                partitions.add(partition);
            }
        }
        return partitions;
    }

    private CompletionStage<Outcome<Boolean>> sync(StorageState state, List<BatchId> committed) {
        return held.afterApplying(committed).thenCompose(_ -> {
            RecordTask<Boolean> task = new RecordTask<>(state, held, () -> Outcome.done(true));
            state.shardOf(FIRST).submit(task);
            return task.answer();
        });
    }

    private CompletionStage<Outcome<Boolean>> hold(StorageState state, long placement, CommandBatch batch) {
        Shard shard = state.shardOf(batch.header().partitions().first());
        RecordTask<Boolean> task = new RecordTask<Boolean>(state, held, () -> {
                    if (isRetiring(batch.id().origin())) {
                        return Outcome.refused(state.retired());
                    }
                    return held.hasRoom()
                            ? take(placement, batch, () -> held.hold(batch, null, shard))
                            : Outcome.refused(state.refuseHere(
                                    Refusal.Reason.OVERLOADED, "batches of commands hold too much memory"));
                })
                .holding(batch);
        if (held.isNews(batch)) {
            ports.programs().rounds().insist(task);
        } else {
            shard.submitWrite(task);
        }
        return task.answer();
    }

    private boolean isRetiring(Actor origin) {
        Retirements agreed = retirements;
        return origin.boot()
                < agreed.of(origin.node())
                        .map(pending -> pending.first().boot())
                        .orElse(agreed.floorOf(origin.node()));
    }

    private Outcome<Boolean> take(long placement, CommandBatch batch, BooleanSupplier step) {
        return held.keepSegments(batch.header())
                ? take(placement, batch.header().partitions(), step)
                : Outcome.refused(
                        ports.state().refuseHere(Refusal.Reason.OVERLOADED, "segments of a batch are missing"));
    }

    private Outcome<Boolean> take(long placement, Collection<PartitionId> partitions, BooleanSupplier step) {
        Refusal refusal = refusal(placement, partitions);
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        return step.getAsBoolean()
                ? Outcome.done(true)
                : Outcome.refused(ports.state().epochEnded());
    }

    /** Null if the storage has a replica of each partition for which the caller counts it. */
    private @Nullable Refusal refusal(long placement, Collection<PartitionId> partitions) {
        StorageState state = ports.state();
        for (PartitionId partition : partitions) {
            Replica replica = state.replicaOf(partition);
            if (replica == null ? placement != state.placement() : placement < replica.placement()) {
                return state.stale(placement);
            } else if (replica != null && replica.isAbandoned()) {
                return state.notVoting(partition);
            }
        }
        if (state.assignment().rules().isBehind(state.placement(), placement)) {
            return state.stale(placement);
        }
        return state.mayConfirm() ? null : state.withoutBoot();
    }

    private Outcome<BatchCall.Prepared> prepare(BatchCall.Prepare call, Shard shard) {
        StorageState state = ports.state();
        Refusal refusal = refusal(call.placement(), call.partitions());
        if (refusal != null) {
            return Outcome.refused(refusal);
        } else if (call.epochs().isEmpty() && call.placement() > state.placement()) {
            // A move relies on its recovery to be the last one under any earlier placement.
            return Outcome.refused(state.stale(call.placement()));
        }
        SortedMap<PartitionId, Term> accepted = new TreeMap<>();
        SortedSet<PartitionId> voting = new TreeSet<>();
        for (PartitionId partition : call.partitions()) {
            Replica replica = state.replicaOf(partition);
            HomeEpoch epoch = call.epochs().get(partition);
            if (replica != null
                    && epoch != null
                    && !epoch.equals(replica.epochs().promised())) {
                return Outcome.refused(state.epochEnded());
            } else if (replica != null && replica.reading().votesLocally()) {
                voting.add(partition);
            }
            accepted.put(partition, held.termsOf(partition).accepted());
        }
        return Outcome.done(new BatchCall.Prepared(
                ports.fenceOf(call.partitions()),
                held.prepare(call, shard),
                accepted,
                voting,
                held.report(
                        each -> !each.gone.isDone()
                                && !(each.isStable && each.isAppliedBySegments())
                                && !Collections.disjoint(
                                        call.partitions(), each.batch.header().partitions()),
                        true)));
    }

    private BatchCall.Accepted accepted(BatchCall.Accept call) {
        StorageState state = ports.state();
        List<KeyDot> known = call.probes().stream()
                .filter(write -> !write.dot().actor().equals(state.actor())
                        && state.find(state.partitionOf(write.key())) instanceof StorageState.Found found
                        && found.replica().has(write.dot()))
                .toList();
        long since = call.partitions().stream()
                .map(state::replicaOf)
                .filter(Objects::nonNull)
                .mapToLong(Replica::sinceVersion)
                .max()
                .orElse(Long.MAX_VALUE);
        return new BatchCall.Accepted(
                ports.fenceOf(call.partitions()), known, call.wantsReceipts() ? held.receipts() : List.of(), since);
    }

    private <T> CompletionStage<Outcome<T>> atAllShards(StorageState state, Function<Shard, Outcome<T>> body) {
        RecordTask<T> task = new RecordTask<>(state, held, () -> body.apply(state.shardOf(FIRST)));
        ports.programs().rounds().insist(task);
        return task.answer();
    }

    private static <T> CompletionStage<Outcome<T>> done(T answer) {
        return CompletableFuture.completedFuture(Outcome.done(answer));
    }

    public void close() {
        held.close();
    }
}
