package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The data path when both ends are up. */
@Tag("integration")
class ExchangeTest {
    private static final Refusal STALE = new Refusal(Refusal.Reason.STALE_PLACEMENT, 9, "the layout is at 9");
    private final InProcess both = InProcess.connected();

    @AfterEach
    void close() {
        both.close();
    }

    @Test
    void readsAppliesAndTheirAnswersArriveAsTheyWereSent() {
        Seeds.run(100, random -> {
            Requests.Apply sent = Messages.apply(random);
            Requests.Apply apply =
                    new Requests.Apply(sent.placement(), sent.delta(), sent.requestId(), both.in(SECOND));
            var applied = both.remote.call(apply);
            var inStorage = both.storage.applies.remove();
            assertThat(inStorage.request()).isEqualTo(apply);
            inStorage.answer().complete(Outcome.done(new Confirmation(7, 3)));
            assertThat(applied).isCompletedWithValue(Outcome.done(new Confirmation(7, 3)));
            var read = both.remote.call(new Requests.Read(7, sent.delta().key(), both.in(SECOND)));
            Row row = Samples.row(random);
            both.storage.reads.remove().answer().complete(Outcome.done(row));
            assertThat(read).isCompletedWithValue(Outcome.done(row));
        });
    }

    @Test
    void answersOutOfOrderReachTheirCalls() {
        List<CompletionStage<Outcome<Confirmation>>> answers = new ArrayList<>();
        for (int call = 1; call <= 100; call++) {
            answers.add(both.apply(call));
        }
        List<ScriptedStorage.Waiting<Requests.Apply, Confirmation>> waiting = new ArrayList<>(both.storage.applies);
        Collections.reverse(waiting);
        for (var call : waiting) {
            call.answer()
                    .complete(Outcome.done(new Confirmation(
                            call.request().delta().events().getFirst().counter(), 0)));
        }
        for (int call = 1; call <= 100; call++) {
            assertThat(answers.get(call - 1)).isCompletedWithValue(Outcome.done(new Confirmation(call, 0)));
        }
    }

    @Test
    void aMutationIsFirstAssignedAndThenDurable() {
        Heard heard = both.mutate("3 apples");
        var mutation = both.storage.mutations.remove();
        StampedWrite assignment = new StampedWrite(Messages.put(5, "3 apples"), 2, false);
        mutation.listener().assigned(assignment);
        assertThat(heard.events()).containsExactly(assignment);
        mutation.listener().ended(Outcome.done(new Confirmation(7, 3)));
        assertThat(heard.events()).containsExactly(assignment, Outcome.done(new Confirmation(7, 3)));
    }

    @Test
    void aDeletionIsAssignedWithoutALeaf() {
        Heard heard = new Heard();
        both.remote.mutate(
                new Requests.Mutate(7, Messages.KEY, Optional.empty(), Optional.empty(), "r1", both.in(SECOND)), heard);
        var mutation = both.storage.mutations.remove();
        assertThat(mutation.request().payload()).isEmpty();
        var deletion = MultiValueRegister.replaceCovered(
                Messages.KEY, new Dot(Messages.ACTOR, 5), HybridTime.ofMillis(1), null, VersionVector.NONE);
        mutation.listener().assigned(new StampedWrite(deletion, 1, false));
        assertThat(heard.events()).containsExactly(new StampedWrite(deletion, 1, false));
    }

    @Test
    void refusalsArriveWithReasonPlacementAndDetail() {
        var read = both.read();
        both.storage.reads.remove().answer().complete(Outcome.refused(STALE));
        assertThat(read).isCompletedWithValue(Outcome.refused(STALE));
        var apply = both.apply(1);
        both.storage.applies.remove().answer().complete(Outcome.refused(STALE));
        assertThat(apply).isCompletedWithValue(Outcome.refused(STALE));
        Heard heard = both.mutate("v");
        both.storage.mutations.remove().listener().ended(Outcome.refused(STALE));
        assertThat(heard.events()).containsExactly(Outcome.refused(STALE));
    }

