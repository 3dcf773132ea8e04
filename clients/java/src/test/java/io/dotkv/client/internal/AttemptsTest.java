package io.dotkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed.Kind;
import io.dotkv.proto.replication.v1.Failure;
import io.grpc.Status;
import io.grpc.internal.GrpcUtil;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A step is the host of an attempt, and the milliseconds until the next one or "end". */
class AttemptsTest {
    private static final List<Endpoint> ENDPOINTS = Endpoint.parseAll("a:1,b:1,c:1");

    private final CallFailed down = failure(Kind.WRITE, false, Status.UNAVAILABLE);
    private final CallFailed unknown = failure(Kind.WRITE, true, Status.UNAVAILABLE);
    private final CallFailed notOffered = failure(Kind.READ, true, Status.UNIMPLEMENTED);
    private final CallFailed noCluster = refusal("NO_CLUSTER");

    private final AtomicInteger turn = new AtomicInteger();
    private long nowNanos;

    private static CallFailed failure(Kind kind, boolean sent, Status status) {
        return CallFailed.ofCall(ENDPOINTS.getFirst(), kind, sent, status.asException());
    }

    private static CallFailed refusal(String reason) {
        Failure told = Failure.newBuilder()
                .setCode(Status.Code.FAILED_PRECONDITION.value())
                .setMessage("no")
                .addDetails(Any.pack(ErrorInfo.newBuilder().setReason(reason).build()))
                .build();
        return CallFailed.ofOperation(ENDPOINTS.getFirst(), Kind.READ, told);
    }

    @Test
    void aWriteOnAConnectionThatWasEndedForItsLoadHasAnUnknownOutcome() {
        Status ended = GrpcUtil.Http2Error.ENHANCE_YOUR_CALM.status();
        assertThat(failure(Kind.WRITE, true, ended).verdict()).isEqualTo(RetryDecision.UNKNOWN_OUTCOME);
        assertThat(failure(Kind.WRITE, true, Status.RESOURCE_EXHAUSTED).verdict())
                .isEqualTo(RetryDecision.NOT_APPLIED);
    }

    @Test
    void aMessageThatIsTooLargeIsRefused() {
        Status large =
                Status.RESOURCE_EXHAUSTED.withDescription("gRPC message exceeds maximum size 67108864: 73400329");
        assertThat(failure(Kind.WRITE, true, large).verdict()).isEqualTo(RetryDecision.REFUSED);
    }

    private Attempts attempts(RetryPolicy policy, long patienceMillis) {
        return new Attempts(policy, ENDPOINTS, turn, Duration.ofMillis(patienceMillis), nowNanos);
    }

    private List<String> steps(Attempts attempts, CallFailed... failures) {
        List<String> steps = new ArrayList<>();
        for (CallFailed failure : failures) {
            String host = attempts.next().host();
            var pause = attempts.failed(failure, nowNanos);
            nowNanos += pause.orElse(Duration.ZERO).toNanos();
            steps.add(host + " "
                    + pause.map(time -> Long.toString(time.toMillis())).orElse("end"));
        }
        return steps;
    }

    @Test
    void aWriteGoesToTheNextEndpointOnlyIfItWasSurelyNotApplied() {
        assertThat(steps(attempts(RetryPolicy.ONCE, 1000), down, unknown)).containsExactly("a 0", "b end");
        assertThat(steps(attempts(RetryPolicy.ONCE, 1000), failure(Kind.WRITE, false, Status.INTERNAL)))
                .containsExactly("a end");
        assertThat(steps(attempts(RetryPolicy.ONCE, 1000), failure(Kind.READ, true, Status.INTERNAL)))
                .containsExactly("a 0");
    }

    @Test
    void theFailureThatSaysMostIsTold() {
        Attempts attempts = attempts(RetryPolicy.ONCE, 1000);

        assertThat(steps(attempts, notOffered, down, notOffered)).containsExactly("a 0", "b 0", "c end");
        assertThat(attempts.failure().sentence()).startsWith("none of a:1, b:1, c:1 took the call");
    }

    @Test
    void anUnknownOutcomeIsRetriedFromTheFirstEndpointAndStaysUnknown() {
        Attempts attempts = attempts(RetryPolicy.UNTIL_KNOWN, 300);

        assertThat(steps(attempts, down, unknown, unknown, down, down, down))
                .containsExactly("a 0", "b 50", "a 100", "a 0", "b 0", "c end");
        assertThat(attempts.failure().verdict()).isEqualTo(RetryDecision.UNKNOWN_OUTCOME);
    }

    @Test
    void anInterruptInALaterRoundLeavesTheOutcomeUnknown() {
        Attempts.Attempt<String, RuntimeException> attempt = (_, failures) -> {
            if (failures == 0) {
                throw unknown;
            }
            Thread.currentThread().interrupt();
            throw down;
        };

        Throwable told = catchThrowable(
                () -> attempts(RetryPolicy.UNTIL_KNOWN, Long.MAX_VALUE).run(attempt, _ -> {}));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(((CallFailed) told).verdict()).isEqualTo(RetryDecision.UNKNOWN_OUTCOME);
    }

    @Test
    void aTransferCountsItsPatienceFromItsFirstFailureAndLeavesTheTurnToTheNext() {
        Attempts attempts = attempts(RetryPolicy.TRANSFER, 500);
        nowNanos += Duration.ofHours(1).toNanos();

        assertThat(steps(attempts, down, noCluster, down)).containsExactly("a 250", "b 250", "c end");
        assertThat(steps(attempts(RetryPolicy.TRANSFER, 9000), notOffered, notOffered, notOffered))
                .containsExactly("c 250", "a 250", "b end");
    }

    @Test
    void aWatchOutlastsAnOutageOnlyWhenItHasBegun() {
        assertThat(steps(attempts(RetryPolicy.WATCH_START, 9000), noCluster)).containsExactly("a end");
        assertThat(steps(attempts(RetryPolicy.WATCH_START, 9000), down, down, down))
                .containsExactly("a 0", "b 0", "c end");
        assertThat(steps(attempts(RetryPolicy.WATCH, 9000), down, noCluster, down, down, refusal("DENIED")))
                .containsExactly("c 500", "a 500", "b 500", "c 500", "a end");
    }

    @Test
    void aLoadWaitsForAClusterButNotForAKeyThatIsFull() {
        Attempts attempts = new Attempts(RetryPolicy.FAIL_OVER, List.of(), turn, Duration.ofMinutes(1), 0);

        assertThat(attempts.failed(noCluster, 0).orElseThrow()).isBetween(Duration.ofMillis(12), Duration.ofMillis(25));
        assertThat(attempts.failed(refusal("CHANGE_IMPOSSIBLE"), 0)).isEmpty();
    }
}
