package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.ExchangeTest.outcomeOf;
import static io.dotkv.storage.grpc.ExchangeTest.reasonOf;
import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.proto.storage.v1.Packed;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.grpc.exchange.ExchangeSession;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.dotkv.storage.grpc.exchange.PendingCall;
import io.dotkv.storage.grpc.packed.HeldValues;
import io.dotkv.storage.grpc.packed.PackedCodec;
import io.dotkv.storage.grpc.packed.PackedFrame;
import io.dotkv.storage.grpc.packed.PackedRecord;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When calls travel packed, and what each end does with packed input that is wrong. */
@Tag("integration")
class PackedExchangeTest {
    /** Greets, and keeps what each stream brings. */
    private static final class Peer extends StorageServiceGrpc.StorageServiceImplBase {
        private final List<Collected<ExchangeRequest>> requests = new ArrayList<>();
        private final List<StreamObserver<ExchangeResponse>> responses = new ArrayList<>();
        private boolean takesPacked = true;
        private int format = Feature.CURRENT_FORMAT;
        private boolean isDeaf;

        @Override
        public StreamObserver<ExchangeRequest> exchange(StreamObserver<ExchangeResponse> out) {
            if (isDeaf) {
                ((ServerCallStreamObserver<ExchangeResponse>) out).disableAutoRequest();
            }
            requests.add(new Collected<>());
            responses.add(out);
            out.onNext(ExchangeResponse.newBuilder()
                    .setTakesPacked(takesPacked)
                    .setFormat(format)
                    .build());
            return requests.getLast();
        }

        /** How many calls the newest stream has brought: packed, and as messages. */
        private List<Integer> forms() {
            List<ExchangeRequest> all = requests.getLast().messages;
            return List.of(
                    all.stream()
                            .mapToInt(each -> Messages.packedIn(each).size())
                            .sum(),
                    all.stream().mapToInt(ExchangeRequest::getCallsCount).sum());
        }
    }

    private static final class Collected<M> implements StreamObserver<M> {
        private final List<M> messages = new ArrayList<>();
        private Status status = Status.OK;

        @Override
        public void onNext(M message) {
            messages.add(message);
        }

