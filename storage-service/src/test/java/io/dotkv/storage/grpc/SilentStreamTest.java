package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.ExchangeTest.outcomeOf;
import static io.dotkv.storage.grpc.ExchangeTest.reasonOf;
import static io.dotkv.storage.grpc.InProcess.MILLI;
import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Row;
import io.dotkv.proto.storage.v1.Applied;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.grpc.exchange.ExchangeSession;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.dotkv.storage.grpc.exchange.PendingCall;
import io.dotkv.storage.grpc.exchange.SilenceDetector;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of the calls of a stream whose peer falls silent. */
@Tag("integration")
class SilentStreamTest {
    /** Greets, echoes probes unless it is silent, and keeps the calls of each stream for the test to answer. */
    private static final class Peer extends StorageServiceGrpc.StorageServiceImplBase {
        private final List<Stream> streams = new ArrayList<>();

        @Override
        public StreamObserver<ExchangeRequest> exchange(StreamObserver<ExchangeResponse> responses) {
            Stream stream = new Stream(responses);
            streams.add(stream);
            responses.onNext(Messages.GREETING);
            return stream;
        }
    }

    private static final class Stream implements StreamObserver<ExchangeRequest> {
        private final StreamObserver<ExchangeResponse> responses;
        private final List<Call> calls = new ArrayList<>();
        private boolean silent;

        private Stream(StreamObserver<ExchangeResponse> responses) {
            this.responses = responses;
        }

        @Override
        public void onNext(ExchangeRequest request) {
            calls.addAll(request.getCallsList());
            if (!silent && request.getProbe() != 0) {
                responses.onNext(ExchangeResponse.newBuilder()
                        .setEcho(request.getProbe())
                        .build());
            }
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {}

        private void durable(Call call) {
            responses.onNext(ExchangeResponse.newBuilder()
                    .addReplies(Reply.newBuilder()
                            .setId(call.getId())
                            .setDurable(Applied.newBuilder().setPlacement(7).setFence(3)))
                    .build());
        }

        /** Which deltas it was sent, in order. */
        private List<Long> counters() {
            return calls.stream()
                    .filter(Call::hasApply)
                    .map(call -> call.getApply().getDelta().getEvents(0).getCounter())
                    .toList();
        }
    }

    private static final class Silent implements ExchangeSession.Owner {
        @Override
        public void established(ExchangeSession session) {}

        @Override
        public void broken(ExchangeSession session, String why) {}
    }

    private final Peer peer = new Peer();
    private final InProcess both = InProcess.connectedTo(peer, ExchangeSettings.defaults());

    @AfterEach
    void close() {
        both.close();
    }

    private ExchangeSession session() {
        return session(ExchangeSettings.defaults());
    }

    private ExchangeSession session(ExchangeSettings settings) {
        ExchangeSession session = new ExchangeSession("peer", both.ports(), settings, new Silent());
        session.open(StorageServiceGrpc.newStub(both.channel));
        return session;
    }

    private CompletionStage<Outcome<Confirmation>> apply(ExchangeSession session, long counter) {
        Requests.Apply request = Messages.apply(counter, both.in(10 * SECOND));
        var call = PendingCall.apply(request);
        session.send(call, both.in(0));
        return call.answer();
    }

    @Test
    void callsMoveInTheirOrderAndTheirAnswersCountOnTheNewStream() {
        ExchangeSession old = session();
        ExchangeSession next = session();
        Stream second = peer.streams.get(2);
        List<CompletionStage<Outcome<Confirmation>>> answers = new ArrayList<>();
        for (long counter = 1; counter <= 5; counter++) {
            answers.add(apply(old, counter));
        }
        both.time.runFor(SECOND);
        old.moveTo(next, both.in(0));
        assertThat(second.counters()).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(second.calls)
                .as("the time that is left")
                .allSatisfy(call -> assertThat(call.getApply().getTimeoutMicros())
                        .isEqualTo(Duration.ofSeconds(9).toNanos() / 1000));

        old.abort("it is over");
        assertThat(answers).noneMatch(answer -> answer.toCompletableFuture().isDone());
        second.calls.forEach(second::durable);
        assertThat(answers)
                .allSatisfy(answer -> assertThat(outcomeOf(answer)).isEqualTo(Outcome.done(new Confirmation(7, 3))));
    }

    @Test
    void aPeerThatIsSlowOnEveryStreamIsHeardOnTheFirst() {
        Stream first = peer.streams.getFirst();
        both.time.runFor(SECOND / 2);
        CompletionStage<Outcome<Confirmation>> apply = both.remote.call(Messages.apply(1, both.in(10 * SECOND)));
        for (int streams = 1; streams < 4; streams++) {
            int before = streams;
            peer.streams.getLast().silent = true;
            assertThat(both.time.runUntil(() -> peer.streams.size() > before, 2 * SECOND))
                    .isTrue();
        }

        first.durable(first.calls.getFirst());

        assertThat(outcomeOf(apply)).isEqualTo(Outcome.done(new Confirmation(7, 3)));
    }

    @Test
    void anAnswerOnEitherStreamFreesTheOther() {
        ExchangeSession old = session();
        ExchangeSession next = session();
        var _ = apply(old, 1);
        var _ = apply(old, 2);
        old.moveTo(next, both.in(0));

        peer.streams.get(1).durable(peer.streams.get(1).calls.getFirst());
        peer.streams.get(2).durable(peer.streams.get(2).calls.getLast());

        assertThat(List.of(old, next)).allSatisfy(session -> {
            session.sweep(both.in(0), 0);
            assertThat(session.isWaiting()).isFalse();
        });
    }

