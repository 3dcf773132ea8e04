package io.dotkv.storage.strict.calls;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.strict.BallotPromise;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.api.strict.ProposalAges;
import io.dotkv.storage.api.strict.TooManyIdsException;
import io.dotkv.storage.assigned.ReplicaWrites;
import io.dotkv.storage.assigned.ShardCall;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaView;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.strict.GroupProposer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;

/** Handles the calls of the protocol for strict keys. Any thread; never blocks. */
public final class PaxosCalls {
    private static final int DUE_AT_ONCE = 64;

    /** The most calls that may wait for a change of strict keys. Further calls are answered at once. */
    private static final int MOST_WAITING = 16_384;

    private final Function<Requests.Read, CompletionStage<Outcome<Row>>> reads;
    private final Quarantine quarantine;
    private final Predicate<PartitionId> released;
    private final Semaphore waiting = new Semaphore(MOST_WAITING);
    private final DueQueues dueQueues = new DueQueues();

    public PaxosCalls(
            Function<Requests.Read, CompletionStage<Outcome<Row>>> reads,
            Quarantine quarantine,
            Predicate<PartitionId> released) {
        this.reads = reads;
        this.quarantine = quarantine;
        this.released = released;
    }

    public List<Key> dueGroups(StorageState state) {
        List<DueQueues.Source> queues = new ArrayList<>();
        for (Replica replica : state.held()) {
            long wallMillis = state.found(replica).shard().clock().wallMillis();
            queues.add((into, limit) -> replica.dueGroups().take(wallMillis, into, limit));
        }
        // Last come the rows of strict keys that are already overdue, and that a replica's background search for
        // expired rows has found. That search cannot remove them itself, because a strict key expires only by a
        // proposal.
        state.held().forEach(replica -> queues.add(replica.expiry()::takeDueGroups));
        return dueQueues.take(queues, DUE_AT_ONCE);
    }

    public CompletionStage<Outcome<PaxosReply>> call(StorageState state, PaxosCall call) {

        Actor own = state.actor();
        // Without a boot, the process does not know which ballots earlier processes may have promised.
        if (own == null) {
            return CompletableFuture.completedFuture(Outcome.refused(state.withoutBoot()));
        }
        return switch (state.find(
                call.key(), call.placement(), call.step() instanceof PaxosCall.Accept ? Vote.NONE : Vote.FULL)) {
            case StorageState.Found found -> call(found, own, call);
            case StorageState.NotTaken(Refusal refusal) -> {
                boolean isDrained = call.step() instanceof PaxosCall.Drain
                        && refusal.reason() == Refusal.Reason.NOT_A_REPLICA
                        && state.placement() == call.placement()
                        && !released.test(state.partitionOf(call.key()));
                yield CompletableFuture.completedFuture(
                        isDrained
                                ? Outcome.done(new PaxosReply.Drained(PartitionBallot.NONE, DotSet.EMPTY, own.boot()))
                                : Outcome.refused(refusal));
            }
        };
    }

    private CompletionStage<Outcome<PaxosReply>> call(StorageState.Found found, Actor own, PaxosCall call) {
        if (!found.replica().fencing().isBootRecorded()) {
            return CompletableFuture.completedFuture(
                    Outcome.refused(found.state().withoutRecord()));
        }
        GroupProposer proposer = found.replica().proposer();
        Clock clock = found.shard().clock();
        proposer.promise().raise(call.ballot());
        return switch (call.step()) {
            case PaxosCall.Prepare _ -> prepare(found, call);
            case PaxosCall.Await step -> await(found, call, step);
            case PaxosCall.Accept step -> accept(found, own, call, step);

            case PaxosCall.Propose step -> propose(found, own, call, step);
            case PaxosCall.Remove step ->
                submit(found, own, call, () -> Outcome.done(proposer.remove(own, clock, call, step)));
            case PaxosCall.Drain _ ->
                submit(
                        found,
                        own,
                        call,
                        () -> Outcome.done(
                                new PaxosReply.Drained(proposer.promise().ballot(), proposer.events(), own.boot())));
        };
    }

    private CompletionStage<Outcome<PaxosReply>> prepare(StorageState.Found found, PaxosCall call) {
        BallotPromise promise = found.replica().proposer().promise();
        return reads.apply(new Requests.Read(call.placement(), call.key(), call.deadlineNanos()))
                .thenApply(read -> {
                    ReplicaView now = found.replica().reading();
                    if (!now.voting() || call.placement() < now.placement()) {
                        return Outcome.refused(found.state().stale(call.placement(), now.placement()));
                    }
                    boolean isRead = call.ballot().equals(PartitionBallot.NONE);
                    DotSet clock = isRead ? DotSet.EMPTY : now.clock();
                    List<ProposalAges.Age> ages = isRead
                            ? List.of()
                            : found.replica().proposer().ages(found.shard().clock());
                    return read.map(row ->
                            new PaxosReply.Promised(promise.ballot(), row, clock, promise.deletedVersion(), ages));
                });
    }

