package io.dotkv.replication.command;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.coordinate.EarlierAttempt;
import io.dotkv.replication.coordinate.EarlierAttempt.NotFound;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.KeyText;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Requests.Execute.Mode;
import io.dotkv.storage.api.Requests.Execute.Option;
import io.dotkv.storage.api.Requests.Execute.Retries;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that gets a sequence of commands run at their preferred replicas, and the resulting deltas sent to
 * the other replicas. The request for the whole sequence is the <i>operation</i>. Only one call with commands is under
 * way at a time. It carries the next commands that go to the same replica. So the commands take effect in order, while
 * the deltas of earlier commands are still on their way to the other replicas.
 *
 * <p>This class makes no calls and has no timers. Its <i>driver</i>, {@link PendingCommands}, tells it what has
 * happened. It returns the effects that the driver is to carry out, in order. One thread at a time.
 */
final class CommandCoordination {

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(64);

    /** No further command begins once the replies have this many bytes. The same limit holds for a call's commands. */
    static final long CALL_BYTES = 1 << 20;

    /** Replies up to this size need no reservation. */
    static final long FREE_BYTES = 64 << 10;

    /** Commands begin only in the first tenth of the time until the deadline, so each has nearly all of that time. */
    private static final int BEGINNING_PARTS = 10;

    static final Result<Executed> NOT_WHOLE =
            new Result.Done<>(new Executed(Allowance.NOT_WHOLE, Executed.Effect.NONE, 0));

    static final Result<Executed> NO_FLUSH =
            new Result.Done<>(new Executed(PartitionFlush.DECLINED, Executed.Effect.NONE, 0));

    private static final Result<Executed> NOT_HELD =
            new Result.Done<>(new Executed(Reply.of(Bytes.EMPTY), Executed.Effect.NONE, 0));

    private static final String NO_ANSWER = "no answer";
    private static final String NO_HOME = "its replicas have not agreed on a home that this node reaches";
    private static final Result<Executed> UNCONFIRMED = new Result.Unknown<>(
            new Failure(
                    Failure.Reason.DEADLINE,
                    "The command has an unknown outcome: one replica has run it, and too few others had confirmed that at its deadline."));

    private final CommandSequence sequence;
    private final List<? extends KeyRequest> commands;
    private final CommandRoute route = new CommandRoute();

    /**
     * The results of the commands that have run or failed; {@link #UNCONFIRMED} while a command's delta is being sent.
     */
    private final List<Result<Executed>> results;

    /**
     * The keys of commands that a replica has refused as too long. Each of those commands will run again in steps, and
     * later commands on its key must not overtake it.
     */
    private final List<Key> keysOfLong = new ArrayList<>(0);

    private final long heldUntilNanos;
    private final long beginsUntilNanos;
    private CommandTargets targets;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long replyBytes;

    /** The size of a reply for which a replica has found no room, and which the caller will not reserve. */
    private long lackedBytes;

    private String trouble = NO_ANSWER;
    private int sent;
    private int spreading;
    private boolean hasFailed;
    private boolean beginsNoMore;
    private boolean isAnswered;

    CommandCoordination(CommandSequence sequence, CommandTargets targets, long nowNanos) {
        long leftNanos = sequence.operation().deadlineNanos() - nowNanos;
        this.sequence = sequence;
        this.commands = sequence.operation().requests();
        this.results = new ArrayList<>(commands.size());
        this.targets = targets;
        this.heldUntilNanos = nowNanos + Math.min(HeldRequest.LONGEST_NANOS, leftNanos / 2);
        this.beginsUntilNanos = nowNanos + leftNanos / BEGINNING_PARTS;
    }

    /** Names a request at the beginning of an error message. */
    static String subjectOf(KeyRequest request) {
        String name = request instanceof Command command && !command.verb().isInternal()
                ? " " + command.verb().name()
                : "";
        String what = request instanceof LatchRequest ? "The latching of" : "The command" + name + " on";
        return what + " key " + KeyText.of(request.key());
    }

