package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.InProcess.MILLI;
import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class GivenUpMutationTest {
    /** Sent at the first moment of the stream. */
    private static final long FIRST_MICROS = 1;

    private final InProcess both = InProcess.connected();

    @AfterEach
    void close() {
        both.close();
    }

    @Test
    void aMutationThatIsGivenUpIsGivenUpAtTheOtherEndToo() {
        Heard listener = new Heard();
        both.remote.mutate(Messages.mutate("v", "r1", both.in(10 * SECOND)), listener);
        both.remote.mutate(Messages.mutate("w", "r2", both.in(10 * SECOND)), new Heard());
        var first = both.storage.mutations.remove();
        var second = both.storage.mutations.remove();
        both.time.runFor(SECOND);
        assertThat(first.listener().isGivenUp()).isFalse();
        listener.isGivenUp = true;
        both.time.runFor(100 * MILLI);
        assertThat(first.listener().isGivenUp()).isTrue();
        assertThat(second.listener().isGivenUp()).isFalse();
        first.listener().ended(Outcome.refused(new Refusal(Refusal.Reason.EXPIRED, 1, "given up")));
        assertThat(listener.events()).hasSize(1);
    }

    @Test
    void aStreamThatBreaksGivesUpWhatWaitsBehindIt() {
        both.remote.mutate(Messages.mutate("v", "r1", both.in(10 * SECOND)), new Heard());
        var waiting = both.storage.mutations.remove();
        both.remote.close();
        assertThat(waiting.listener().isGivenUp()).isTrue();
    }

    @Test
    void aCallThatWasLateHasThatMuchLessTime() {
        SlowReader caller = opened(both);
        caller.requests().onNext(probe());
        both.time.runFor(10 * SECOND);
        caller.requests()
                .onNext(sentFirst(Call.newBuilder()
                        .setId(1)
                        .setRead(StorageRequestCodec.encode(Messages.read(both.in(3 * SECOND)), both.in(0)))));
        assertThat(both.storage.reads.remove().request().deadlineNanos() - both.in(0))
                .isBetween(-7001 * MILLI, -6990 * MILLI);
    }

    @Test
    void aMutationThatWasLateIsNotBegunAndAnotherStorageMayBeAsked() {
        SlowReader caller = opened(both);
        caller.requests().onNext(probe());
        both.time.runFor(10 * SECOND);
        caller.requests()
                .onNext(sentFirst(Call.newBuilder()
                        .setId(1)
                        .setMutate(StorageRequestCodec.encode(
                                Messages.mutate("v", "r1", both.in(30 * SECOND)), both.in(0)))));
        assertThat(both.storage.mutations).isEmpty();
        assertThat(caller.replies)
                .singleElement()
                .satisfies(reply -> assertThat(reasonOf(reply)).isEqualTo(Refusal.Reason.UNREACHABLE));
    }

    private static Refusal.Reason reasonOf(Reply reply) {
        return StorageAnswerCodec.decode(reply.getRefusal()).reason();
    }

    private static SlowReader opened(InProcess both) {
        SlowReader caller = new SlowReader();
        StorageServiceGrpc.newStub(both.channel).exchange(caller);
        caller.takeAll();
        return caller;
    }

    private static ExchangeRequest probe() {
        return ExchangeRequest.newBuilder()
                .setSentMicros(FIRST_MICROS)
                .setProbe(1)
                .build();
    }

    private static ExchangeRequest sentFirst(Call.Builder call) {
        return ExchangeRequest.newBuilder()
                .setSentMicros(FIRST_MICROS)
                .addCalls(call)
                .build();
    }
}
