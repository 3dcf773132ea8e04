package io.dotkv.storage.collection.calls;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.RowFetches;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.cache.Caches;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.EarlyExpiries;
import io.dotkv.storage.collection.ReplyLimit;
import io.dotkv.storage.commit.BatchPorts;
import io.dotkv.storage.commit.HomeBatches;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaView;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Begins the calls in which coordinators send commands, and the calls to the home. Requests on latches, and reads of
 * small keys in memory, are answered on the caller's thread. But a read must not overtake a write of its key, and a
 * request for a latch must not overtake those that wait for latches. Such requests, and all others, go to the shard as
 * a task. A reader thread answers a pipeline of reads that needs a fast disk. For a slow one, the rows of a task are
 * {@linkplain RowFetches fetched} first. Any thread; never blocks.
 */
public final class CommandCalls {

    /** Stands for the reply of a read that needs the disk. No client gets it. */
    private static final Reply NOT_IN_MEMORY = new Reply.Failed("ERR not in memory");

    private final CommandTask.Shared shared;
    private final BooleanSupplier hasRoom;
    private final Clock clock;
    private final EpochCalls epochs;
    private final MemberLoads loads = new MemberLoads();

    public CommandCalls(BatchPorts ports, HomeBatches batches, BooleanSupplier hasRoom, Caches caches) {
        this.clock = ports.clock();
        this.shared = new CommandTask.Shared(
                ports.quarantine(),
                new RecentExecutions(),
                caches,
                new HomeDrain(clock),
                new CommandPauses(clock),
                ports.programs(),
                batches);
        this.hasRoom = hasRoom;
        this.epochs = new EpochCalls(clock, ports.programs(), batches);
    }

    public CommandPauses pauses() {
        return shared.pauses();
    }

    /** The storage has got a new assignment. */
    public void assigned(StorageState state, long agreedVersion) {
        epochs.assigned(state);
        state.held().forEach(replica -> replica.assignedIn(agreedVersion));
    }

    public <R> CompletionStage<Outcome<R>> call(StorageState state, HomeCall<R> call) {
        StagedPrograms programs = shared.programs();
        return switch (call) {
            case HomeCall.Commit it -> it.answeredBy(CommitTask.start(state, it, shared));
            case HomeCall.Replicated it -> {
                programs.replicated(it.program());
                yield it.answeredBy(done(true));
            }
            case HomeCall.Decide it -> it.answeredBy(done(programs.isHeldBack(it.program())));
            case HomeCall.CheckLatches it -> it.answeredBy(done(LatchCalls.check(state, it, clock)));
            case HomeCall.Poll it -> {
                shared.batches().polled(state, it);
                yield it.answeredBy(epochs.poll(state, it).thenApply(Outcome::done));
            }
            case HomeCall.FindRemains _, HomeCall.FindFewKeys _, HomeCall.Pin _ ->
                throw new IllegalArgumentException("a reader has to answer " + call);
            case HomeCall.PrepareStop it -> it.answeredBy(done(epochs.prepareStop(state)));
            case HomeCall.ListUnreplicated it -> it.answeredBy(done(programs.unreplicated()));
            case HomeCall.ReportLoad it ->
                it.answeredBy(done(loads.report(it.member(), it.commands(), clock.monotonicNanos())));
            case HomeCall.Drain it
            when it.placement() < state.placement() ->
                CompletableFuture.completedFuture(Outcome.refused(state.stale(it.placement())));
            case HomeCall.Drain it ->
                it.answeredBy(shared.drain().drain(state, it.placement()).thenApply(Outcome::done));
        };
    }

    private static <T> CompletionStage<Outcome<T>> done(T answer) {
        return CompletableFuture.completedFuture(Outcome.done(answer));
    }

