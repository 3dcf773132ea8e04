package io.dotkv.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReconnectingStreamTest {
    private static final long MILLI = 1_000_000;

    private final SimulatedTime time = new SimulatedTime(1);
    private final List<FakeCall> calls = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private final ReconnectingStream<FakeCall.Stub, Object, String> stream = new ReconnectingStream<>(
            new ReconnectingStream.Call<>(
                    "the stream",
                    new FakeCall.Stub(),
                    (stub, request, answers) -> calls.add(FakeCall.begin(answers)),
                    "request"),
            time,
            new SeededRandom(1),
            message -> {
                if (message.isEmpty()) {
                    throw new IllegalStateException("a broken listener");
                }
                heard.add(message);
            });

    @BeforeEach
    void start() {
        stream.start();
        time.runFor(MILLI);
    }

    @Test
    void theNextMessageIsRequestedWhenTheLastWasDelivered() {
        assertThat(calls.getFirst().requested).isEqualTo(1);
        for (String message : List.of("a", "", "b")) {
            calls.getFirst().answers.onNext(message);
            time.runFor(MILLI);
        }
        assertThat(heard).containsExactly("a", "b");
        assertThat(calls.getFirst().requested).isEqualTo(4);
    }

    @Test
    void aBrokenStreamIsOpenedAgainAfterPausesThatGrowUntilAMessageComes() {
        for (int attempt = 1; attempt <= 10; attempt++) {
            breakLast();
            int next = attempt + 1;
            assertThat(time.runUntil(() -> calls.size() == next, Math.min(7_500, 150L << attempt) * MILLI))
                    .isTrue();
        }
        breakLast();
        time.runFor(2_400 * MILLI);
        assertThat(calls).as("half of 5 s is not over").hasSize(11);
        time.runFor(5_200 * MILLI);
        calls.getLast().answers.onNext("a");
        calls.getLast().answers.onCompleted();
        time.runFor(151 * MILLI);
        assertThat(calls).hasSize(13);
    }

    @Test
    void aClosedStreamIsCancelledAndStaysClosed() {
        calls.getFirst().answers.onNext("late");
        stream.close();
        breakLast();
        time.runFor(60_000 * MILLI);
        assertThat(calls)
                .singleElement()
                .satisfies(call -> assertThat(call.cancelled).isTrue());
        assertThat(heard).isEmpty();
    }

    private void breakLast() {
        calls.getLast().answers.onError(Status.UNAVAILABLE.asException());
    }
}
