package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.ExchangeTest.outcomeOf;
import static io.dotkv.storage.grpc.ExchangeTest.reasonOf;
import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The data path when the stream breaks, at each stage of a call, and how it comes back. */
@Tag("integration")
class ExchangeBreaksTest {
    private final InProcess both = InProcess.connected();

    @AfterEach
    void close() {
        both.close();
    }

    @Test
    void withoutAServerCallsAreRefusedAtOnce() {
        try (InProcess both = new InProcess(ExchangeSettings.defaults(), Runnable::run)) {
            both.time.runFor(5 * SECOND);
            assertThat(both.remote.isReachable()).isFalse();
            assertThat(reasonOf(both.read())).isEqualTo(Refusal.Reason.UNREACHABLE);
            Heard heard = both.mutate("v");
            assertThat(heard.events()).singleElement().isInstanceOf(Outcome.Refused.class);
        }
    }

    @Test
    void aCallThatWasGivenToTheStreamIsUnknownWhenTheStreamBreaks() {
        var read = both.read();
        var apply = both.apply(1);
        Heard heard = both.mutate("v");
        both.killServer();
        assertThat(outcomeOf(read)).isInstanceOf(Outcome.Unknown.class);
        assertThat(outcomeOf(apply)).isInstanceOf(Outcome.Unknown.class);
        assertThat(heard.events()).singleElement().isInstanceOf(Outcome.Unknown.class);
        assertThat(both.remote.isReachable()).isFalse();
    }

    @Test
    void theFormatOfAPeerEndsWithItsStream() {
        assertThat(both.remote.format()).isEqualTo(Feature.CURRENT_FORMAT);
        both.killServer();
        assertThat(both.remote.format()).isEqualTo(Feature.UNKNOWN_FORMAT);
    }

    @Test
    void aCallThatWaitedToBeSentIsRefusedWhenTheStreamBreaks() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        boolean[] hold = {false};
        try (InProcess both = InProcess.connected(ExchangeSettings.defaults(), task -> {
            if (hold[0]) {
                tasks.add(task);
            } else {
                task.run();
            }
        })) {
            hold[0] = true;
            var apply = both.apply(1);
            both.killServer();
            assertThat(reasonOf(apply)).isEqualTo(Refusal.Reason.UNREACHABLE);
            tasks.forEach(Runnable::run);
            assertThat(both.storage.applies).isEmpty();
        }
    }

    @Test
    void aMutationThatWasAssignedEndsUnknownWhenTheStreamBreaks() {
        Heard heard = both.mutate("v");
        StampedWrite assignment = new StampedWrite(Messages.put(5, "v"), 0, false);
        var mutation = both.storage.mutations.remove();
        mutation.listener().assigned(assignment);
        both.killServer();
        mutation.listener().ended(Outcome.done(new Confirmation(7, 3)));
        assertThat(heard.events()).hasSize(2).startsWith(assignment);
        assertThat(heard.events().getLast()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void closingEndsWhatWaitsAndRefusesWhatComesLater() {
        var apply = both.apply(1);
        both.remote.close();
        assertThat(outcomeOf(apply)).isInstanceOf(Outcome.Unknown.class);
        both.time.runFor(5 * SECOND);
        assertThat(both.remote.isReachable()).isFalse();
        assertThat(reasonOf(both.apply(1))).isEqualTo(Refusal.Reason.UNREACHABLE);
    }

    @Test
    void aServerThatIsBackIsNoticedWithinTwoSecondsHoweverLongItWasAway() {
        for (long awaySeconds : new long[] {0, 1, 60, 600}) {
            both.killServer();
            both.time.runFor(awaySeconds * SECOND);
            assertThat(both.remote.isReachable()).isFalse();
            both.startServer();
            assertThat(both.time.runUntil(both.remote::isReachable, 2 * SECOND)).isTrue();
            assertWorks(both);
        }
    }

    @Test
    void aServerThatComesUpLaterIsFound() {
        try (InProcess both = new InProcess(ExchangeSettings.defaults(), Runnable::run)) {
            both.time.runFor(10 * SECOND);
            both.startServer();
            assertThat(both.time.runUntil(both.remote::isReachable, 2 * SECOND)).isTrue();
            assertWorks(both);
        }
    }

    @Test
    void answersOfTheStreamBeforeDoNotReachCallsOfTheNext() {
        both.read();
        var old = both.storage.reads.remove();
        both.killServer();
        both.startServer();
        both.time.runUntil(both.remote::isReachable, 2 * SECOND);
        var read = both.read();
        old.answer().complete(Outcome.done(Row.EMPTY));
        assertThat(read).isNotDone();
    }

    @Test
    void theStreamOutlivesTheCallInWhoseContextItWasOpened() {
        try (Context.CancellableContext handler = Context.current().withCancellation()) {
            InProcess[] both = new InProcess[1];
            handler.run(() -> both[0] = InProcess.connected());
            try (InProcess connected = both[0]) {
                handler.cancel(null);
                assertThat(connected.remote.isReachable()).isTrue();
                assertWorks(connected);
            }
        }
    }

    private static void assertWorks(InProcess both) {
        both.storage.reads.clear();
        CompletionStage<Outcome<Row>> read = both.read();
        both.storage.reads.remove().answer().complete(Outcome.done(Row.EMPTY));
        assertThat(read).isCompletedWithValue(Outcome.done(Row.EMPTY));
    }
}
