package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.SECOND;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.TermState;
import io.dotkv.storage.commit.BatchAcceptor;
import io.dotkv.storage.commit.ReceiptTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The model of {@code BatchCalls} and {@code HeldBatches}. */
final class ModelBatches implements BatchAcceptor.Changes {
    final ReceiptTable receipts;

    private final ModelStorage storage;
    private final TakeoverWorld world;
    private final BatchAcceptor acceptor = new BatchAcceptor();
    private final Map<BatchId, ModelBatch> byId = new LinkedHashMap<>();

    /** The records that are deleted some time after their batches have ended, and that a crash can bring back. */
    private final List<CommandBatch> obsolete = new ArrayList<>();

    ModelBatches(ModelStorage storage) {
        this.storage = storage;
        this.world = storage.world;
        this.receipts = new ReceiptTable(!world.hasOneFault && world.odds.oneIn(8) ? 400 : 1 << 20);
    }

    void load(ModelDisk disk) {
        for (int at = 0; at < disk.terms().size() && !world.has(BrokenRule.FORGETS_TERMS); at++) {
            merge(new PartitionId(at), disk.terms().get(at));
        }
        for (CommandBatch batch : disk.batches()) {
            acceptor.load(batch.header());
            store(batch, false);
        }
    }

    List<CommandBatch> records() {
        List<CommandBatch> records = new ArrayList<>(obsolete);
        byId.values().forEach(held -> records.add(held.batch));
        return records;
    }

    TermState termsOf(PartitionId partition) {
        return acceptor.termsOf(partition);
    }

    void merge(PartitionId partition, TermState terms) {
        acceptor.merge(partition, terms, this);
    }

    List<ModelBatch> which(Predicate<ModelBatch> test) {
        return byId.isEmpty() ? List.of() : byId.values().stream().filter(test).toList();
    }

    /** Each sync writes all terms. */
    @Override
    public void changed(PartitionId partition, TermState terms) {}

    @Override
    public void dropped(BatchId id) {
        ModelBatch held = Objects.requireNonNull(byId.get(id));
        if (held.isTentative()) {
            if (!world.has(BrokenRule.FORGETS_TENTATIVE_BATCH)) {
                acceptor.load(held.batch.header());
            }
        } else if (held.decided.isDone() || held.runs.isEmpty()) {
            remove(held);
        } else {
            held.gone.complete(true);
        }
    }

    boolean drop(BatchCall.Drop call) {
        for (ModelBatch held : named(call.outdated())) {
            if (!held.isTentative()) {
                acceptor.forget(held.batch.id());
                dropped(held.batch.id());
            }
        }
        named(call.caughtUp()).stream()
                .filter(held -> held.isOutdated() && !world.has(BrokenRule.OUTDATED_BATCH_STAYS))
                .forEach(this::remove);
        return true;
    }

    private List<ModelBatch> named(List<BatchId> ids) {
        return ids.isEmpty() ? List.of() : which(held -> ids.contains(held.batch.id()));
    }

    private ModelBatch store(CommandBatch batch, boolean isOwn) {
        ModelBatch held = byId.computeIfAbsent(batch.id(), _ -> new ModelBatch(batch, isOwn, storage.process));
        held.batch = batch;
        held.gone = held.gone.isDone() ? new CompletableFuture<>() : held.gone;
        return held;
    }

    private void remove(ModelBatch held) {
        byId.remove(held.batch.id());
        acceptor.forget(held.batch.id());
        if (world.odds.oneIn(2)) {
            obsolete.add(held.batch);
            storage.process.scheduler.schedule(() -> obsolete.remove(held.batch), world.odds.nanosUpTo(500));
        }
        held.decided.complete(false);
        held.gone.complete(true);
    }

    /** Null if the term of the batch has ended. */
    @Nullable
    ModelBatch hold(CommandBatch batch, boolean isOwn) {
        return acceptor.hold(batch.header(), this) || world.has(BrokenRule.HOLDS_BELOW_PROMISE)
                ? store(batch, isOwn)
                : null;
    }

