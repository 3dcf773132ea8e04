package io.dotkv.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.encoding.MalformedException;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnaryReplyTest {
    private final List<FakeCall> calls = new ArrayList<>();

    private UnaryReply<String, String> call() {
        return new UnaryReply<String, String>(UnaryReplyTest::decode, UnaryReplyTest::resultOf)
                .send(
                        new FakeCall.Stub(),
                        1,
                        (stub, request, answers) -> calls.add(FakeCall.begin(answers)),
                        "request");
    }

    private static String decode(String response) throws MalformedException {
        if (response.isEmpty()) {
            throw new MalformedException("no text");
        }
        return "decoded " + response;
    }

    /** Makes a result of a failure, and an exception of a refusal. */
    private static String resultOf(Throwable failure) throws IOException {
        if (Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE) {
            throw new IOException("not reached");
        }
        return failure instanceof MalformedException
                ? "malformed: " + failure.getMessage()
                : Status.fromThrowable(failure).getCode().name();
    }

    @Test
    void aResponseIsDecodedAndAnythingElseIsAFailure() {
        UnaryReply<String, String> answered = call();
        calls.getLast().answers.onNext("a");
        calls.getLast().answers.onCompleted();
        assertThat(answered).isCompletedWithValue("decoded a");
        UnaryReply<String, String> malformed = call();
        calls.getLast().answers.onNext("");
        assertThat(malformed).isCompletedWithValue("malformed: no text");
        UnaryReply<String, String> ended = call();
        calls.getLast().answers.onCompleted();
        assertThat(ended).isCompletedWithValue("INTERNAL");
        UnaryReply<String, String> failed = call();
        calls.getLast().answers.onError(Status.UNAVAILABLE.asException());
        assertThat(failed).isCompletedExceptionally();
        assertThat(failed.exceptionNow()).hasMessage("not reached");
        assertThat(calls).noneMatch(call -> call.cancelled);
    }

    @Test
    void cancellingTheFutureCancelsTheCall() {
        UnaryReply<String, String> reply = call();
        assertThat(reply.cancel(false)).isTrue();
        assertThat(calls.getLast().cancelled).isTrue();
    }
}
