package io.dotkv.http.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.wire.ErrorStatus;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemTest {

    private static Problem problem(com.google.rpc.Status.Builder status, boolean mayHaveWritten) {
        StatusRuntimeException failure = StatusProto.toStatusRuntimeException(status.build());
        return Problem.of(failure.getStatus(), failure.getTrailers(), mayHaveWritten);
    }

    @ParameterizedTest
    @CsvSource({
        "UNAVAILABLE, TOO_FEW_REPLICAS, true, 503, NOT_APPLIED",
        "UNAVAILABLE, NOT_AGREED, true, 503, UNKNOWN",
        "ABORTED, LEVEL_LOST, true, 503, UNKNOWN",
        "DEADLINE_EXCEEDED, DEADLINE, true, 504, UNKNOWN",
        "DEADLINE_EXCEEDED, DEADLINE, false, 504, NOT_APPLIED",
        "INTERNAL, INTERNAL, true, 500, UNKNOWN",
        "RESOURCE_EXHAUSTED, RATE_LIMITED, true, 429, NOT_APPLIED",
        "FAILED_PRECONDITION, WRONG_KIND, true, 409, NOT_APPLIED"
    })
    void aFailureWithoutAnOutcomeIsUnknownUnlessItsKindExcludesThat(
            Code code, String reason, boolean mayHaveWritten, int status, String outcome) {
        assertThat(problem(ErrorStatus.of(code, reason, "Why."), mayHaveWritten).json())
                .contains("\"status\":" + status, "\"reason\":\"" + reason, "\"outcome\":\"" + outcome, "Why.");
    }

    @Test
    void aDenialThatEndsAWaitIsUnknown() {
        com.google.rpc.Status.Builder denial = ErrorStatus.of(Code.UNAUTHENTICATED, "INVALID_TOKEN", "");
        assertThat(problem(denial, true).json()).contains("UNKNOWN");
        denial.addDetails(Any.pack(
                WriteOutcome.newBuilder().setOutcome(Outcome.NOT_APPLIED).build()));
        assertThat(problem(denial, true).json()).contains("NOT_APPLIED");
    }

    @Test
    void theOutcomeOfAWriteIsToldWithItsIdAndThePauseBeforeARetry() {
        Problem problem = problem(
                ErrorStatus.of(Code.UNAVAILABLE, "TOO_FEW_REPLICAS", "")
                        .addDetails(ErrorStatus.retryAfter(200))
                        .addDetails(Any.pack(WriteOutcome.newBuilder()
                                .setOutcome(Outcome.UNKNOWN)
                                .setRequestId("w1")
                                .build())),
                true);
        assertThat(problem.json()).contains("\"outcome\":\"UNKNOWN\"", "\"requestId\":\"w1\"");
        assertThat(problem.response().headers().get("retry-after")).isEqualTo("1");
    }
}
