package io.dotkv.storage.commit;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.assigned.ShardCall;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.EpochAcceptor;
import io.dotkv.storage.replica.HomeTerm;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Begins the batches of a home: for commands, for programs, and to cancel calls. Any thread. */
public final class HomeBatches {
    private static final long FULL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A program that has waited so long for a recovery is undone if the catch-up may be waiting for its rows. */
    private static final long TERM_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A larger program has a batch of its own. */
    private static final long SHARING_BYTES = 1 << 20;

    private final BatchPorts ports;
    private final BatchOutbox outbox;
    private final AtomicLong numbers = new AtomicLong();
    /** The tickets that have a receipt in a tentative batch. */
    private final Set<CallTicket> pending = ConcurrentHashMap.newKeySet();
    /** The sets of peers that have lately been too full for a batch. */
    private final Set<List<Integer>> fullPeers = ConcurrentHashMap.newKeySet();

    public HomeBatches(BatchPorts ports) {
        this.ports = ports;
        this.outbox = new BatchOutbox(ports.clock(), ports.timer());
    }

    BatchPorts ports() {
        return ports;
    }

    BatchOutbox outbox() {
        return outbox;
    }

    BatchId nextId() {
        return new BatchId(Objects.requireNonNull(ports.state().actor()), numbers.incrementAndGet());
    }

    void pending(CallTicket ticket) {
        pending.add(ticket);
    }

    void decided(CallTicket ticket) {
        pending.remove(ticket);
    }

    /** Whether a call must not run, because it has a receipt or is about to get one. */
    public boolean isSpent(CallTicket ticket) {
        return pending.contains(ticket) || ports.held().receiptOf(ticket) != null;
    }

    /** Whether nobody would send the batches of this storage, so that it cannot be a home. */
    public boolean isDeserted() {
        return outbox.isDeserted();
    }

    void noteFull(List<Integer> peers) {
        if (fullPeers.add(peers)) {
            ports.timer().schedule(() -> fullPeers.remove(peers), FULL_NANOS);
        }
    }

    /** Whether the other replicas of a partition are believed to take a batch that adds data. */
    public boolean havePeersRoom(StorageState.Found found) {
        return fullPeers.isEmpty()
                || !fullPeers.contains(found.state().peersOf(found.replica().partition()));
    }

    boolean hasTerm(Replica replica) {
        return ports.held()
                .termsOf(replica.partition())
                .promised()
                .equals(replica.homeTerm().term());
    }

    private boolean isHome(StorageState state, Replica replica, HomeEpoch epoch) {
        return state.actor() != null
                && !replica.isAbandoned()
                && replica.epochs().gateFor(epoch, state.assignment().nodeNumber(), ports.clock())
                        != EpochAcceptor.Gate.CLOSED;
    }

    private boolean isOpen(StorageState state, Replica replica) {
        return replica.hasRecovered(state.assignment().nodeNumber(), ports.clock()) && hasTerm(replica);
    }

    /** Asks for a recovery where a coordinator relies on this home, and the home has no term. */
    public void polled(StorageState state, HomeCall.Poll poll) {
        SortedMap<PartitionId, HomeEpoch> wanted = new TreeMap<>();
        for (EpochRequest request : poll.requests()) {
            Replica replica = state.replicaOf(request.partition());
            if (replica != null
                    && request.action() == EpochRequest.Action.LEASE
                    && isHome(state, replica, request.expected())
                    && !isOpen(state, replica)) {
                wanted.put(request.partition(), replica.epochs().promised());
                ports.programs().openAt(replica).forEach(this::givesWay);
            }
        }
        outbox.open(wanted);
    }

    /** Undoes a program that may hold up a recovery, and returns whether it has. Its other parts may be committed. */
    private boolean givesWay(StagedProgram program) {
        boolean isOverdue =
                program.awaitTerm(ports.clock().monotonicNanos()) >= TERM_WAIT_NANOS && program.holdsUpCatchUp();
        if (isOverdue) {
            ports.programs().undo(program);
        }
        return isOverdue;
    }

    void open(StorageState state, BatchCall.Open call) {
        ports.held().addReceipts(call.receipts());
        call.epochs().forEach((partition, epoch) -> {
            Replica replica = state.replicaOf(partition);
            if (replica != null && call.term().isAfter(replica.homeTerm().term())) {
                boolean wasHome = replica.hasRecovered(state.assignment().nodeNumber(), ports.clock());
                replica.open(new HomeTerm(
                        epoch,
                        call.term(),
                        wasHome ? Math.min(call.since(), replica.homeTerm().receiptsSince()) : call.since()));
            }
        });
    }

    /** The batch that the commands of a running task join. Partitions share it if they have the same replicas. */
    public TentativeBatch batchFor(StorageState.Found found) {
        return batchFor(found.shard(), found.state().peersOf(found.replica().partition()));
    }

    /** @param peers null for a batch that nothing else joins */
    private TentativeBatch batchFor(Shard shard, @Nullable List<Integer> peers) {
        for (Task task : shard.closingTasks()) {
            if (peers != null && task instanceof TentativeBatch batch && batch.takes(peers)) {
                return batch;
            }
        }
        TentativeBatch batch = new TentativeBatch(this, shard, peers);
        shard.closingTasks().add(batch);
        return batch;
    }

