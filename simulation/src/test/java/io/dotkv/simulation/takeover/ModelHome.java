package io.dotkv.simulation.takeover;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.replica.EpochAcceptor;
import io.dotkv.storage.replica.HomeTerm;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The model of {@code HomeBatches} and of the commands at a home. Each call that writes is a batch of its own. */
final class ModelHome {
    private final ModelStorage storage;
    private final ModelProcess process;
    private final TakeoverWorld world;
    private final ArrayDeque<BatchCall.Work> outbox = new ArrayDeque<>();
    private @Nullable CompletableFuture<Outcome<BatchCall.Work>> taker;
    private long batches;

    /** @param epochs one for each key */
    record Call(
            int command,
            List<Ledger.Cell> cells,
            List<HomeEpoch> epochs,
            long placement,
            @Nullable CallTicket ticket) {}

    ModelHome(ModelStorage storage) {
        this.storage = storage;
        this.process = storage.process;
        this.world = storage.world;
    }

    CompletionStage<Outcome<BatchCall.Work>> take() {
        if (!outbox.isEmpty()) {
            return ModelStorage.done(outbox.remove());
        }
        taker = new CompletableFuture<>();
        return taker;
    }

    private void give(BatchCall.Work work) {
        if (taker == null || !taker.complete(Outcome.done(work))) {
            outbox.add(work);
        }
    }

    private EpochAcceptor.Gate gate(ModelReplica replica, HomeEpoch epoch) {
        return storage.actor == null
                ? EpochAcceptor.Gate.CLOSED
                : replica.epochs.gateFor(epoch, process.node.number, process);
    }

    private boolean isHome(ModelReplica replica, HomeEpoch epoch) {
        return gate(replica, epoch) != EpochAcceptor.Gate.CLOSED;
    }

    private boolean hasRecovered(ModelReplica replica) {
        HomeEpoch epoch = replica.homeTerm.epoch();
        return isHome(replica, epoch)
                && (epoch.equals(replica.epochs.promised()) || world.has(BrokenRule.INHERITS_ITS_RECOVERY));
    }

    private boolean isOpen(PartitionId partition) {
        ModelReplica replica = replicaOf(partition);
        return hasRecovered(replica)
                && storage.batches.termsOf(partition).promised().equals(replica.homeTerm.term());
    }

    private ModelReplica replicaOf(PartitionId partition) {
        return Objects.requireNonNull(storage.replicas.get(partition));
    }

    void polled(HomeCall.Poll poll) {
        SortedMap<PartitionId, HomeEpoch> wanted = new TreeMap<>();
        for (EpochRequest request : poll.requests()) {
            ModelReplica replica = storage.replicas.get(request.partition());
            if (replica != null
                    && request.action() == EpochRequest.Action.LEASE
                    && isHome(replica, request.expected())
                    && !isOpen(request.partition())) {
                wanted.put(request.partition(), replica.epochs.promised());
            }
        }
        if (!wanted.isEmpty()) {
            give(new BatchCall.Work(List.of(), List.of(), 0, wanted));
        }
    }

    boolean open(BatchCall.Open call) {
        call.receipts().forEach(storage.batches.receipts::add);
        call.epochs().forEach((partition, epoch) -> {
            ModelReplica replica = storage.replicas.get(partition);
            if (replica != null && call.term().isAfter(replica.homeTerm.term())) {
                long before = hasRecovered(replica) ? replica.homeTerm.receiptsSince() : Long.MAX_VALUE;
                replica.homeTerm = new HomeTerm(epoch, call.term(), Math.min(call.since(), before));
            }
        });
        return true;
    }

    CompletionStage<Outcome<Ledger.Sight>> read(Call call) {
        return whenFree(call, ModelStorage::done);
    }