    @Test
    void whatWasAnsweredIsNotSentAgainNorIsAnythingTwice() {
        ExchangeSession old = session();
        ExchangeSession next = session();
        Stream first = peer.streams.get(1);
        for (long counter = 1; counter <= 4; counter++) {
            var _ = apply(old, counter);
        }
        first.durable(first.calls.get(0));
        first.durable(first.calls.get(2));
        old.moveTo(next, both.in(0));
        old.moveTo(next, both.in(0));
        assertThat(peer.streams.get(2).counters()).containsExactly(2L, 4L);
        assertThat(first.counters()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void theOldestGoesFirstAlsoWhenTheNumbersOfSlotsHaveBegunAgain() {
        ExchangeSettings few = few(4);
        ExchangeSession old = session(few);
        ExchangeSession next = session(few);
        Stream first = peer.streams.get(1);
        for (long counter = 1; counter <= 14; counter++) {
            var _ = apply(old, counter);
            first.durable(first.calls.getLast());
        }
        for (long counter = 15; counter <= 18; counter++) {
            var _ = apply(old, counter);
        }
        old.moveTo(next, both.in(0));
        assertThat(peer.streams.get(2).counters()).containsExactly(15L, 16L, 17L, 18L);
    }

    @Test
    void whatFindsNoRoomOnTheNewStreamIsOfUnknownOutcome() {
        ExchangeSession old = session();
        ExchangeSession next = session(few(2));
        List<CompletionStage<Outcome<Confirmation>>> answers = new ArrayList<>();
        for (long counter = 1; counter <= 3; counter++) {
            answers.add(apply(old, counter));
        }
        old.moveTo(next, both.in(0));
        assertThat(peer.streams.get(2).counters()).containsExactly(1L, 2L);
        assertThat(outcomeOf(answers.get(2))).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aMutationThatWasSentStaysAndEndsWithTheOldStream() {
        ExchangeSession old = session();
        ExchangeSession next = session();
        Heard heard = new Heard();
        old.send(new PendingCall.OfMutate(Messages.mutate("v", "r1", both.in(10 * SECOND)), heard), both.in(0));
        old.moveTo(next, both.in(0));
        assertThat(peer.streams.get(2).calls).isEmpty();
        assertThat(old.isWaiting()).isTrue();
        old.abort("it is over");
        assertThat(heard.events()).singleElement().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void whileItIsSilentCallsWaitAndGoOverTheNextStreamOnceMutationsToo() {
        Stream silent = fallenSilent();
        Heard heard = new Heard();
        both.remote.mutate(Messages.mutate("v", "r1", both.in(10 * SECOND)), heard);
        CompletionStage<Outcome<Row>> read = both.remote.call(Messages.read(both.in(10 * SECOND)));
        assertThat(both.time.runUntil(() -> peer.streams.size() == 2, SECOND)).isTrue();
        both.time.runFor(SECOND);
        assertThat(silent.calls).isEmpty();
        assertThat(peer.streams.get(1).calls).hasSize(2);
        assertThat(peer.streams.get(1).calls.getFirst().hasMutate()).isTrue();
        assertThat(heard.events()).isEmpty();
        assertThat(read).isNotDone();
        assertThat(both.remote.isReachable()).isTrue();
    }

    @Test
    void whatWaitsBehindASilenceUntilItsDeadlineSurelyWasNotDone() {
        Stream silent = fallenSilent();
        both.killServer();
        Heard heard = new Heard();
        both.remote.mutate(Messages.mutate("v", "r1", both.in(SECOND / 2)), heard);
        both.time.runFor(SECOND);
        assertThat(silent.calls).isEmpty();
        assertThat(heard.events()).singleElement().isInstanceOf(Outcome.Refused.class);
        CompletionStage<Outcome<Confirmation>> apply = both.remote.call(Messages.apply(1, both.in(SECOND / 2)));
        both.time.runFor(SECOND);
        assertThat(reasonOf(apply)).isIn(Refusal.Reason.EXPIRED, Refusal.Reason.UNREACHABLE);
    }

    @Test
    void whatWaitedGoesOnWhenThePeerIsHeardAgain() {
        ExchangeSession session = session();
        Stream stream = peer.streams.get(1);
        sweepFor(session, 500);
        stream.silent = true;
        sweepFor(session, 1000);
        assertThat(session.verdict()).isEqualTo(SilenceDetector.Verdict.DOUBTFUL);
        var _ = apply(session, 1);
        assertThat(stream.calls).isEmpty();
        stream.responses.onNext(ExchangeResponse.getDefaultInstance());
        assertThat(stream.counters()).containsExactly(1L);
    }

    /** The stream of the client, which has been silent for so long that it is in doubt. */
    private Stream fallenSilent() {
        Stream stream = peer.streams.getFirst();
        both.time.runFor(SECOND / 2);
        stream.silent = true;
        both.time.runFor(590 * MILLI);
        return stream;
    }

    private void sweepFor(ExchangeSession session, long millis) {
        for (long past = 0; past < millis; past += 50) {
            both.time.runFor(50 * MILLI);
            session.sweep(both.in(0), 0);
        }
    }

    /** Room for so many calls. */
    private static ExchangeSettings few(int calls) {
        ExchangeSettings all = ExchangeSettings.defaults();
        return all.with(new ExchangeSettings.InFlight(calls, all.inFlight().bytes()));
    }
}
