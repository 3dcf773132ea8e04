package io.dotkv.redis.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.storage.api.Execution;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Effects are compared as lines, which name the verbs and keys of their commands. */
class ProgramRunTest {

    private static final Reply LATCHED = Reply.of(7_000);
    private static final Reply.Failed LOST = Reply.Failed.unknown("lost");

    private ProgramRun run = runOf(true, false);
    private ProgramEffect.@Nullable Send sent;
    private ProgramEffect.@Nullable Maintain maintained;
    private long nowNanos;

    /** A user who may write all keys but one. */
    private static final class Facts implements RunFacts {
        @Override
        public boolean areAtHome(List<Command> commands) {
            return true;
        }

        @Override
        public boolean mayWrite(Key key) {
            return !key.equals(Key.of("foreign"));
        }

        @Override
        public boolean mayPlanRemoval(Key key) {
            return mayWrite(key);
        }

        @Override
        public boolean hasOldLayout() {
            return false;
        }

        @Override
        public long wallMillis() {
            return 9_000;
        }

        @Override
        public Announcement.Change changeOf(Command command, Executed executed, @Nullable String origin) {
            KeyEvent event = new KeyEvent(EventClass.GENERIC, shown(List.of(command)));
            return new Announcement.Change(0, command.key(), command.wakesWaiters(), List.of(event));
        }

        @Override
        public long nextRandom() {
            return 4;
        }
    }

    @Test
    void aScriptStagesItsWritesAndCommitsThemOnceBeforeAnybodyHearsOfThem() {
        assertThat(begin("a", "b")).containsExactly("send ACQUIRE a, ACQUIRE b");
        assertThat(read(LATCHED)).containsExactly("send ACQUIRE b");
        assertThat(read(LATCHED)).containsExactly("answer");
        assertThat(call("incr a")).containsExactly("stage incr a at 7000");
        assertThat(changed(Reply.of(1))).containsExactly("answer 1");
        assertThat(run.holdBack(new Announcement.Message(() -> CompletableFuture.completedFuture(null)), 1))
                .isTrue();
        assertThat(call("incr b")).containsExactly("stage incr b at 7000");
        assertThat(changed(Reply.of(2))).containsExactly("answer 2");

        assertThat(finish(Reply.OK)).containsExactly("commit incr a, incr b");
        assertThat(committed()).containsExactly("announce incr a, message, incr b with 2 copies");
        assertThat(lines(run.announced(nowNanos))).containsExactly("release RELEASE b, RELEASE a", "answer");
        assertThat(run.alarmNanos()).isEqualTo(ProgramRun.NEVER);
    }

    @Test
    void manyGroupsAreLatchedInSeveralCalls() {
        begin(IntStream.range(1_000, 1_257).mapToObj(Integer::toString).toArray(String[]::new));
        List<Executed> held = Collections.nCopies(256, new Executed(LATCHED, Executed.Effect.NONE, 0));

        assertThat(Objects.requireNonNull(sent).requests()).hasSameSizeAs(held);
        assertThat(lines(run.executed(held, nowNanos))).containsExactly("send ACQUIRE 1256");
    }

    @Test
    void aTransactionPostponesNoRemoval() {
        run = runOf(false, false);
        latch("a");

        assertThat(call("lpop a")).containsExactly("stage lpop a at 7000");
        changed(Reply.of(1));
        assertThat(finish(Reply.OK)).containsExactly("commit lpop a");
    }

    @Test
    void aRemovalIsStagedWhenTheChangesOfOtherKeysAreDurable() {
        popAndPush();

        assertThat(finish(Reply.OK)).containsExactly("commit rpush b");
        assertThat(committed()).containsExactly("stage .remove a at 7000");
        assertThat(changed(Reply.of(1))).containsExactly("commit .remove a");
        assertThat(committed()).containsExactly("announce lpop a, rpush b with 2 copies");
    }

    @Test
    void aCommandThatMustSeeARemovalFollowsIt() {
        latch("a");
        call("lpop a");
        read(planOfOneElement());

        assertThat(call("llen a")).containsExactly("stage llen a at 7000");
        assertThat(read(Reply.of(5))).containsExactly("answer 4");
        assertThat(call("lindex a 0")).containsExactly("stage .remove a at 7000");
        assertThat(changed(Reply.of(1))).containsExactly("stage lindex a at 7000");
    }

    @Test
    void aRemovalThatIsTooLargeForAPlanRunsAtOnce() {
        latch("a");

        assertThat(call("ltrim a 1 0")).containsExactly("stage .plan a at 7000");
        assertThat(read(Reply.NIL)).containsExactly("stage ltrim a at 7000");
    }

    @Test
    void aScriptThatAFaultEndsCommitsNothingEvenIfItCatchesTheError() {
        popAndPush();
        call("incr b");
        read(LOST);

        assertThat(finish(Reply.OK)).containsExactly("release RELEASE b, RELEASE a", "fail TRYAGAIN");
    }