    /** Goes on when the operation has arrived, or when a pause is over. */
    List<CommandEffect> proceed(CommandTargets newest, long nowNanos) {
        targets = newest;
        return step(new ArrayList<>(1), nowNanos);
    }

    /**
     * A {@link CommandEffect.CatchUp} has ended. It has read the next command's key at a quorum, as far as replicas
     * have answered, and has sent the result to the replica on {@code node}.
     *
     * @param earlier which replica has an earlier attempt of the command, or why none was found
     */
    List<CommandEffect> caughtUp(NodeId node, EarlierAttempt earlier) {
        if (beginsNoMore) {
            return List.of();
        }
        KeyRequest next = commands.get(results.size());
        if (earlier instanceof EarlierAttempt.At(NodeId knowing)) {
            return List.of(
                    targets.preferred(
                                            targets.partitionOf(next.key()),
                                            each -> each.equals(knowing) && route.mayRunAt(each, () -> true))
                                    == null
                            ? pause()
                            : repeatReply(knowing));
        }
        // If this coordinator lost the answer to its own attempt, it never sent that attempt on, so no quorum has it.
        // But if the client retries, a quorum may have an earlier attempt. Only then must enough replicas answer.
        if (earlier == NotFound.UNANSWERED && sequence.operation().isRetry()) {
            trouble = "too few replicas have answered whether they have an earlier attempt";
            return List.of(pause());
        }
        return List.of(execute(node, 1, earlier == NotFound.BY_QUORUM && isRetryAt(node, next)));
    }

    /** Asks a replica that has an earlier attempt of the next command. It runs nothing, so it need not be the home. */
    private CommandEffect repeatReply(NodeId knowing) {
        return execute(knowing, 1, false, HomeEpoch.NONE);
    }

    /**
     * A {@link CommandEffect.CatchUpExpiry} has ended. The replica on {@code node} had refused a command that would
     * delete a large collection as expired, because it may have missed a write that has extended the expiry. The effect
     * was to read the expiry at a quorum, and send it to that replica.
     *
     * @param mayGoOn false if too few replicas have answered
     */
    List<CommandEffect> expiryCaughtUp(NodeId node, boolean mayGoOn, long nowNanos) {
        if (mayGoOn) {
            route.expirySentTo(node);
        } else if (!beginsNoMore) {
            trouble = "too few replicas have answered whether its collection has expired";
            return List.of(pause());
        }
        return step(new ArrayList<>(1), nowNanos);
    }

    /** Only a home that has the events of a majority may then run the command without the missing elements. */
    List<CommandEffect> supplied(CommandEffect.SupplyHome ended, boolean hasSucceeded, long nowNanos) {
        if (!beginsNoMore
                && (!hasSucceeded || refused(ended.node(), ended.refusal()) == CommandRoute.Next.AFTER_PAUSE)) {
            return List.of(pause());
        }
        return step(new ArrayList<>(1), nowNanos);
    }