    public CompletionStage<Outcome<List<Execution>>> call(
            StorageState state, Requests.Execute request, CommandReaders readers) {
        shared.programs().called(request);
        if (shared.pauses().refuses(state, request)) {
            return CompletableFuture.completedFuture(Outcome.refused(state.pauses()));
        } else if (shared.drain().refuses(state, request) || writes(request)) {
            return answerOrQueue(state, request, List.of(), readers);
        }
        List<Execution> done = new ArrayList<>();
        boolean isCold = runAtOnce(state, request, done, true);
        if (isCold && request.requests().size() > 1 && !readers.fetches().areInUse()) {
            // If the readers refuse the work, the shard reads the rows.
            return readers.answers()
                    .apply(() -> Outcome.done(clock.monotonicNanos() - request.deadlineNanos() <= 0
                            && runAtOnce(state, request, done, false)))
                    .thenCompose(read -> read instanceof Outcome.Unknown<Boolean>(String trouble)
                            ? CompletableFuture.completedFuture(Outcome.unknown(trouble))
                            : answerOrQueue(state, request, done, readers));
        }
        return answerOrQueue(state, request, done, readers);
    }

    /** @param done the requests that have run without the shard */
    private CompletionStage<Outcome<List<Execution>>> answerOrQueue(
            StorageState state, Requests.Execute request, List<Execution> done, CommandReaders readers) {
        // Checked again: a drain that has begun meanwhile may not have seen the latches that were just acquired.
        if (shared.drain().refuses(state, request)) {
            return CompletableFuture.completedFuture(Outcome.refused(state.homeMoves()));
        } else if (!done.isEmpty()) {
            return done(done);
        }
        return queue(state, request, readers, UnaryOperator.identity());
    }

    /**
     * Gives a call to the shard of its first key.
     *
     * @param summary makes the answer, and the receipt, from the executions
     */
    public CompletionStage<Outcome<List<Execution>>> queue(
            StorageState state,
            Requests.Execute request,
            CommandReaders readers,
            UnaryOperator<List<Execution>> summary) {
        return switch (CommandTask.find(
                state, request, request.requests().getFirst().key())) {
            case StorageState.NotTaken(Refusal refusal) -> CompletableFuture.completedFuture(Outcome.refused(refusal));
            case StorageState.Found found -> {
                CommandTask task = new CommandTask(
                        found,
                        request,
                        shared,
                        hasRoom.getAsBoolean() && shared.batches().havePeersRoom(found),
                        summary);
                if (readers.fetches().areInUse()) {
                    readers.fetches().submit(task, needsOf(request), state::partitionOf, task::submit);
                } else {
                    readers.preloads().begin(state, request.requests(), task.reached());
                    task.submit();
                }
                yield task.answer();
            }
        };
    }

    private static RowFetches.RowNeeds needsOf(Requests.Execute request) {
        return new RowFetches.RowNeeds(
                request.requests().stream()
                        .filter(Command.class::isInstance)
                        .map(KeyRequest::key)
                        .toList(),
                request.requests().stream()
                        .filter(KeyRequest::writes)
                        .map(KeyRequest::key)
                        .toList(),
                request.holder());
    }

