package io.dotkv.storage.commit;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A batch at its home, whose rows are changed undoably. Commands and programs join it during one round of a shard. As
 * the last task of that round it seals itself, and stores its record. Its rows stay in memory until the commit, unless
 * another write takes them to the engine together with their rollback log.
 *
 * <p>On the thread of the round until it is sealed, and then on any.
 */
public final class TentativeBatch implements Task {
    /** No further call joins a batch of this size. */
    private static final long FULL_BYTES = 1 << 20;

    private final HomeBatches home;

    /** The first has the writes of the commands. */
    private final List<StagedProgram> programs = new ArrayList<>(List.of(StagedProgram.ofBatch()));

    private final Shard shard;
    private final @Nullable List<Integer> peers;
    private final SortedMap<PartitionId, Term> terms = new TreeMap<>();
    private final List<PackedWrites.Write> writes = new ArrayList<>();
    private final List<NamedWrite> named = new ArrayList<>(0);
    private final List<CallReceipt> receipts = new ArrayList<>(0);
    private final List<Caller> callers = new ArrayList<>();

    /** Null again once it is durable, because a recovery replaces the held batch by a copy. */
    private @Nullable CommandBatch sealed;

    private long joinedBytes;
    private long written;
    private boolean isSpoiled;
    private boolean leavesLate;

    private record NamedWrite(Replica replica, Delta delta, String requestId, Runnable onKept) {}

    private record Caller(
            List<CallReceipt> receipts,
            long deadlineNanos,
            boolean isProgram,
            CompletableFuture<Outcome<Boolean>> isCommitted) {}

    /** @param peers the other replicas of the partitions whose calls may join; null if none may */
    TentativeBatch(HomeBatches home, Shard shard, @Nullable List<Integer> peers) {
        this.home = home;

        this.shard = shard;
        this.peers = peers;
    }

    /** The writer of the batch's commands. */
    public StagedProgram program() {
        return programs.getFirst();
    }

    List<StagedProgram> programs() {
        return programs;
    }

    boolean takes(List<Integer> otherPeers) {
        return otherPeers.equals(peers) && !isSpoiled && program().heldBytes() + joinedBytes < FULL_BYTES;
    }

    /** Whether a command may write at a replica. It may not while the home has no term there. */
    public boolean mayWriteAt(Replica replica) {
        return terms.containsKey(replica.partition()) || home.hasTerm(replica);
    }

    /** Notes that the replies of the batch rely on a replica. */
    public void uses(Replica replica) {
        terms.putIfAbsent(replica.partition(), replica.homeTerm().term());
    }

    /** @param onKept runs for a write with a request id, when the batch is committed */
    public void add(Replica replica, Delta delta, String requestId, Runnable onKept) {
        uses(replica);
        writes.add(new PackedWrites.Write(delta, requestId));
        if (!requestId.isEmpty()) {
            named.add(new NamedWrite(replica, delta, requestId, onKept));
        }
    }

    public boolean hasAttemptOf(String requestId) {
        return Iterables.any(named, write -> write.requestId.equals(requestId));
    }

    /** A command has failed after it had changed rows, so the batch has to be undone. */
    public void spoil() {
        isSpoiled = true;
    }

    /** A command has seen another write that is not durable, so the batch must not leave before the sync. */
    public void leaveLate() {
        leavesLate = true;
    }

    /** Adds a call. The stage completes with true when the batch is committed, and with false when it is void. */
    public CompletableFuture<Outcome<Boolean>> join(List<CallReceipt> more, long deadlineNanos) {
        return join(more, deadlineNanos, false);
    }

    /** The same for the commit of a program. */
    CompletableFuture<Outcome<Boolean>> join(StagedProgram program, List<CallReceipt> more, long deadlineNanos) {
        programs.add(program);
        writes.addAll(program.writes().all());
        joinedBytes += program.heldBytes();
        return join(more, deadlineNanos, true);
    }