    /** A call has ended. Its changes are sent to the other replicas even if the operation has been answered already. */
    List<CommandEffect> executed(CommandEffect.Execute call, Outcome<List<Execution>> outcome, long nowNanos) {
        List<CommandEffect> effects = new ArrayList<>(2);
        sent = 0;
        trouble = outcome instanceof Outcome.Done ? NO_ANSWER : call.node() + ": " + outcome.trouble();
        if (outcome instanceof Outcome.Refused<List<Execution>>(Refusal refusal)
                && refusal.cause() == Refusal.Cause.MAY_LACK_EXPIRY
                && !beginsNoMore) {
            return List.of(new CommandEffect.CatchUpExpiry(
                    call.node(), commands.get(call.from()).key()));
        } else if (outcome instanceof Outcome.Refused<List<Execution>>(Refusal refusal)
                && refusal.cause() == Refusal.Cause.MAY_LACK_ELEMENTS
                && !call.mode().epoch().isNone()
                && !beginsNoMore) {
            return List.of(new CommandEffect.SupplyHome(
                    call.node(),
                    targets.partitionOf(commands.get(call.from()).key()),
                    call.mode().epoch(),
                    refusal));
        } else if (outcome instanceof Outcome.Refused<List<Execution>>(Refusal refusal)
                && refusal.cause() == Refusal.Cause.REPLY_TOO_LARGE
                && !hasCallerReserved()) {
            lackedBytes = refusal.neededBytes();
            return step(effects, nowNanos);
        }
        CommandRoute.Next then = switch (outcome) {
            case Outcome.Done<List<Execution>>(List<Execution> executions) -> {
                CommandPath.Delivery delivery = CommandPath.deliveryOf(sequence, call, targets);
                for (int at = 0; at < executions.size(); at++) {
                    results.add(take(call.from() + at, call.node(), executions.get(at), delivery, effects));
                }
                route.ran(executions.size());
                lackedBytes = 0;
                if (delivery == CommandPath.Delivery.PACKED) {
                    packSpreads(effects);
                }
                yield CommandRoute.Next.AT_ONCE;
            }
            case Outcome.Refused<List<Execution>>(Refusal refusal) -> refused(call.node(), refusal);
            case Outcome.Unknown<List<Execution>> _ -> lost(call);
        };
        return then == CommandRoute.Next.AFTER_PAUSE && !beginsNoMore ? List.of(pause()) : step(effects, nowNanos);
    }

    /**
     * A call has been answered, but its replies must not be given, because another home may have run commands that it
     * has not seen. Commands of no program run again if they have changed nothing.
     */
    List<CommandEffect> unconfirmed(List<Execution> executions, String why, long nowNanos) {
        boolean isUnchanged = executions.stream().noneMatch(Execution::hasWritten);
        sent = 0;
        trouble = why;
        if (!beginsNoMore && !(isUnchanged && sequence.operation().epochs() == null)) {
            fail(notDone(), isUnchanged ? 0 : executions.size());
        } else if (!beginsNoMore && sequence.operation().deadlineNanos() - nowNanos < FIRST_PAUSE_NANOS) {
            // No further run could be confirmed, so runs would follow each other until the timer rings.
            return List.of(pause());
        }
        return step(new ArrayList<>(1), nowNanos);
    }

    /** The sending of a delta has ended, with the number of replicas that have confirmed it, or with a failure. */
    List<CommandEffect> spread(CommandEffect.Spread ended, Result<Integer> copies) {
        spreading--;
        results.set(ended.index(), copies.map(count -> executed(ended.execution(), count)));
        return answerIfComplete(new ArrayList<>(0));
    }

    /**
     * The sending of all deltas of one call, in one call for each replica, has ended: with the number of replicas that
     * have confirmed them, or with a failure.
     */
    List<CommandEffect> spread(CommandEffect.SpreadAll ended, Result<Integer> copies) {
        List<CommandEffect> effects = new ArrayList<>(1);
        ended.changes().forEach(change -> effects.addAll(spread(change, copies)));
        return effects;
    }

    /** Turns the effects that spread the changes of one call into one effect, if there are several. */
    private static void packSpreads(List<CommandEffect> effects) {
        if (effects.size() > 1) {
            List<CommandEffect.Spread> changes =
                    effects.stream().map(CommandEffect.Spread.class::cast).toList();
            effects.clear();
            effects.add(new CommandEffect.SpreadAll(changes));
        }
    }

    /** Fails the next command, and begins no further one. */
    private List<CommandEffect> stop(Function<String, Failure> failure) {
        if (!beginsNoMore) {
            fail(failure.apply(subjectOfNext()), 0);
            beginsNoMore = true;
        }
        return answerIfComplete(new ArrayList<>(1));
    }