    @Test
    void aRemovalThatMissesItsElementFailsTheScript() {
        popAndPush();
        finish(Reply.OK);
        committed();

        assertThat(read(Reply.of(0))).containsExactly("release RELEASE b, RELEASE a", "fail UNKNOWN");
    }

    @Test
    void aFailedCommitFailsAllLaterSteps() {
        latch("a");
        call("incr a");
        changed(Reply.of(1));

        assertThat(lines(run.start(new ProgramStep.Barrier(), nowNanos))).containsExactly("commit incr a");
        assertThat(lines(run.failed(LOST))).containsExactly("fail UNKNOWN");
        assertThat(call("get a")).containsExactly("fail UNKNOWN");
        assertThat(finish(Reply.OK)).containsExactly("release RELEASE a", "fail UNKNOWN");
    }

    @Test
    void aReleaseWaitsForTheRenewalThatIsUnderWay() {
        latch("a");

        assertThat(pass(480)).isEmpty();
        assertThat(pass(20)).containsExactly("maintain RENEW a");
        assertThat(finish(Reply.OK)).containsExactly("answer");
        assertThat(lines(run.maintained(List.of(Reply.OK), nowNanos))).containsExactly("release RELEASE a");
        assertThat(run.alarmNanos()).isEqualTo(ProgramRun.NEVER);
    }

    @Test
    void aScriptGivesWayInADeadlockBeforeItsFirstCommit() {
        latch("a");
        call("incr a");
        changed(Reply.of(1));
        call("get b");

        assertThat(pass(40)).containsExactly("maintain RENEW a, RENEW b");
        assertThat(ownNoteReturns()).containsExactly("release RELEASE b, RELEASE a");
        assertThat(read(LATCHED)).containsExactly("fail TRYAGAIN");
        assertThat(run.hasGivenWay()).isTrue();
        assertThat(run.keys()).containsExactly(Key.of("b"));
    }

    @Test
    void aProgramThatGivesWayWhileItAcquiresSendsNothingUntilItsCallHasEnded() {
        begin("a", "b");
        assertThat(pass(420)).containsExactly("maintain RENEW a, RENEW b");
        assertThat(ownNoteReturns()).containsExactly("release RELEASE b, RELEASE a");

        assertThat(run.hasReleased()).isTrue();
        assertThat(pass(1_000)).isEmpty();
        assertThat(read(LATCHED)).containsExactly("fail TRYAGAIN");
        assertThat(finish(LOST)).containsExactly("release RELEASE b, RELEASE a", "fail TRYAGAIN");
    }

    @Test
    void aDeadlockAfterACommitEndsTheScript() {
        latch("a");
        call("incr a");
        changed(Reply.of(1));
        var _ = run.start(new ProgramStep.Barrier(), nowNanos);
        committed();
        call("get b");
        pass(40);

        assertThat(ownNoteReturns()).containsExactly("entangled", "release RELEASE b, RELEASE a");
        assertThat(read(Reply.NIL)).containsExactly("fail UNKNOWN");
        assertThat(run.hasGivenWay()).isFalse();
        assertThat(finish(LOST)).containsExactly("announce incr a with 2 copies");
        assertThat(lines(run.announced(nowNanos))).endsWith("fail UNKNOWN");
    }

    @Test
    void theProbeOfAWaitThatHasEndedEndsNothing() {
        latch("a");
        call("get b");
        pass(40);
        read(Reply.NIL);
        call("get c");

        assertThat(ownNoteReturns()).isEmpty();
    }

    @Test
    void aScriptWaitsOneSecondForItsTurnAndGivesALateTurnBack() {
        run = runOf(true, true);
        begin();

        assertThat(call("get a")).containsExactly("take turn");
        assertThat(pass(999)).isEmpty();
        assertThat(pass(1)).containsExactly("stage get a at 9000", "maintain RENEW a");
        var _ = run.maintained(List.of(Reply.OK), nowNanos);
        read(Reply.NIL);
        assertThat(finish(Reply.OK)).containsExactly("release RELEASE a", "answer");
        assertThat(lines(run.commonLatchAcquired(nowNanos))).containsExactly("release RELEASE COMMON a");
    }

    @Test
    void aUserWhoMayNotWriteTakesNoTurnAndLosesItsKeysAfterTwoSeconds() {
        run = runOf(true, true);

        assertThat(begin("foreign")).containsExactly("send ACQUIRE foreign");
        read(LATCHED);
        assertThat(pass(2_000)).containsExactly("maintain RENEW foreign");
        assertThat(lines(run.maintained(List.of(Reply.OK), nowNanos))).containsExactly("release RELEASE foreign");
        assertThat(call("get foreign")).containsExactly("fail ERR");
    }

    @Test
    void aProgramEndsWhenItsKeysExceedTheirMemory() {
        run = new ProgramRun(new RunTerms(false, true, false, false, 0, 200), new Facts());
        latch("a");
        for (String key : List.of("b", "c", "b")) {
            assertThat(call("get " + key)).singleElement().asString().startsWith("stage get " + key);
            read(Reply.NIL);
        }

        assertThat(call("get d")).containsExactly("fail ERR");
    }