    @Test
    void whatTheStorageDoesNotKnowTheCallerDoesNotKnowEither() {
        Heard heard = both.mutate("v");
        var mutation = both.storage.mutations.remove();
        mutation.listener().assigned(new StampedWrite(Messages.put(5, "v"), 0, false));
        mutation.listener().ended(Outcome.unknown("the disk failed"));
        assertThat(heard.events().getLast()).isEqualTo(Outcome.unknown("the disk failed"));
        var apply = both.apply(1);
        both.storage.applies.remove().answer().completeExceptionally(new IllegalStateException("a bug"));
        assertThat(outcomeOf(apply)).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void theTimeLeftTravelsAndNotTheDeadline() {
        long now = both.time.monotonicNanos();
        both.remote.call(Messages.read(now + 1_234_567));
        assertThat(both.storage.reads.remove().request().deadlineNanos()).isEqualTo(now + 1_234_000);
    }

    @Test
    void aCallWhoseTimeIsOverIsRefusedWithoutBeingSent() {
        var read = both.remote.call(Messages.read(both.time.monotonicNanos()));
        assertThat(reasonOf(read)).isEqualTo(Refusal.Reason.EXPIRED);
        assertThat(both.storage.reads).isEmpty();
    }

    @Test
    void aCallThatIsNotAnsweredInTimeIsUnknownAndItsLateAnswerIsDropped() {
        var slow = both.read();
        var patient = both.remote.call(Messages.read(both.in(10 * SECOND)));
        both.time.runFor(SECOND);
        assertThat(slow).isNotDone();
        both.time.runFor(SECOND / 5);
        assertThat(outcomeOf(slow)).isInstanceOf(Outcome.Unknown.class);
        assertThat(patient).isNotDone();
        both.storage.reads.remove().answer().complete(Outcome.done(Row.EMPTY));
        assertThat(outcomeOf(slow)).isInstanceOf(Outcome.Unknown.class);
        assertThat(both.remote.isReachable()).isTrue();
        both.storage.reads.remove().answer().complete(Outcome.done(Row.EMPTY));
        assertThat(patient).isCompletedWithValue(Outcome.done(Row.EMPTY));
    }

    @Test
    void aMutationThatIsAssignedAndNotDurableInTimeEndsUnknownOnce() {
        Heard heard = both.mutate("v");
        var mutation = both.storage.mutations.remove();
        StampedWrite assignment = new StampedWrite(Messages.put(5, "v"), 0, false);
        mutation.listener().assigned(assignment);
        both.time.runFor(2 * SECOND);
        mutation.listener().ended(Outcome.done(new Confirmation(7, 3)));
        assertThat(heard.events()).hasSize(2).startsWith(assignment);
        assertThat(heard.events().getLast()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aRequestIdThatStandsForAnotherValueIsRefusedSoThatNoDotLabelsTwoValues() {
        Heard heard = both.mutate("new value");
        var mutation = both.storage.mutations.remove();
        mutation.listener().assigned(new StampedWrite(Messages.put(5, "old value"), 0, true));
        mutation.listener().ended(Outcome.done(new Confirmation(7, 3)));
        assertThat(heard.events()).singleElement().isInstanceOf(Outcome.Refused.class);
        Heard again = both.mutate("old value");
        var retry = both.storage.mutations.remove();
        retry.listener().assigned(new StampedWrite(Messages.put(5, "old value"), 0, true));
        retry.listener().ended(Outcome.done(new Confirmation(7, 3)));
        assertThat(again.events())
                .containsExactly(
                        new StampedWrite(Messages.put(5, "old value"), 0, true), Outcome.done(new Confirmation(7, 3)));
    }

    @Test
    void aListenerThatThrowsHarmsNoOtherCall() {
        MutationListener broken = new MutationListener() {
            @Override
            public void assigned(StampedWrite assignment) {
                throw new IllegalStateException("a bug in assigned");
            }

            @Override
            public void ended(Outcome<Confirmation> outcome) {
                throw new IllegalStateException("a bug in ended");
            }
        };
        both.remote.mutate(Messages.mutate("v", "r1", both.in(SECOND)), broken);
        var read = both.read();
        var mutation = both.storage.mutations.remove();
        mutation.listener().assigned(new StampedWrite(Messages.put(5, "v"), 0, false));
        mutation.listener().ended(Outcome.done(new Confirmation(7, 3)));
        both.storage.reads.remove().answer().complete(Outcome.done(Row.EMPTY));
        assertThat(read).isCompletedWithValue(Outcome.done(Row.EMPTY));
    }

    @Test
    void aValueOfNoBytesIsNotADeletion() {
        both.remote.mutate(Messages.mutate("", "r1", both.in(SECOND)), new Heard());
        assertThat(both.storage.mutations.remove().request().payload()).contains(Bytes.EMPTY);
    }

    static <T> Outcome<T> outcomeOf(CompletionStage<Outcome<T>> call) {
        assertThat(call).isDone();
        return call.toCompletableFuture().join();
    }

    static <T> Refusal.Reason reasonOf(CompletionStage<Outcome<T>> call) {
        return outcomeOf(call) instanceof Outcome.Refused<T>(Refusal refusal)
                ? refusal.reason()
                : fail("not refused: " + outcomeOf(call));
    }
}