    /** The deadline has passed. */
    List<CommandEffect> expired() {
        spreading = 0;
        return stop(subject ->
                new Failure(Failure.Reason.DEADLINE, subject + " was not done before its deadline (" + trouble + ")."));
    }

    /** The driver has not carried out a call or pause. The next command fails, and no further command is begun. */
    List<CommandEffect> notSent(Function<String, Failure> failure) {
        sent = 0;
        return stop(failure);
    }

    /** Whether the present call should be given up, because its replica misses heartbeats. Only the newest targets
     * can know the next home. */
    boolean canDoWithout(NodeId silent, CommandTargets newest) {
        int from = results.size();
        return !beginsNoMore
                && commands.subList(from, from + Math.max(1, sent)).stream().allMatch(command -> {
                    PartitionId partition = targets.partitionOf(command.key());
                    if (targets.hasEpochs(partition, command)) {
                        // No reply of a home that was replaced may be given.
                        NodeId home = newest.homeOf(partition);
                        return home != null && !home.equals(silent);
                    }
                    NodeId next = replicaOf(partition, command);
                    // A command that must not be repeated waits, because a replica that wakes up may still refuse it.
                    return next != null && !next.equals(silent) && (sent == 0 || mayRepeat(command));
                });
    }

    /** Whether the caller has reserved memory for the replies of the next call, and sends a command again for more. */
    boolean hasCallerReserved() {
        // A command that may have run must not fail as not applied.
        return sequence.operation().hasReserved() && route.doubtful() == 0;
    }

    /** The size of the replies so far, unless the caller has reserved it. */
    long keptBytes() {
        return sequence.operation().hasReserved() ? 0 : replyBytes;
    }

    /** The least room for the next reply, unless {@linkplain #hasCallerReserved the caller has reserved it}. */
    long wantedBytes() {
        // The reply may grow until it is made again.
        return Math.max(FREE_BYTES, lackedBytes + lackedBytes / 8);
    }

    /** The driver has not carried out a call, because the node has no room for so many bytes of replies. */
    List<CommandEffect> lacksRoom(long bytes) {
        sent = 0;
        trouble = "the node has no room for its reply";
        return beginsNoMore ? List.of() : List.of(new CommandEffect.AwaitRoom(bytes));
    }

    private List<CommandEffect> step(List<CommandEffect> effects, long nowNanos) {
        while (!beginsNoMore && !hasDoneEnough(nowNanos)) {
            CommandEffect call = beginNext(nowNanos);
            if (call != null) {
                effects.add(call);
                return effects;
            }
        }
        beginsNoMore = true;
        return answerIfComplete(effects);
    }

    private boolean hasDoneEnough(long nowNanos) {
        return results.size() == commands.size()
                || (results.size() >= Math.max(1, sequence.required())
                        && route.doubtful() == 0
                        && (hasFailed
                                || sequence.operation().isWhole()
                                || PartitionFlush.is(commands.getFirst())
                                || !keysOfLong.isEmpty()
                                || replyBytes
                                        >= Math.min(
                                                CALL_BYTES + 1,
                                                sequence.operation().maxReplyBytes())
                                || nowNanos - beginsUntilNanos > 0));
    }

