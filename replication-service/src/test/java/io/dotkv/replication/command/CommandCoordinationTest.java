package io.dotkv.replication.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.LatchRequest.Action;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.VersionVector;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.command.CommandEffect.Answer;
import io.dotkv.replication.command.CommandEffect.CatchUp;
import io.dotkv.replication.command.CommandEffect.Execute;
import io.dotkv.replication.command.CommandEffect.Pause;
import io.dotkv.replication.command.CommandEffect.Spread;
import io.dotkv.replication.coordinate.EarlierAttempt;
import io.dotkv.replication.coordinate.EarlierAttempt.NotFound;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests.Execute.Durability;
import io.dotkv.storage.api.Requests.Execute.Mode;
import io.dotkv.storage.api.Requests.Execute.Option;
import io.dotkv.storage.api.Requests.Execute.Retries;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The first letter of a key names its preferred replica. */
class CommandCoordinationTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final CommandId ID = new CommandId(1, 0);
    private static final long DEADLINE = TimeUnit.SECONDS.toNanos(5);
    private static final Execution READ = Execution.unchanged(Reply.NIL);
    private static final Execution CHANGE = Execution.staged(
            Reply.OK,
            Executed.Effect.CHANGED,
            MultiValueRegister.replaceCovered(
                    Key.of("a"),
                    new Dot(new Actor(1, 1), 1),
                    HybridTime.ofMillis(1),
                    Bytes.utf8("v"),
                    VersionVector.NONE),
            "id");
    private static final Outcome<List<Execution>> LOST = Outcome.unknown("the connection broke");

    private final Set<NodeId> down = new HashSet<>();
    private final Set<NodeId> lagging = new HashSet<>();
    private final Set<NodeId> nameless = new HashSet<>();
    private @Nullable NodeId home;

    private final CommandTargets targets = new CommandTargets() {
        @Override
        public boolean hasEpochs(PartitionId partition) {
            return home != null;
        }

        @Override
        public @Nullable NodeId homeOf(PartitionId partition) {
            return home;
        }

        @Override
        public HomeEpoch epochOf(PartitionId partition) {
            return HomeEpoch.NONE.next(1);
        }

        @Override
        public boolean takesPrograms(NodeId node) {
            return true;
        }

        @Override
        public boolean packsChanges() {
            return false;
        }

        @Override
        public PartitionId partitionOf(Key key) {
            return new PartitionId(key.bytes().array()[0] - 'a');
        }

        @Override
        public @Nullable NodeId preferred(PartitionId partition, Predicate<NodeId> test) {
            return Stream.of(A, B, C, A, B)
                    .skip(partition.number())
                    .filter(node -> !down.contains(node))
                    .filter(test)
                    .findFirst()
                    .orElse(null);
        }

        @Override
        public @Nullable Failure tooFew(PartitionId partition, KeyRequest command) {
            return down.size() < 2 ? null : new Failure(Failure.Reason.TOO_FEW_REPLICAS, "too few");
        }

        @Override
        public boolean mayLag(PartitionId partition, NodeId node) {
            return lagging.contains(node);
        }

        @Override
        public boolean awaitsReplicas() {
            return true;
        }

        @Override
        public boolean isOwn(NodeId node) {
            return nameless.contains(node);
        }

        @Override
        public boolean isLocal() {
            return false;
        }

        @Override
        public boolean runsWithoutWriteIds(NodeId node) {
            return nameless.contains(node);
        }

        @Override
        public boolean isSingleNode() {
            return false;
        }
    };

    @Test
    void neighboursWithOneReplicaShareACallAndTheNextDoesNotWaitForTheirDeltas() {
        CommandCoordination run = of(1, null, "incr a1", "get a2", "get b1");
        Spread spread = new Spread(0, A, CHANGE);

        assertThat(run.proceed(targets, 0)).containsExactly(call(A, 0, 2));
        assertThat(run.executed(call(A, 0, 2), done(CHANGE, READ), 0)).containsExactly(spread, call(B, 2, 1));
        assertThat(run.executed(call(B, 2, 1), done(READ), 0)).isEmpty();
        assertThat(endings(run.spread(spread, new Result.Done<>(2)))).isEqualTo("Done Done Done");
    }

    @Test
    void anIncrementWithoutAnAnswerIsRetriedAtTheNextReplicaAfterAQuorumWasAsked() {
        CommandCoordination run = lostAtA("incr a");

        assertThat(run.proceed(targets, 0)).containsExactly(new CatchUp(B, Key.of("a"), ID.toString()));
        assertThat(run.caughtUp(B, NotFound.BY_QUORUM))
                .containsExactly(new Execute(B, 0, 1, mode(Retries.THIS_ONE).with(Option.HAS_ASKED)));
    }

    @Test
    void aRetryThatNoQuorumHasAnsweredForRunsWithoutTheHigherRank() {
        CommandCoordination run = lostAtA("incr a");
        run.proceed(targets, 0);

        assertThat(run.caughtUp(B, NotFound.UNANSWERED)).containsExactly(new Execute(B, 0, 1, mode(Retries.THIS_ONE)));
    }

    @Test
    void aRetryGoesToTheReplicaThatHasAnEarlierAttempt() {
        CommandCoordination run = lostAtA("incr a");
        run.proceed(targets, 0);

        assertThat(run.caughtUp(B, new EarlierAttempt.At(C)))
                .containsExactly(new Execute(C, 0, 1, mode(Retries.THIS_ONE)));
    }

    @Test
    void anUnconfirmedReadRunsAgainAtOnceUnlessItsDeadlineIsNear() {
        CommandCoordination run = of(1, null, "get a");
        assertThat(run.proceed(targets, 0)).singleElement().isInstanceOf(Execute.class);

        assertThat(run.unconfirmed(List.of(READ), "the lease has ended", 0))
                .singleElement()
                .isInstanceOf(Execute.class);
        assertThat(run.unconfirmed(List.of(READ), "the lease has ended", DEADLINE - 1))
                .singleElement()
                .isInstanceOf(Pause.class);
    }

    @Test
    void aPopWithoutAnAnswerGoesToNoOtherReplicaAndEndsUnknown() {
        CommandCoordination run = lostAtA("lpop a");

        assertThat(run.proceed(targets, 0)).singleElement().isInstanceOf(Pause.class);
        assertThat(endings(run.expired())).isEqualTo("Unknown");
    }

    @Test
    void aWriteThatWasLostWithoutAnEpochJoinsNoBatch() {
        CommandCoordination run = lostAtA("incr a");
        home = B;

        assertThat(endings(run.proceed(targets, 0))).isEqualTo("Unknown");
    }

    @Test
    void aRetryOfAClientAsksAgainIfTheReplyOfItsEarlierAttemptIsLost() {
        home = A;
        List<Command> incr = List.of(Command.of(Verbs.named("incr"), Key.of("a")));
        RunCommands retry = new RunCommands(incr, Consistency.QUORUM, ID, 0, 0, null, true, true, DEADLINE, null, true);
        CommandCoordination run = new CommandCoordination(new CommandSequence(retry, 1), targets, 0);
        CatchUp search = new CatchUp(A, Key.of("a"), ID.toString());
        Execute repeat = new Execute(C, 0, 1, mode(Retries.THIS_ONE));

        assertThat(run.proceed(targets, 0)).containsExactly(search);
        assertThat(run.caughtUp(A, new EarlierAttempt.At(C))).containsExactly(repeat);
        assertThat(run.executed(repeat, LOST, 0)).singleElement().isInstanceOf(Pause.class);
        assertThat(run.proceed(targets, 0)).containsExactly(search);
    }

    @Test
    void aCommandWithoutANameIsNeverRetried() {
        nameless.add(A);
        CommandCoordination run = of(1, null, "incr a");
        Execute call = new Execute(A, 0, 1, mode(Retries.NONE));

        assertThat(run.proceed(targets, 0)).containsExactly(call);
        assertThat(endings(run.executed(call, LOST, 0))).isEqualTo("Unknown");
    }

    @Test
    void aProgramThatHasReleasedItsLatchesAcquiresNoFurtherOnes() {
        ProgramEpochs program = new ProgramEpochs();
        CommandCoordination run = onLatches(program, Action.ACQUIRE, "a", "b", "c");
        assertThat(run.proceed(targets, 0)).containsExactly(call(A, 0, 1));
        program.released();

        assertThat(endings(run.executed(call(A, 0, 1), done(READ), 0))).isEqualTo("Done NotApplied NotApplied");
        assertThat(onLatches(program, Action.RELEASE, "a").proceed(targets, 0)).containsExactly(call(A, 0, 1));
    }

    @Test
    void aWaitingProgramRenewsOnlyTheLatchesThatItHasAskedFor() {
        ProgramEpochs program = new ProgramEpochs();
        CommandCoordination run = onLatches(program, Action.ACQUIRE, "a", "b");
        run.proceed(targets, 0);

        assertThat(onLatches(program, Action.RENEW, "a").proceed(targets, 0)).containsExactly(call(A, 0, 1));
        assertThat(endings(onLatches(program, Action.RENEW, "b").proceed(targets, 0)))
                .isEqualTo("Done");
        assertThat(run.executed(call(A, 0, 1), done(READ), 0)).containsExactly(call(B, 1, 1));
        assertThat(onLatches(program, Action.RENEW, "b").proceed(targets, 0)).containsExactly(call(B, 0, 1));
    }

    private CommandCoordination onLatches(ProgramEpochs program, Action action, String... keys) {
        List<LatchRequest> latches = Stream.of(keys)
                .map(key -> new LatchRequest(action, LatchRequest.Target.KEY, Key.of(key), Bytes.EMPTY))
                .toList();
        RunCommands operation =
                new RunCommands(latches, Consistency.QUORUM, ID, 1, 0, null, false, false, DEADLINE, program, true);
        return new CommandCoordination(new CommandSequence(operation, keys.length), targets, 0);
    }

    private CommandCoordination lostAtA(String line) {
        CommandCoordination run = started(1, line);
        assertThat(run.executed(call(A, 0, 1), LOST, 0)).singleElement().isInstanceOf(Pause.class);
        down.add(A);
        return run;
    }

    @Test
    void aBusyReplicaIsWaitedForAndOneThatCannotServeIsPassedOver() {
        CommandCoordination run = started(1, "incr a");

        assertThat(run.executed(call(A, 0, 1), refused(Refusal.Reason.OVERLOADED), 0))
                .singleElement()
                .isInstanceOf(Pause.class);
        assertThat(run.proceed(targets, 0)).containsExactly(call(A, 0, 1));
        assertThat(run.executed(call(A, 0, 1), refused(Refusal.Reason.NOT_VOTING), 0))
                .containsExactly(call(B, 0, 1));
    }

    @Test
    void aReplicaThatMayLagGetsEachKeyFirst() {
        lagging.add(A);
        CommandCoordination run = of(1, null, "get a1", "get a2");

        assertThat(run.proceed(targets, 0)).containsExactly(new CatchUp(A, Key.of("a1"), ""));
        assertThat(run.caughtUp(A, NotFound.UNCHECKED)).containsExactly(call(A, 0, 1));
    }

    @Test
    void withoutEnoughReplicasACommandWaitsASecondAndIsNotApplied() {
        down.addAll(List.of(B, C));
        CommandCoordination run = of(1, null, "incr a", "incr a");

        assertThat(run.proceed(targets, 0)).singleElement().isInstanceOf(Pause.class);
        assertThat(endings(run.proceed(targets, HeldRequest.LONGEST_NANOS))).isEqualTo("NotApplied");
    }

    @Test
    void aChangeThatComesAfterTheDeadlineIsStillSentToTheOthers() {
        CommandCoordination run = started(1, "incr a", "get a", "incr b");
        Spread spread = new Spread(0, A, CHANGE);

        assertThat(endings(run.expired())).isEqualTo("Unknown NotApplied");
        assertThat(run.executed(call(A, 0, 2), done(CHANGE, READ), DEADLINE)).containsExactly(spread);
        assertThat(run.spread(spread, new Result.Done<>(2))).isEmpty();
    }

    @Test
    void aDeltaThatHasNotReachedItsLevelAtTheDeadlineIsUnknown() {
        CommandCoordination run = started(1, "incr a", "get a");
        run.executed(call(A, 0, 2), done(CHANGE, READ), 0);

        assertThat(endings(run.expired())).isEqualTo("Unknown Done");
    }

    @Test
    void onlyRequiredCommandsBeginAfterAFailure() {
        CommandCoordination run = started(2, "incr a", "get b", "get c");

        assertThat(run.executed(call(A, 0, 1), refused(Refusal.Reason.CHANGE_IMPOSSIBLE), 0))
                .containsExactly(call(B, 1, 1));
        assertThat(endings(run.executed(call(B, 1, 1), done(READ), 0))).isEqualTo("NotApplied Done");
    }

    @Test
    void aCommandThatIsTooLongEndsTheSequenceAndRequiredCommandsOnItsKeyArePostponed() {
        Execution tooLong = Execution.unchanged(Allowance.CHANGE_TOO_LARGE);
        CommandCoordination run = started(3, "ltrim a", "rpush a", "get b", "get c");

        assertThat(run.executed(call(A, 0, 2), done(tooLong), 0)).containsExactly(call(B, 2, 1));
        assertThat(((Answer) Iterables.getOnlyElement(run.executed(call(B, 2, 1), done(READ), 0))).results())
                .map(result -> result.orElseThrow().reply())
                .containsExactly(tooLong.reply(), Allowance.POSTPONED, Reply.NIL);
    }

    @Test
    void aStagedChangeIsAnsweredAtOnceAndSentNowhere() {
        StagedWrites staged = new StagedWrites(false);
        CommandCoordination run = of(1, staged, "incr a");
        run.proceed(targets, 0);

        assertThat(run.executed(call(A, 0, 1), done(CHANGE), 0))
                .containsExactly(new Answer(List.of(
                        new Result.Done<>(new Executed(Reply.OK, Executed.Effect.CHANGED, 0, CHANGE.delta())))));
        assertThat(staged.all()).isEqualTo(stagedAt(A).all());
    }

    @Test
    void aKeyIsNotCopiedToAReplicaAtWhichTheProgramHasWrittenIt() {
        lagging.add(A);
        CommandCoordination run = of(2, new StagedWrites(true), "incr a", "decr a");
        assertThat(run.proceed(targets, 0)).containsExactly(new CatchUp(A, Key.of("a"), ""));
        run.caughtUp(A, NotFound.UNCHECKED);

        assertThat(run.executed(call(A, 0, 1), done(CHANGE), 0)).singleElement().isInstanceOf(Execute.class);
    }

    @Test
    void aKeyIsNotCopiedToAReplicaAtWhichTheProgramMayHaveWrittenIt() {
        lagging.add(A);
        CommandCoordination run = of(1, new StagedWrites(true), "incr a");
        run.proceed(targets, 0);
        run.caughtUp(A, NotFound.UNCHECKED);
        run.executed(call(A, 0, 1), LOST, 0);

        assertThat(run.proceed(targets, 0)).singleElement().isInstanceOf(Execute.class);
    }

    @Test
    void aTransactionReadsAKeyOnlyWhereItHasWrittenIt() {
        assertThat(of(1, stagedAt(B), "get a").proceed(targets, 0))
                .containsExactly(new Execute(
                        B, 0, 1, new Mode(Retries.ANYWHERE, Durability.UNDOABLE).with(Option.MAY_LACK_EXPIRY)));
        down.add(B);
        assertThat(endings(of(1, stagedAt(B), "get a").proceed(targets, 0))).isEqualTo("NotApplied");
    }

    private static StagedWrites stagedAt(NodeId node) {
        StagedWrites staged = new StagedWrites(false);
        staged.add(new StagedWrites.Write(Command.of(Verbs.named("incr"), Key.of("a")), node, CHANGE));
        return staged;
    }

    @Test
    void aWriteWhoseReplyFindsNoRoomUntilItsDeadlineIsNotApplied() {
        CommandCoordination run = started(1, "lpop a");
        Refusal tooLarge = new Refusal(Refusal.Reason.OVERLOADED, 0, "", Refusal.Cause.REPLY_TOO_LARGE, 800_000);

        assertThat(run.executed(call(A, 0, 1), Outcome.refused(tooLarge), 0)).containsExactly(call(A, 0, 1));
        assertThat(run.wantedBytes()).isEqualTo(900_000);
        assertThat(run.lacksRoom(900_000)).containsExactly(new CommandEffect.AwaitRoom(900_000));
        assertThat(endings(run.expired())).isEqualTo("NotApplied");
    }

    private CommandCoordination started(int required, String... lines) {
        CommandCoordination run = of(required, null, lines);
        run.proceed(targets, 0);
        return run;
    }

    private CommandCoordination of(int required, @Nullable StagedWrites staged, String... lines) {
        return new CommandCoordination(new CommandSequence(operation(staged, lines), required), targets, 0);
    }

    static RunCommands operation(@Nullable StagedWrites staged, String... lines) {
        List<KeyRequest> commands = Stream.of(lines)
                .map(line -> line.split(" "))
                .<KeyRequest>map(words -> Command.of(Verbs.named(words[0]), Key.of(words[1])))
                .toList();
        return new RunCommands(commands, Consistency.QUORUM, ID, 0, 0, staged, false, DEADLINE);
    }

    private static Execute call(NodeId node, int from, int count) {
        return new Execute(node, from, count, mode(Retries.ANYWHERE));
    }

    private static Mode mode(Retries retries) {
        return new Mode(retries, Durability.AT_ONCE).with(Option.MAY_LACK_EXPIRY);
    }

    private static Outcome<List<Execution>> done(Execution... executions) {
        return Outcome.done(List.of(executions));
    }

    private static Outcome<List<Execution>> refused(Refusal.Reason reason) {
        return Outcome.refused(new Refusal(reason, 0, "the detail"));
    }

    private static String endings(List<CommandEffect> effects) {
        return ((Answer) Iterables.getOnlyElement(effects))
                .results().stream()
                        .map(result -> result.getClass().getSimpleName())
                        .collect(Collectors.joining(" "));
    }
}