    private void apply(ModelBatch held) {
        if (!held.decided.isDone()) {
            held.batch.receipts().forEach(receipts::add);
            for (Ledger.Run run : held.runs) {
                for (Ledger.Cell cell : run.saw().cells()) {
                    ModelReplica replica = storage.replicas.get(cell.partition());
                    if (replica != null) {
                        replica.clock = replica.clock.with(run.dot());
                    }
                }
            }
            held.decided.complete(true);
            if (held.gone.isDone()) {
                remove(held);
            }
        }
    }

    CompletionStage<Outcome<Boolean>> sync() {
        List<ModelBatch> applied = which(held -> held.decided.isDone());
        return storage.synced(true).whenComplete((_, _) -> applied.forEach(held -> held.isAppliedDurably = true));
    }

    CompletionStage<Outcome<BatchCall.Ack>> replicate(BatchCall.Replicate call) {
        named(call.committed()).forEach(this::apply);
        named(call.stable()).forEach(this::apply);
        named(call.stable()).forEach(this::remove);
        CommandBatch batch = call.batch();
        if (batch != null && isStale(call.placement(), batch.header().partitions())) {
            return ModelStorage.stale();
        } else if (batch != null && hold(batch, false) == null) {
            return ended();
        } else if (batch != null && world.has(BrokenRule.APPLIES_BEFORE_COMMIT)) {
            named(List.of(batch.id())).stream().filter(held -> !held.isOwn).forEach(this::apply);
        }
        boolean syncs = batch == null ? call.syncs() : !world.has(BrokenRule.HOLDS_WITHOUT_SYNC);
        Set<PartitionId> catchingUp = new TreeSet<>();
        if (batch != null && !world.has(BrokenRule.LOST_DISK_COMMITS)) {
            catchingUp.addAll(batch.header().partitions());
            catchingUp.removeAll(Maps.filterValues(storage.replicas, replica -> replica.votes)
                    .keySet());
        }
        return (syncs ? sync() : ModelStorage.done(true)).thenApply(_ -> Outcome.done(ack(call, catchingUp)));
    }

    private BatchCall.Ack ack(BatchCall.Replicate call, Set<PartitionId> catchingUp) {
        CommandBatch batch = call.batch();
        List<ModelBatch> applied = named(call.committed()).stream()
                .filter(held -> held.isAppliedDurably || world.has(BrokenRule.STABLE_WITHOUT_SYNC))
                .toList();
        return new BatchCall.Ack(
                batch == null ? 0 : storage.fenceOf(batch.header().partitions()),
                Lists.transform(applied, held -> held.batch.id()),
                catchingUp);
    }

    private boolean isStale(long placement, Collection<PartitionId> partitions) {
        return !world.has(BrokenRule.IGNORES_PLACEMENT)
                && Iterables.any(partitions, partition -> {
                    ModelReplica replica = storage.replicas.get(partition);
                    return replica == null ? placement != storage.placement : placement < replica.placement;
                });
    }

    private static <T> CompletionStage<Outcome<T>> ended() {
        return CompletableFuture.completedFuture(
                Outcome.refused(new Refusal(Refusal.Reason.STALE_PLACEMENT, 0, "ended", Refusal.Cause.EPOCH_ENDED)));
    }