    /** Begins the next command, and returns the effect to wait for. Null if the caller can go on at once. */
    private @Nullable CommandEffect beginNext(long nowNanos) {
        KeyRequest command = commands.get(results.size());
        if (followsLong(command)) {
            postponeNext();
            return null;
        } else if (command instanceof LatchRequest latch && endsWithoutCall(latch)) {
            return null;
        }
        PartitionId partition = targets.partitionOf(command.key());
        Failure tooFew = targets.tooFew(partition, command);
        boolean hasEpochs = tooFew == null && targets.hasEpochs(partition, command);
        NodeId home = hasEpochs ? targets.homeOf(partition) : null;
        NodeId node = hasEpochs ? ifFit(home, command) : tooFew == null ? replicaOf(partition, command) : null;
        if (tooFew != null) {
            trouble = "too few replicas can be reached";
            if (route.doubtful() > 0 || (nowNanos - heldUntilNanos < 0 && targets.awaitsReplicas())) {
                return pause();
            }
            fail(tooFew, 0);
        } else if (hasEpochs
                && route.doubtful() > 0
                && !sequence.isStaged()
                && !sequence.operation().mayBeRetry()) {
            // The lost call had no epoch, and so no receipt. A batch recognises only the retries of clients.
            trouble = "its partition has got further replicas before it was answered";
            fail(notDone(), 0);
        } else if (node != null
                && mustBeWhole()
                && (needsCatchUp(partition, node, command) || runLength(node) < commands.size())) {
            results.add(NOT_WHOLE);
        } else if (node != null && PartitionFlush.is(command) && !mayFlushAt(node, partition, command)) {
            results.add(NO_FLUSH);
        } else if (node != null) {
            return needsCatchUp(partition, node, command)
                    ? new CommandEffect.CatchUp(node, command.key(), idToAskFor(command))
                    : execute(node, route.knowsExpiry(node) && !mustBeWhole() ? 1 : runLength(node), false);
        } else if (hasEpochs && home == null) {
            trouble = NO_HOME;
            return new CommandEffect.AwaitHome(partition);
        } else if (home != null && route.mayHaveRunBeside(home) && !mayRepeat(command)) {
            trouble = "another replica than its home has not answered";
            fail(notDone(), 0);
        } else if (isBetterBegunElsewhere(partition, originOf(command), home)) {
            Objects.requireNonNull(sequence.operation().staged()).giveUp(Objects.requireNonNull(originOf(command)));
            fail(notDone(), 0);
        } else if (route.exhausted() == CommandRoute.Next.AFTER_PAUSE) {
            NodeId origin = originOf(command);
            if (origin == null || origin.equals(home)) {
                return pause();
            }
            fail(
                    new Failure(
                            Failure.Reason.TOO_FEW_REPLICAS,
                            subjectOfNext() + " was not done: node " + origin
                                    + " has failed, and only that node has what the transaction has written to the key."),
                    0);
        }
        return null;
    }

    /**
     * Whether a replica may list and delete keys by itself. It must have all acknowledged commands, and nobody may need
     * its deltas. Its call must also be unable to run late: by a ticket, or because it never leaves this process.
     */
    private boolean mayFlushAt(NodeId node, PartitionId partition, KeyRequest flush) {
        RunCommands operation = sequence.operation();
        return operation.holder() == 0
                && !operation.mayBeRetry()
                && targets.allowsFolding(operation)
                && !needsCatchUp(partition, node, flush)
                && (targets.hasEpochs(partition) || (targets.isSingleNode() && targets.runsWithoutWriteIds(node)));
    }

    /** Writes that may have run in a call without an epoch are settled one by one, like any others. */
    private boolean mustBeWhole() {
        return sequence.operation().isWhole() && results.isEmpty() && route.doubtful() == 0;
    }

    /**
     * Ends a latch request that is of no use to its program. One that has given way would only keep others waiting with
     * further latches. And one that waits at a home has nothing to renew at the later homes.
     */
    private boolean endsWithoutCall(LatchRequest latch) {
        ProgramEpochs program = sequence.operation().epochs();
        if (program != null && latch.action() == LatchRequest.Action.ACQUIRE && program.hasReleased()) {
            trouble = "its program has released its latches";
            fail(notDone(), 0);
            return true;
        } else if (program != null
                && latch.action() == LatchRequest.Action.RENEW
                && program.asksLaterFor(latch.key())) {
            results.add(NOT_HELD);
            return true;
        }
        return false;
    }

    private boolean followsLong(KeyRequest command) {
        return !keysOfLong.isEmpty() && !(command instanceof LatchRequest) && keysOfLong.contains(command.key());
    }