    CompletionStage<Outcome<Ledger.Run>> write(Call call) {
        return whenFree(call, sight -> {
            List<PartitionId> partitions = Lists.transform(call.cells, Ledger.Cell::partition);
            CallTicket ticket = call.ticket;
            if (!Iterables.all(partitions, this::isOpen) || (ticket != null && isSpent(ticket))) {
                return ModelStorage.stale();
            }
            Ledger.Run run = world.ledger.ran(call.command, Objects.requireNonNull(storage.actor), sight);
            world.trace(() -> process.node.name() + " runs " + run);
            Delta delta = new Delta(
                    call.cells.getFirst().keyUnder(world.partitioning()),
                    List.of(),
                    DotSet.of(run.dot()),
                    List.of(run.dot()));
            return seal(
                    partitions,
                    new PackedWrites(List.of(new PackedWrites.Write(delta, ""))),
                    ticket == null
                            ? List.of()
                            : List.of(CallReceipt.answered(ticket, Bytes.wrap(Ints.toByteArray(run.number())))),
                    run);
        });
    }

    private <T> CompletionStage<Outcome<T>> whenFree(
            Call call, Function<Ledger.Sight, CompletionStage<Outcome<T>>> command) {
        List<DotSet> clocks = new ArrayList<>();
        for (Ledger.Cell cell : call.cells) {
            ModelReplica replica = storage.replicas.get(cell.partition());
            if (replica == null
                    || !replica.votes
                    || call.placement < replica.placement
                    || gate(replica, call.epochs.get(clocks.size())) != EpochAcceptor.Gate.OPEN
                    || !(hasRecovered(replica) || world.has(BrokenRule.READS_BEFORE_RECOVERY))) {
                return ModelStorage.stale();
            }
            clocks.add(replica.clock);
        }
        List<ModelBatch> blockers = storage.batches.which(held -> held.isTentative() && held.writesAny(call.cells));
        return blockers.isEmpty() || world.has(BrokenRule.KEY_IN_TWO_BATCHES)
                ? command.apply(new Ledger.Sight(call.cells, clocks))
                : blockers.getFirst()
                        .decided
                        .thenComposeAsync(_ -> whenFree(call, command), process.scheduler::execute);
    }

    private boolean isSpent(CallTicket ticket) {
        return !world.has(BrokenRule.RUNS_CANCELLED_CALL)
                && (isPending(ticket) || storage.batches.receipts.find(ticket) != null);
    }

    private boolean isPending(CallTicket ticket) {
        return !storage.batches
                .which(held -> held.isTentative()
                        && Iterables.any(
                                held.batch.receipts(),
                                receipt -> receipt.ticket().equals(ticket)))
                .isEmpty();
    }

    CompletionStage<Outcome<CallReceipt>> find(BatchCall.FindReceipt call) {
        ModelReplica replica = storage.replicas.get(call.partition());
        CallTicket ticket = call.ticket();
        if (replica == null
                || !isHome(replica, call.epoch())
                || (isPending(ticket) && !world.has(BrokenRule.CANCELS_PENDING_CALL))
                || !isOpen(call.partition())) {
            return ModelStorage.stale();
        }
        CallReceipt found = storage.batches.receipts.find(ticket);
        if (found != null) {
            return ModelStorage.done(found);
        }
        CallReceipt made = ticket.version() < replica.homeTerm.receiptsSince()
                ? CallReceipt.unknown(ticket)
                : CallReceipt.cancelled(ticket);
        return seal(List.of(call.partition()), null, List.of(made), made);
    }

    private <T> CompletionStage<Outcome<T>> seal(
            List<PartitionId> partitions, @Nullable PackedWrites writes, List<CallReceipt> receipts, T answer) {
        CommandBatch batch = new CommandBatch(
                new BatchId(Objects.requireNonNull(storage.actor), ++batches),
                ImmutableSortedMap.copyOf(Maps.toMap(
                        partitions, partition -> replicaOf(partition).homeTerm.term())),
                storage.placement,
                writes,
                receipts);
        ModelBatch held = Objects.requireNonNull(storage.batches.hold(batch, true));
        give(new BatchCall.Work(List.of(batch), List.of(), 0, ImmutableSortedMap.of()));
        world.then(
                world.has(BrokenRule.HOME_COUNTS_BEFORE_SYNC) ? ModelStorage.done(true) : storage.batches.sync(),
                _ -> give(new BatchCall.Work(
                        List.of(), List.of(batch.id()), storage.fenceOf(partitions), ImmutableSortedMap.of())));
        return held.decided.thenCompose(isCommitted -> isCommitted ? ModelStorage.done(answer) : ModelStorage.stale());
    }
}