    private CompletableFuture<Outcome<Boolean>> join(List<CallReceipt> more, long deadlineNanos, boolean isProgram) {
        for (CallReceipt receipt : more) {
            receipts.add(receipt);
            joinedBytes += receipt.replies().length();
            home.pending(receipt.ticket());
        }
        callers.add(new Caller(more, deadlineNanos, isProgram, new CompletableFuture<>()));
        return callers.getLast().isCommitted;
    }

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public @Nullable Replica stage() {
        BatchPorts ports = home.ports();
        for (StagedProgram program : programs) {
            isSpoiled |= !ports.sealKeys(program, (replica, delta) -> add(replica, delta, "", () -> {}));
        }
        if (!isSpoiled && !callers.isEmpty()) {
            CommandBatch batch = seal();
            // Encoded here, so that the lock is not held for it.
            var _ = batch.encode();
            written = ports.held().written();
            sealed = ports.held().hold(batch, this, shard) ? batch : null;
        }
        if (sealed == null) {
            undo();
        }
        return null;
    }

    private CommandBatch seal() {
        ImmutableSortedMap<PartitionId, Term> all = ImmutableSortedMap.copyOfSorted(terms);
        long placement = home.ports().state().placement();
        StagedProgram last = programs.getLast();
        BatchId ofSegments = last.batch();
        if (ofSegments == null) {
            return new CommandBatch(
                    home.nextId(), all, placement, writes.isEmpty() ? null : PackedWrites.joining(writes), receipts);
        }
        ProgramId name = Objects.requireNonNull(last.spilledAs());
        CommandBatch.Segments segments = new CommandBatch.Segments(
                last.segments(), new KeyDot(name.key(), name.event()), ImmutableSet.copyOf(last.keys()));
        return CommandBatch.of(ofSegments, all, placement, segments, receipts);
    }

    @Override
    public boolean awaitsWrite() {
        return sealed != null;
    }

    @Override
    public boolean tellsWhenStaged() {
        return !leavesLate;
    }

    @Override
    public void staged() {
        if (!leavesLate) {
            home.outbox().sealed(Objects.requireNonNull(sealed));
        }
    }

    @Override
    public void durable() {
        CommandBatch batch = Objects.requireNonNull(sealed);
        sealed = null;
        home.ports().held().synced(written);
        if (leavesLate) {
            home.outbox().sealed(batch);
        }
        home.outbox().stored(batch.id(), home.ports().fenceOf(batch.header().partitions()));
    }

    /**
     * Answers the calls of commands. The keys stay held until the rows are written. A program waits for that, or the
     * next one would get its latches before the commands that wait for the keys.
     */
    void committed() {
        end(true, caller -> !caller.isProgram);
    }

    /** The attempt to write the rows of the committed batch has ended. */
    void applied() {
        end(true, Caller::isProgram);
    }

    /** Stages the rows for good, in a task at the shards of all partitions. */
    void keepRows() {
        for (NamedWrite write : named) {
            write.replica.replicatedWrites().name(write.delta, write.requestId);
            write.onKept.run();
        }
        for (StagedProgram program : programs) {
            program.replicas().forEach((replica, itsShard) -> {
                var _ = replica.rollbackLog().end(program);
                itsShard.alsoChanged(replica);
            });
        }
    }

    void undo() {
        programs.forEach(home.ports().programs()::undoSealed);
        end(false, _ -> true);
    }

    private void end(boolean isCommitted, Predicate<Caller> isDue) {
        for (Caller caller : callers) {
            if (isDue.test(caller)) {
                caller.receipts.forEach(receipt -> home.decided(receipt.ticket()));
                caller.isCommitted.complete(Outcome.done(isCommitted));
            }
        }
    }

    void endOverdue(long nowNanos) {
        for (Caller caller : callers) {
            if (nowNanos - caller.deadlineNanos > 0) {
                caller.isCommitted.complete(Outcome.unknown("too few replicas have taken its batch"));
            }
        }
    }

    @Override
    public void failed(String reason) {
        callers.forEach(caller -> caller.isCommitted.complete(Outcome.unknown(reason)));
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        failed(detail);
    }
}