    /**
     * Postpones the next command, so that the caller sends it again after the long command on its key. If it may have
     * run in a call without an answer, it fails instead. The caller would send it under another id, so a replica would
     * not recognise the retry, and could run the command twice.
     */
    private void postponeNext() {
        if (route.doubtful() > 0) {
            fail(notDone(), 0);
        } else {
            results.add(new Result.Done<>(new Executed(Allowance.POSTPONED, Executed.Effect.NONE, 0)));
        }
    }

    /** The node, if the request may run there; otherwise null. */
    private @Nullable NodeId ifFit(@Nullable NodeId node, KeyRequest command) {
        NodeId origin = originOf(command);
        return node != null && (origin == null || origin.equals(node)) && route.mayRunAt(node, () -> mayRepeat(command))
                ? node
                : null;
    }

    private @Nullable NodeId replicaOf(PartitionId partition, KeyRequest command) {
        if (targets.hasEpochs(partition, command)) {
            return ifFit(targets.homeOf(partition), command);
        }
        NodeId origin = originOf(command);
        Predicate<NodeId> mayRun = node -> ifFit(node, command) != null;
        NodeId fit = origin == null && sequence.isAtomic()
                ? targets.preferred(partition, mayRun.and(targets::takesPrograms))
                : null;
        return fit != null ? fit : targets.preferred(partition, mayRun);
    }

    /**
     * Whether a program should begin again at another replica. Asked when the replica that has its staged
     * writes cannot run the next command. Those writes cannot move, but the whole program can run again if another
     * replica takes programs: one that answers heartbeats, and has not recently failed to finish an atomic program.
     *
     * @param home the only replica that may run the command; null if the command is not fenced
     */
    private boolean isBetterBegunElsewhere(PartitionId partition, @Nullable NodeId origin, @Nullable NodeId home) {
        return origin != null
                && (home != null
                        ? !home.equals(origin)
                        : targets.preferred(partition, node -> !node.equals(origin) && targets.takesPrograms(node))
                                != null);
    }

    /** Whether a request may run again at another replica after its answer was lost. */
    private boolean mayRepeat(KeyRequest request) {
        return !(request instanceof Command command) || sequence.isStaged() || command.isRepeatable();
    }

    /**
     * The replica that must run a command because it has the program's staged changes; null if any replica may. This
     * lets a program read its own writes.
     */
    private @Nullable NodeId originOf(KeyRequest command) {
        StagedWrites staged = sequence.operation().staged();
        NodeId doubted = route.doubted();
        // An unanswered write may have joined the part at its replica, which could then not be committed without it.
        return staged == null
                ? null
                : doubted != null && staged.hasPartAt(doubted) ? doubted : staged.originFor(command.key());
    }

    /** A copy of such a key would wait at the replica until the program has ended. */
    private boolean mayHaveStaged(Key key, NodeId node) {
        StagedWrites staged = sequence.operation().staged();
        return staged != null && (staged.hasWritten(key) || node.equals(route.doubted()));
    }

    private boolean needsCatchUp(PartitionId partition, NodeId node, KeyRequest command) {
        // A home that was fit for the first attempt is fit for its retry, for which a program may be waiting there.
        boolean wasFit = node.equals(route.doubted()) && targets.hasEpochs(partition);
        return !(command instanceof LatchRequest)
                && ((!wasFit && targets.mayLag(partition, node)) || isRetryAt(node, command))
                && !mayHaveStaged(command.key(), node);
    }

    /** Whether a writing command is known to have been sent before, and perhaps to another replica than this one. */
    private boolean isRetryAt(NodeId node, KeyRequest command) {
        return (sequence.operation().isRetry() || route.mayHaveRunBeside(node))
                && command.writes()
                && !targets.isSingleNode()
                && !sequence.isStaged();
    }

    /** The request id under which earlier attempts of the next command are sought; empty if it can have none. */
    private String idToAskFor(KeyRequest command) {
        boolean mayHaveRun = sequence.operation().mayBeRetry() || route.doubtful() > 0;
        return mayHaveRun && command.writes() && !sequence.isStaged()
                ? sequence.operation().id().plus(results.size()).toString()
                : "";
    }