    /**
     * Whether any request writes. If so, the whole call goes to the shard. If the reads before the write ran at once,
     * the answer would end after them, and the coordinator would have to send the rest in a second call.
     */
    private static boolean writes(Requests.Execute request) {
        for (int at = 0; at < request.requests().size(); at++) {
            if (request.requests().get(at).writes()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Runs the next requests of a call in order on this thread, and stops before the first one that needs a shard.
     *
     * @param done gets their executions
     * @return whether it has stopped at a row that is not in memory
     */
    private boolean runAtOnce(StorageState state, Requests.Execute request, List<Execution> done, boolean cachedOnly) {
        return request.mode().has(Requests.Execute.Option.WHOLE)
                ? readWhole(state, request, done, cachedOnly)
                : runFirst(state, request, done, cachedOnly, 0);
    }

    /**
     * Reads all keys of a whole call, or none. The reads show one instant if none of their replicas has begun or ended
     * a write meanwhile, each of which gives the replica a new view.
     */
    @SuppressWarnings("ReferenceEquality")
    private boolean readWhole(StorageState state, Requests.Execute request, List<Execution> done, boolean cachedOnly) {
        record Seen(Replica replica, ReplicaView view) {}
        List<Seen> before = new ArrayList<>(request.requests().size());
        long nowMillis = 0;
        for (KeyRequest read : request.requests()) {
            if (!(CommandTask.find(state, request, read.key()) instanceof StorageState.Found found)) {
                return false;
            }
            before.add(new Seen(found.replica(), found.replica().reading()));
            nowMillis = Math.max(nowMillis, CommandSteps.commandMillis(found));
        }
        boolean isCold = runFirst(state, request, done, cachedOnly, nowMillis);
        if (done.size() < before.size() || Iterables.any(before, seen -> seen.replica.reading() != seen.view)) {
            done.clear();
        }
        return isCold;
    }

    /** @param wholeMillis the wall time of all commands; 0 for the present one of each */
    @SuppressWarnings("ReferenceEquality")
    private boolean runFirst(
            StorageState state, Requests.Execute request, List<Execution> done, boolean cachedOnly, long wholeMillis) {
        ReplyLimit replies = new ReplyLimit(request.maxReplyBytes());
        done.forEach(replies::add);
        while (done.size() < request.requests().size()) {
            KeyRequest next = request.requests().get(done.size());
            if (replies.isReached()
                    || !(CommandTask.find(state, request, next.key()) instanceof StorageState.Found found)) {
                break;
            }
            CommandId id = request.id().plus(done.size());
            Reply reply = switch (next) {
                case Command command -> readAtOnce(found, request, command, id, cachedOnly, wholeMillis);
                case LatchRequest latch -> latchAtOnce(found, request.holder(), latch);
            };
            if (reply == NOT_IN_MEMORY) {
                return true;
            }
            // A home that has resigned meanwhile may not have seen the latch that was just acquired.
            if (reply == null || !EpochCalls.admits(found, request)) {
                break;
            }
            Execution read = Execution.unchanged(reply);
            if (!replies.tryAdd(read)) {
                break;
            }
            done.add(read);
            if (next instanceof Command command) {
                shared.caches().ran(command, id, read);
            }
        }
        return false;
    }

    /**
     * Runs a request on a latch; null if it has to go to the shard. No latch is acquired here while tasks wait for
     * latches, because those tasks could starve.
     */
    private static @Nullable Reply latchAtOnce(StorageState.Found found, long holder, LatchRequest latch) {
        try {
            return found.state().actor() == null
                            || (latch.action().acquires()
                                    && found.replica().holds().latches().hasWaiters())
                    ? null
                    : LatchCalls.run(latch, holder, found);
        } catch (NotServedException e) {
            return null;
        }
    }

    private static boolean needsShard(Command command) {
        return command.writes() || Caches.asksForUse(command) || command.verb().equals(Verbs.VERSION);
    }

    /**
     * Reads a small key without a lock; null if the command has to go to the shard. The command must go
     * there if a write of its key waits at the shard, because other replicas may have acknowledged that write, and a
     * client may know of it. A holder of the key first makes {@code mayHaveWriteOf} true for its write, and then
     * releases the key. So this method checks in the opposite order, first the holders and then the shard, and cannot
     * miss both.
     */
    private @Nullable Reply readAtOnce(
            StorageState.Found found,
            Requests.Execute request,
            Command command,
            CommandId id,
            boolean cachedOnly,
            long wholeMillis) {
        if (request.holder() != 0 || needsShard(command)) {
            return null;
        }
        Holders holders = shared.programs().holders();
        Holds holds = found.replica().holds();
        Key key = command.key();
        long version = holders.version(holds, Holders.Access.QUICK_READ);
        try {
            if (holders.blocker(holds, key, Holders.Access.QUICK_READ) != null
                    || found.shard().mayHaveWriteOf(key)) {
                return null;
            }
            Row row = found.replica().read(key, cachedOnly);
            if (row == null) {
                return NOT_IN_MEMORY;
            }
            long nowMillis = wholeMillis != 0
                    ? wholeMillis
                    : CommandSteps.instantOf(request, CommandSteps.commandMillis(found), 0);
            return row.leaves().size() > CommandRunner.SMALL_LEAVES
                            || LargeCollections.hasHead(row)
                            || (EarlyExpiries.areIn(row, nowMillis) && CommandSteps.marksExpiries(request, found))
                            || found.replica().knowsNothing()
                            || holders.blocker(holds, key, Holders.Access.QUICK_READ) != null
                            || holders.version(holds, Holders.Access.QUICK_READ) != version
                    ? null
                    : found.replica().commands().read(command, row, id, nowMillis);
        } catch (DamagedRowException | EngineException e) {
            return null;
        }
    }
}