    CompletionStage<Outcome<Boolean>> commit(StorageState state, BatchCall.CommitProgram call) {
        StagedProgram program = ports.programs().renew(call.holder());
        if (program == null) {
            return CompletableFuture.completedFuture(Outcome.done(false));
        }
        SequencedSet<Shard> shards = new LinkedHashSet<>(program.replicas().sequencedValues());
        return inTask(
                state,
                task -> ports.programs().rounds().submit(task, shards),
                () -> seal(state, call, program, shards.getFirst()));
    }

    private CompletionStage<Outcome<Boolean>> seal(
            StorageState state, BatchCall.CommitProgram call, StagedProgram program, Shard shard) {
        List<Replica> used = new ArrayList<>(call.epochs().size());
        call.epochs().forEach((partition, epoch) -> {
            Replica replica = state.replicaOf(partition);
            if (replica != null && isHome(state, replica, epoch)) {
                used.add(replica);
            }
        });
        if (used.size() < call.epochs().size()
                || !used.containsAll(program.replicas().sequencedKeySet())
                || Iterables.any(call.receipts(), receipt -> mayBeCancelled(receipt.ticket(), used))) {
            ports.programs().undo(program);
            return CompletableFuture.completedFuture(Outcome.done(false));
        } else if (shard.isExpired(call.deadlineNanos())) {
            return refused(state.expired());
        } else if (!Iterables.all(used, replica -> isOpen(state, replica))) {
            return givesWay(program)
                    ? CompletableFuture.completedFuture(Outcome.done(false))
                    : refused(state.recovers());
        } else if (!ports.programs().seal(program, call.program(), call.writes())) {
            return CompletableFuture.completedFuture(Outcome.done(false));
        } else if (program.segments() > 0
                && (program.batch() == null || !SpillTask.spill(this, program, call.program(), true))) {
            ports.programs().undoSealed(program);
            return CompletableFuture.completedFuture(Outcome.done(false));
        }
        List<Integer> peers = state.peersOf(used.getFirst().partition());
        boolean mayShare = program.heldBytes() < SHARING_BYTES
                && program.segments() == 0
                && Iterables.all(used, replica -> peers.equals(state.peersOf(replica.partition())));
        TentativeBatch batch = batchFor(shard, mayShare ? peers : null);
        used.forEach(batch::uses);
        return batch.join(program, call.receipts(), call.deadlineNanos());
    }

    /** Unlike a command, a program can outlast its epoch, and so meet replicas that have forgotten its cancellation. */
    private boolean mayBeCancelled(CallTicket ticket, List<Replica> used) {
        return isSpent(ticket)
                || Iterables.any(used, replica -> {
                    long since = replica.homeTerm().receiptsSince();
                    return since != Long.MAX_VALUE && ticket.version() < since;
                });
    }

    /** Runs at all shards, so that the call itself runs before or afterwards. */
    CompletionStage<Outcome<CallReceipt>> find(StorageState state, BatchCall.FindReceipt call) {
        return inTask(state, ports.programs().rounds()::insist, () -> {
            Replica replica = state.replicaOf(call.partition());
            if (replica == null || !isHome(state, replica, call.epoch())) {
                return refused(state.homeMoves());
            } else if (pending.contains(call.ticket()) || !isOpen(state, replica)) {
                return refused(state.recovers());
            }
            CallReceipt found = ports.held().receiptOf(call.ticket());
            if (found != null) {
                return CompletableFuture.completedFuture(Outcome.done(found));
            }
            CallReceipt made = call.ticket().version() < replica.homeTerm().receiptsSince()
                    ? CallReceipt.unknown(call.ticket())
                    : CallReceipt.cancelled(call.ticket());
            TentativeBatch batch = batchFor(state.found(replica));
            batch.uses(replica);
            return batch.join(List.of(made), call.deadlineNanos())
                    .thenApply(end ->
                            end.equals(Outcome.done(false)) ? Outcome.refused(state.recovers()) : end.map(_ -> made));
        });
    }

    private static <T> CompletionStage<Outcome<T>> inTask(
            StorageState state, Consumer<Task> queue, Supplier<CompletionStage<Outcome<T>>> body) {
        ShardCall<CompletionStage<Outcome<T>>> task = ShardCall.reading(state, () -> Outcome.done(body.get()));
        queue.accept(task);
        return task.answer().thenCompose(begun -> switch (begun) {
            case Outcome.Done<CompletionStage<Outcome<T>>>(var answer) -> answer;
            case Outcome.Refused<CompletionStage<Outcome<T>>>(Refusal refusal) -> refused(refusal);
            case Outcome.Unknown<CompletionStage<Outcome<T>>>(String why) ->
                CompletableFuture.completedFuture(Outcome.unknown(why));
        });
    }

    private static <T> CompletionStage<Outcome<T>> refused(Refusal refusal) {
        return CompletableFuture.completedFuture(Outcome.refused(refusal));
    }
}