    /** How many of the next commands go to this replica in one call; at least one. */
    private int runLength(NodeId node) {
        int from = results.size();
        long bytes = commands.get(from).sizeBytes();
        int steps = commands.get(from).argumentCount();
        HomeEpoch epoch = epochOf(commands.get(from));
        PartitionId first = targets.partitionOf(commands.get(from).key());
        int end = from + 1;
        for (; end < commands.size() && bytes < CALL_BYTES && steps < Requests.Execute.STEPS; end++) {
            KeyRequest command = commands.get(end);
            if (followsLong(command)
                    || (!targets.isSingleNode() && !goesAtOnceTo(node, epoch, command))
                    || (!epoch.isNone()
                            && !sequence.isStaged()
                            && command instanceof Command
                            && !targets.haveSameReplicas(first, targets.partitionOf(command.key())))) {
                break;
            }
            bytes += command.sizeBytes();
            steps += command.argumentCount();
        }
        return end - from;
    }

    private boolean goesAtOnceTo(NodeId node, HomeEpoch epoch, KeyRequest command) {
        PartitionId partition = targets.partitionOf(command.key());
        return node.equals(replicaOf(partition, command))
                && epoch.equals(targets.epochOf(partition, command))
                && targets.tooFew(partition, command) == null
                && !needsCatchUp(partition, node, command);
    }

    /**
     * @param hasAsked whether the call retries a single command, and a quorum has answered that it knows no earlier
     *     attempt
     */
    private CommandEffect.Execute execute(NodeId node, int count, boolean hasAsked) {
        return execute(node, count, hasAsked, epochOf(commands.get(results.size())));
    }

    private CommandEffect.Execute execute(NodeId node, int count, boolean hasAsked, HomeEpoch epoch) {
        sent = count;
        ProgramEpochs program = sequence.operation().epochs();
        if (program != null && LatchRequest.is(LatchRequest.Action.ACQUIRE, commands.get(results.size()))) {
            program.asksLater(commands.subList(results.size() + count, commands.size()));
        }
        trouble = trouble.equals(NO_HOME) ? NO_ANSWER : trouble;
        boolean isBatched = !epoch.isNone();
        Retries retries =
                isBatched && !sequence.isStaged() && !sequence.operation().mayBeRetry()
                        ? Retries.NONE
                        : retriesAt(node);
        Mode mode = new Mode(retries, sequence.durability())
                .in(epoch)
                .withIf(isBatched, Option.BATCHED)
                .withIf(isBatched && !sequence.isStaged() && targets.allowsFolding(sequence.operation()), Option.FOLDS)
                .withIf(mustBeWhole(), Option.WHOLE)
                .withIf(route.acceptsLag(), Option.ACCEPTS_LAG)
                .withIf(targets.isLocal(), Option.LOCAL)
                .withIf(hasAsked, Option.HAS_ASKED)
                .withIf(!route.knowsExpiry(node) && !targets.isSingleNode(), Option.MAY_LACK_EXPIRY);
        return new CommandEffect.Execute(node, results.size(), count, mode);
    }

    private HomeEpoch epochOf(KeyRequest request) {
        return targets.isSingleNode() ? HomeEpoch.NONE : targets.epochOf(targets.partitionOf(request.key()), request);
    }

    private Retries retriesAt(NodeId node) {
        if (sequence.operation().mayBeRetry() || route.doubtful() > 0) {
            return Retries.THIS_ONE;
        } else if (!targets.isOwn(node)) {
            return Retries.ANYWHERE;
        }
        return targets.isSingleNode() || targets.runsWithoutWriteIds(node) ? Retries.NONE : Retries.ELSEWHERE;
    }