    CompletionStage<Outcome<BatchCall.Prepared>> prepare(BatchCall.Prepare call) {
        if (isStale(call.placement(), call.partitions())
                || (call.epochs().isEmpty() && call.placement() > storage.placement)) {
            return ModelStorage.stale();
        }
        SortedMap<PartitionId, Term> accepted = new TreeMap<>();
        SortedSet<PartitionId> voting = new TreeSet<>();
        for (PartitionId partition : call.partitions()) {
            ModelReplica replica = storage.replicas.get(partition);
            HomeEpoch epoch = call.epochs().get(partition);
            if (replica != null && epoch != null && !epoch.equals(replica.epochs.promised())) {
                return ended();
            } else if (replica != null && (replica.votes || world.has(BrokenRule.LOST_DISK_VOTES))) {
                voting.add(partition);
            }
            accepted.put(
                    partition,
                    world.has(BrokenRule.KEEPS_OUTDATED_BATCH)
                            ? Term.NONE
                            : termsOf(partition).accepted());
        }
        List<BatchCall.HeldHeader> headers = new ArrayList<>();
        for (ModelBatch held : which(each -> !each.gone.isDone() && Iterables.any(call.partitions(), each::uses))) {
            held.sinceNanos = storage.process.monotonicNanos();
            BatchHeader header = held.batch.header();
            if (world.has(BrokenRule.RECOVERS_PART_OF_BATCH)) {
                header = new BatchHeader(
                        header.id(),
                        ImmutableSortedMap.copyOf(Maps.filterKeys(
                                header.terms(), used -> call.partitions().contains(used))),
                        header.firstWrite());
            }
            headers.add(new BatchCall.HeldHeader(header, held.isTentative(), false, 0));
        }
        return storage.synced(new BatchCall.Prepared(
                storage.fenceOf(call.partitions()),
                acceptor.prepare(call.term(), call.partitions(), this),
                accepted,
                voting,
                headers));
    }

    Optional<CommandBatch> fetch(BatchId id) {
        return Optional.ofNullable(byId.get(id)).map(held -> held.batch);
    }

    CompletionStage<Outcome<Boolean>> restore(BatchCall.Restore call) {
        if (isStale(call.placement(), call.batch().header().partitions())) {
            return ModelStorage.stale();
        } else if (!acceptor.restore(call.batch().header())) {
            return ended();
        }
        store(call.batch(), false);
        return sync();
    }

    CompletionStage<Outcome<BatchCall.Accepted>> accept(BatchCall.Accept call) {
        if (isStale(call.placement(), call.partitions())) {
            return ModelStorage.stale();
        }
        List<ModelBatch> kept = named(call.kept());
        if (!acceptor.accept(call.term(), call.partitions(), call.kept(), this)) {
            return ended();
        }
        kept.forEach(held ->
                store(world.has(BrokenRule.KEEPS_IN_OLD_TERM) ? held.batch : held.batch.in(call.term()), false));
        long since = call.partitions().stream()
                .map(used -> storage.replicas.get(used))
                .filter(Objects::nonNull)
                .mapToLong(replica -> replica.sinceVersion)
                .max()
                .orElse(Long.MAX_VALUE);
        return storage.synced(new BatchCall.Accepted(
                storage.fenceOf(call.partitions()),
                call.probes().stream().filter(this::knows).toList(),
                !call.wantsReceipts() || world.has(BrokenRule.TAKES_OVER_NO_RECEIPTS) ? List.of() : receipts.all(),
                world.has(BrokenRule.DENIES_FORGOTTEN_RECEIPTS) ? 0 : since));
    }

    private boolean knows(KeyDot write) {
        ModelReplica replica = storage.replicas.get(world.partitioning().partitionOf(write.key()));
        return replica != null
                && replica.clock.contains(write.dot())
                && !write.dot().actor().equals(storage.actor)
                && !world.has(BrokenRule.UNDOES_STABLE_BATCH);
    }

    /** The undo of a write that another replica has applied would remove it there too. */
    boolean undo(List<BatchId> ids) {
        for (ModelBatch held : named(ids)) {
            if (held.isTentative()) {
                held.runs.forEach(run -> world.ledger.isVoid(run, "is undone"));
                remove(held);
            }
        }
        return true;
    }

    /** A wrong age must do no harm, since any node may recover at any time. */
    List<BatchCall.HeldHeader> list() {
        long nowNanos =
                storage.process.monotonicNanos() + (world.odds.strikes(world.odds.hastyRecoveries) ? 60 * SECOND : 0);
        return Lists.newArrayList(Lists.transform(
                which(_ -> !world.has(BrokenRule.ONLY_HOMES_RECOVER)),
                held -> new BatchCall.HeldHeader(
                        held.batch.header(), held.isTentative(), held.isOutdated(), nowNanos - held.sinceNanos)));
    }
}