    /**
     * Reads the row of a group of strict keys, once the group has a higher version than {@code step.version()}. After
     * half of the time until the deadline, it answers with the row as it is. It registers for changes before it reads,
     * so it misses none.
     */
    private CompletionStage<Outcome<PaxosReply>> await(StorageState.Found found, PaxosCall call, PaxosCall.Await step) {
        if (!waiting.tryAcquire()) {
            return prepare(found, call);
        }
        long nowNanos = found.shard().clock().monotonicNanos();
        CompletableFuture<Boolean> change =
                found.replica().proposer().waits().next(call.key(), nowNanos + (call.deadlineNanos() - nowNanos) / 2);
        return prepare(found, call)
                .thenCompose(first -> isUpTo(first, step.version())
                        ? change.thenCompose(isChanged -> prepare(found, call))
                        : CompletableFuture.completedFuture(first))
                .whenComplete((answer, failure) -> {
                    change.complete(false);
                    waiting.release();
                });
    }

    private static boolean isUpTo(Outcome<PaxosReply> read, long version) {
        try {
            return read instanceof Outcome.Done<PaxosReply>(PaxosReply reply)
                    && Proposal.newest(List.of(reply.row())).stream()
                            .allMatch(newest -> newest.group().version() <= version);
        } catch (MalformedException e) {
            return false;
        }
    }

    private CompletionStage<Outcome<PaxosReply>> propose(
            StorageState.Found found, Actor own, PaxosCall call, PaxosCall.Propose step) {
        GroupProposer proposer = found.replica().proposer();
        Clock clock = found.shard().clock();
        CompletableFuture<Outcome<Boolean>> written = new CompletableFuture<>();
        ShardCall<PaxosReply> task = task(found, own, call, () -> {
            PaxosReply reply = proposer.propose(own, clock, call, step);
            if (reply instanceof PaxosReply.Proposed) {
                proposer.proposed(new GroupProposer.LastProposal(reply.ballot(), written));
            }
            // A replica is far behind if it has had its ballot for a while, and still lacks events that a majority has.
            // It refuses the call, so that the coordinator turns to another replica.
            return reply instanceof PaxosReply.Rejected && proposer.isFarBehind(clock)
                    ? Outcome.refused(found.state().notVoting(found.replica().partition()))
                    : Outcome.done(reply);
        });
        found.shard().submitWrite(task.answeringEarly(written));
        return task.answer();
    }

    private CompletionStage<Outcome<PaxosReply>> accept(
            StorageState.Found found, Actor own, PaxosCall call, PaxosCall.Accept step) {
        BallotPromise promise = found.replica().proposer().promise();
        promise.deleted(step.deletedVersion());
        return store(found, own, call, step.row())
                .thenApply(durable -> durable.map(done -> {
                    PartitionBallot promised = promise.ballot();
                    return promised.equals(call.ballot())
                            ? new PaxosReply.Accepted(promised)
                            : new PaxosReply.Rejected(promised);
                }));
    }

    /**
     * Completes when the proposal that an accept brings is durable. The proposer's own replica gets an accept with an
     * empty row, because it has already checked and staged the proposal. So it only waits for the batch of its last
     * proposal. A new task at the shard would also wait for the batch after that one.
     */
    private CompletionStage<Outcome<Boolean>> store(StorageState.Found found, Actor own, PaxosCall call, Row row) {
        Replica replica = found.replica();
        GroupProposer.LastProposal last = replica.proposer().last();
        if (row.isEmpty()
                && last != null
                && last.ballot().equals(call.ballot())
                && !replica.isAbandoned()
                && call.placement() >= replica.reading().placement()) {
            return last.written();
        }
        Delta delta = new Delta(call.key(), row.leaves(), row.context(), List.of());
        Requests.Apply apply = new Requests.Apply(call.placement(), delta, "", call.deadlineNanos());
        return submit(found, own, call, () -> {
            replica.proposer().received(row, found.shard().clock());
            return row.isEmpty()
                    ? Outcome.done(true)
                    : ReplicaWrites.apply(found, apply).map(_ -> true);
        });
    }

    private interface Work<T> {
        Outcome<T> run() throws DamagedRowException, MalformedException, ImpossibleChangeException;
    }

    private <T> CompletionStage<Outcome<T>> submit(StorageState.Found found, Actor own, PaxosCall call, Work<T> work) {
        ShardCall<T> task = task(found, own, call, work);
        found.shard().submitWrite(task);
        return task.answer();
    }

    private <T> ShardCall<T> task(StorageState.Found found, Actor own, PaxosCall call, Work<T> work) {
        return ShardCall.changing(found, call.sizeBytes(), () -> run(found, own, call, work), quarantine::note);
    }

    private static <T> Outcome<T> run(StorageState.Found found, Actor own, PaxosCall call, Work<T> work)
            throws DamagedRowException {
        StorageState state = found.state();
        Replica replica = found.replica();
        if (found.shard().isExpired(call.deadlineNanos())) {
            return Outcome.refused(state.expired());
        } else if (replica.isAbandoned()) {
            return Outcome.refused(state.notHeld(replica.partition()));
        } else if (call.placement() < replica.placement()) {
            return Outcome.refused(state.stale(call.placement(), replica.placement()));
        } else if (replica.maintenance().isRetired(own)) {
            return Outcome.refused(state.superseded(own));
        }
        try {
            return work.run();
        } catch (MalformedException e) {
            return Outcome.refused(state.damaged(e));
        } catch (TooManyIdsException e) {
            return Outcome.refused(state.refuse(Refusal.Reason.CHANGE_IMPOSSIBLE, String.valueOf(e.getMessage()))
                    .because(Refusal.Cause.TOO_MANY_REQUEST_IDS));
        } catch (ImpossibleChangeException e) {
            return Outcome.refused(state.refuse(Refusal.Reason.CHANGE_IMPOSSIBLE, String.valueOf(e.getMessage())));
        }
    }
}