    private CommandEffect pause() {
        CommandEffect pause = new CommandEffect.Pause(pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        return pause;
    }

    private CommandRoute.Next lost(CommandEffect.Execute call) {
        CommandRoute.Next then = route.lost(call.node(), commands.subList(call.from(), call.from() + call.count()));
        // The driver reports a batched write as lost only if it has found no receipt.
        boolean mayRetry = !call.mode().isBatched()
                && (call.mode().retries() != Retries.NONE || !targets.runsWithoutWriteIds(call.node()));
        if (mayRetry || route.doubtful() == 0 || beginsNoMore) {
            return then;
        }
        fail(notDone(), 0);
        return CommandRoute.Next.GIVE_UP;
    }

    private CommandRoute.Next refused(NodeId node, Refusal refusal) {
        CommandRoute.Next then = route.refused(node, refusal);
        if (then == CommandRoute.Next.GIVE_UP && !beginsNoMore) {
            fail(
                    FailureMessages.refused(subjectOfNext(), node, refusal),
                    refusal.cause() == Refusal.Cause.ALREADY_APPLIED ? 1 : 0);
        }
        return then;
    }

    private Result<Executed> take(
            int index, NodeId node, Execution execution, CommandPath.Delivery delivery, List<CommandEffect> effects) {
        replyBytes += execution.replyBytes();
        if (Reply.hasCause(execution.reply(), Reply.Cause.TOO_LONG)) {
            keysOfLong.add(commands.get(index).key());
        }

        if (execution.isFolded()) {
            return new Result.Done<>(executed(
                    execution,
                    targets.majorityOf(targets.partitionOf(commands.get(index).key()))));
        } else if (execution.delta() == null) {
            return new Result.Done<>(executed(execution, 0));
        }
        return switch (delivery) {
            case AT_COMMIT -> {
                // The next command is routed before any effect is carried out, and its route depends on this write.
                Objects.requireNonNull(sequence.operation().staged())
                        .add(new StagedWrites.Write((Command) commands.get(index), node, execution));
                yield new Result.Done<>(executed(execution, 0));
            }
            case NONE -> new Result.Done<>(executed(execution, 1));
            case BATCH, PACKED, EACH -> {
                int copies = delivery == CommandPath.Delivery.BATCH
                        ? targets.copiesOfBatch(
                                targets.partitionOf(commands.get(index).key()))
                        : 0;
                if (copies > 0) {
                    yield new Result.Done<>(executed(execution, copies));
                }
                spreading++;
                effects.add(new CommandEffect.Spread(index, node, execution));
                yield UNCONFIRMED;
            }
        };
    }

    private static Executed executed(Execution execution, int copies) {
        return new Executed(execution.reply(), execution.effect(), copies, execution.delta());
    }

    /** Fails the next command, and all that may have run with it. A write that may have run gets an unknown outcome. */
    private void fail(Failure failure, int applied) {
        int open = Math.max(applied, Math.max(sent, route.doubtful()));
        for (int left = Math.max(1, open); left > 0; left--) {
            int index = results.size();
            results.add(
                    open > 0 && commands.get(index).writes()
                            ? unknown(index, trouble)
                            : new Result.NotApplied<>(failure));
        }
        route.ran(open);
        hasFailed = true;
    }

    private Result<Executed> unknown(int index, String why) {
        return new Result.Unknown<>(new Failure(
                Failure.Reason.LEVEL_LOST,
                subjectOf(commands.get(index)) + " has an unknown outcome (" + why
                        + "). It may have been applied, or may still be."));
    }

    private Failure notDone() {
        return new Failure(Failure.Reason.REFUSED_BY_REPLICAS, subjectOfNext() + " was not done (" + trouble + ").");
    }

    private String subjectOfNext() {
        return subjectOf(commands.get(results.size()));
    }

    private List<CommandEffect> answerIfComplete(List<CommandEffect> effects) {
        if (beginsNoMore && spreading == 0 && !isAnswered) {
            isAnswered = true;
            effects.add(new CommandEffect.Answer(List.copyOf(results)));
        }
        return effects;
    }
}