        @Override
        public void onError(Throwable failure) {
            status = Status.fromThrowable(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private static final class Indifferent implements ExchangeSession.Owner {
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

    @Test
    void readsAndAppliesArePackedUnlessTheyAreTraced() {
        var _ = both.read();
        var _ = both.apply(1);
        var _ = both.mutate("v");
        assertThat(peer.forms()).containsExactly(2, 1);

        Span sampled = new Span() {
            @Override
            public TraceContext context() {
                return new TraceContext("parent", "");
            }
        };
        try (var _ = sampled.enter()) {
            var _ = both.apply(2);
        }
        assertThat(peer.requests.getLast().messages.getLast().getCallsList())
                .extracting(Call::getTraceparent)
                .containsExactly("parent");
    }

    @Test
    void aStorageIsBatchingFromACallUntilItsMessageIsSent() {
        Queue<Runnable> turn = new ArrayDeque<>();
        AtomicBoolean waits = new AtomicBoolean();
        Executor sender = task -> {
            if (waits.get()) {
                turn.add(task);
            } else {
                task.run();
            }
        };
        try (InProcess real = InProcess.connected(ExchangeSettings.defaults(), sender)) {
            waits.set(true);
            assertThat(real.remote.isBatching()).isFalse();
            var _ = real.read();
            assertThat(real.remote.isBatching()).isTrue();
            turn.remove().run();
            assertThat(real.remote.isBatching()).isFalse();
        }
    }

    @Test
    void aStorageBeforeTheLastReleaseIsRefusedAlsoIfItTakesNoPackedCalls() {
        peer.takesPacked = false;
        peer.format = 0;
        int streams = peer.responses.size();
        peer.responses.getLast().onCompleted();

        assertThat(both.time.runUntil(both.remote::isReachable, SECOND)).isFalse();
        assertThat(peer.responses).hasSizeGreaterThan(streams);
    }

    @Test
    void aPeerThatTakesNoPackedCallsGetsMessages() {
        peer.takesPacked = false;
        peer.responses.getLast().onCompleted();
        assertThat(both.time.runUntil(both.remote::isReachable, SECOND)).isTrue();

        var _ = both.read();
        var _ = both.apply(1);

        assertThat(peer.forms()).containsExactly(0, 2);
    }

    @Test
    void aCallThatMovesTakesTheFormOfItsNewStream() {
        ExchangeSession first = session(true, both.settings);
        var call = PendingCall.apply(Messages.apply(1, both.in(SECOND)));
        first.send(call, both.in(0));
        assertThat(peer.forms()).containsExactly(1, 0);

        ExchangeSession second = session(false, both.settings);
        first.moveTo(second, both.in(0));
        assertThat(peer.forms()).containsExactly(0, 1);

        second.moveTo(session(true, both.settings), both.in(0));
        assertThat(peer.forms()).containsExactly(1, 0);
        peer.responses.getLast().onNext(confirming(1, 1, 7, 3));
        assertThat(outcomeOf(call.answer())).isEqualTo(Outcome.done(new Confirmation(7, 3)));
    }

    @Test
    void packedCallsThatWaitAreBoundedInBytesAndSurelyNotApplied() {
        peer.isDeaf = true;
        ExchangeSession session = session(true, both.settings.with(new ExchangeSettings.InFlight(100, 30_000)));
        Requests.Apply large = new Requests.Apply(7, Messages.put(1, "x".repeat(20_000)), "", both.in(SECOND));
        var waiting = PendingCall.apply(large);
        var beyond = PendingCall.apply(large);

        session.send(waiting, both.in(0));
        session.send(beyond, both.in(0));
        session.abort("it is over");

        assertThat(reasonOf(beyond.answer())).isEqualTo(Refusal.Reason.OVERLOADED);
        assertThat(reasonOf(waiting.answer())).isEqualTo(Refusal.Reason.UNREACHABLE);
    }

    @Test
    void packedAnswersOfTheWrongKindOrMalformedLeaveTheOutcomeUnknown() {
        var confirmedRead = both.read();
        Heard confirmedMutation = both.mutate("v");
        var applyWithARow = both.apply(1);
        var readWithoutABody = both.read();

        peer.responses
                .getLast()
                .onNext(confirming(1, 2, 7, 3).toBuilder()
                        .setPacked(PackedFrame.encode(List.of(
                                PackedCodec.encode(3, Row.EMPTY, HeldValues.NONE),
                                new PackedRecord(4, Bytes.EMPTY, List.of()))))
                        .build());

        assertThat(List.<Object>of(
                        outcomeOf(confirmedRead),
                        confirmedMutation.events().getLast(),
                        outcomeOf(applyWithARow),
                        outcomeOf(readWithoutABody)))
                .hasOnlyElementsOfType(Outcome.Unknown.class);
        assertThat(both.remote.isReachable()).isTrue();
    }

    @Test
    void aRangeOfMoreIdsThanAMessageMayHaveConfirmsNothingAndEndsTheStream() {
        var apply = both.apply(1);

        peer.responses.getLast().onNext(confirming(1, 0x81, 0x20, 7, 3));

        assertThat(outcomeOf(apply)).isInstanceOf(Outcome.Unknown.class);
        assertThat(both.remote.isReachable()).isFalse();
    }

    @Test
    void aMalformedPackedCallIsRefusedByItself() {
        try (InProcess real = InProcess.connected()) {
            Requests.Apply valid = new Requests.Apply(7, Messages.put(1, "x".repeat(100)), "", SECOND);
            PackedRecord malformed = new PackedRecord(1, Bytes.utf8("?"), List.of(Bytes.utf8("its value")));

            var answers = send(real, PackedFrame.encode(List.of(malformed, PackedCodec.encode(2, valid, 0))));
            var arrived = real.storage.applies.remove();
            arrived.answer().complete(Outcome.done(new Confirmation(7, 3)));

            assertThat(arrived.request().delta()).isEqualTo(valid.delta());
            assertThat(answers.messages.get(1).getReplies(0).hasRefusal()).isTrue();
            assertThat(answers.messages.get(2)).isEqualTo(confirming(2, 1, 7, 3));
        }
    }

    @Test
    void aMalformedFrameEndsTheStreamAndNoneOfItsCallsIsBegun() {
        try (InProcess real = InProcess.connected()) {
            PackedRecord read = PackedCodec.encode(1, Messages.read(SECOND), 0);
            Packed one = PackedFrame.encode(List.of(read));
            for (Packed wrong : List.of(
                    PackedFrame.encode(Collections.nCopies(4097, read)),
                    PackedFrame.encode(List.of(read, new PackedRecord(0, read.body(), List.of()))),
                    one.toBuilder().addValues(ByteString.EMPTY).build(),
                    one.toBuilder()
                            .setRecords(one.getRecords().concat(one.getRecords().substring(0, 4)))
                            .build())) {
                assertThat(send(real, wrong).status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            }
            assertThat(real.storage.reads).isEmpty();
        }
    }

    @Test
    void aValueThatTheCallerHoldsIsNotSentAndYetInTheRow() {
        try (InProcess real = InProcess.connected()) {
            Row own = rowOf(Messages.put(1, "x".repeat(100)));
            Row peers = rowOf(Messages.put(1, "x".repeat(100)));

            var read = real.remote.call(new Requests.Read(7, Messages.KEY, real.in(SECOND), own));
            real.storage.reads.remove().answer().complete(Outcome.done(peers));

            Row row = ((Outcome.Done<Row>) outcomeOf(read)).value();
            assertThat(row).isEqualTo(peers);
            assertThat(row.leaves().getFirst().payload().array())
                    .isSameAs(own.leaves().getFirst().payload().array());
        }
    }

    private static Row rowOf(Delta delta) {
        return new Row(delta.leaves(), delta.context());
    }

    private ExchangeSession session(boolean takesPacked, ExchangeSettings settings) {
        peer.takesPacked = takesPacked;
        ExchangeSession session = new ExchangeSession("peer", both.ports(), settings, new Indifferent());
        session.open(StorageServiceGrpc.newStub(both.channel));
        return session;
    }

    private static Collected<ExchangeResponse> send(InProcess to, Packed frame) {
        Collected<ExchangeResponse> answers = new Collected<>();
        StorageServiceGrpc.newStub(to.channel)
                .exchange(answers)
                .onNext(ExchangeRequest.newBuilder().setPacked(frame).build());
        return answers;
    }

    private static ExchangeResponse confirming(int... octets) {
        ByteString.Output ranges = ByteString.newOutput();
        for (int octet : octets) {
            ranges.write(octet);
        }
        return ExchangeResponse.newBuilder()
                .setConfirmations(ranges.toByteString())
                .build();
    }
}