    private static ProgramRun runOf(boolean isScript, boolean takesCommonLatch) {
        return new ProgramRun(new RunTerms(false, isScript, takesCommonLatch, false, 0, 1 << 20), new Facts());
    }

    private void popAndPush() {
        latch("a", "b");
        call("lpop a");
        read(planOfOneElement());
        call("rpush b job");
        changed(Reply.of(1));
    }

    private static Reply planOfOneElement() {
        return Reply.array(List.of(Reply.of(1), Reply.of(false), Reply.of(false), Reply.text("name")));
    }

    private List<String> begin(String... keys) {
        TreeMap<Bytes, Bytes> groups = new TreeMap<>();
        Stream.of(keys).map(Bytes::utf8).forEach(key -> groups.put(key, key));
        return lines(run.start(new ProgramStep.Begin(groups), nowNanos));
    }

    private void latch(String... keys) {
        begin(keys);
        Stream.of(keys).forEach(_ -> read(LATCHED));
    }

    private List<String> call(String line) {
        List<String> words = List.of(line.split(" ", -1));
        Command command = new Command(
                Verbs.named(words.getFirst()),
                Key.of(words.get(1)),
                words.stream().skip(2).map(Bytes::utf8).toList());
        return lines(run.start(new ProgramStep.Run(List.of(command), null), nowNanos));
    }

    private List<String> finish(Reply reply) {
        return lines(run.start(new ProgramStep.Finish(reply), nowNanos));
    }

    /** The first command that was sent has changed nothing. */
    private List<String> read(Reply reply) {
        return lines(run.executed(List.of(new Executed(reply, Executed.Effect.NONE, 0)), nowNanos));
    }

    private List<String> changed(Reply reply) {
        StagedWrites staged = Objects.requireNonNull(sent).staged();
        if (staged != null) {
            staged.add(new StagedWrites.Write(
                    (Command) sent.requests().getFirst(), new NodeId("n1"), Execution.unchanged(reply)));
        }
        return lines(
                run.executed(List.of(new Executed(reply, Executed.Effect.CHANGED, staged == null ? 3 : 0)), nowNanos));
    }

    private List<String> committed() {
        return lines(run.committed(2, nowNanos));
    }

    private List<String> ownNoteReturns() {
        Bytes note = Objects.requireNonNull(maintained).requests().getFirst().note();
        return lines(run.maintained(List.of(Reply.of(note)), nowNanos));
    }

    private List<String> pass(long millis) {
        long untilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        List<String> all = new ArrayList<>();
        while (run.alarmNanos() <= untilNanos) {
            nowNanos = run.alarmNanos();
            all.addAll(lines(run.rang(nowNanos)));
        }
        nowNanos = untilNanos;
        return all;
    }

    private List<String> lines(List<ProgramEffect> effects) {
        return effects.stream().map(this::lineOf).toList();
    }

    private String lineOf(ProgramEffect effect) {
        return switch (effect) {
            case ProgramEffect.Send send -> {
                sent = send;
                yield (send.staged() == null ? "send " : "stage ")
                        + shown(send.requests())
                        + (send.instantMillis() == 0 ? "" : " at " + send.instantMillis());
            }
            case ProgramEffect.Commit commit ->
                "commit "
                        + shown(commit.staged().all().stream()
                                .map(StagedWrites.Write::command)
                                .toList());
            case ProgramEffect.Spill spill -> "spill " + spill.staged().size();
            case ProgramEffect.Announce(List<Announcement> all, int copies) ->
                all.stream()
                        .map(each -> each instanceof Announcement.Change change
                                ? change.events().getFirst().name()
                                : "message")
                        .collect(Collectors.joining(", ", "announce ", " with " + copies + " copies"));
            case ProgramEffect.AcquireCommonLatch _ -> "take turn";
            case ProgramEffect.Maintain maintain -> {
                maintained = maintain;
                yield "maintain " + shown(maintain.requests());
            }
            case ProgramEffect.Release(var requests) -> "release " + shown(requests);
            case ProgramEffect.RisksDeadlock _ -> "entangled";
            case ProgramEffect.Answer(List<Executed> results) ->
                !results.isEmpty() && results.getFirst().reply() instanceof Reply.Int(long value)
                        ? "answer " + value
                        : "answer";
            case ProgramEffect.Fail(Reply.Failed(String error, var _)) ->
                "fail " + error.substring(0, error.indexOf(' '));
        };
    }

    private static String shown(List<? extends KeyRequest> requests) {
        return requests.stream()
                .map(each -> nameOf(each) + " " + new String(each.key().bytes().array(), StandardCharsets.UTF_8))
                .collect(Collectors.joining(", "));
    }

    private static String nameOf(KeyRequest request) {
        if (request instanceof LatchRequest latch) {
            return latch.action() + (latch.target() == LatchRequest.Target.KEY ? "" : " " + latch.target());
        }
        return ((Command) request).verb().name();
    }
}
