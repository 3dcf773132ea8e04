package io.dotkv.replication.grpc.codec;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.BadRequest;
import com.google.rpc.BadRequest.FieldViolation;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.dotkv.kernel.Dot;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Failure.Reason;
import io.dotkv.replication.api.Result;
import io.grpc.Status.Code;
import java.util.List;
import java.util.stream.Collectors;

/** Maps each failure to its gRPC status and error details. The only place that says so. */
public final class StatusTable {
    /** The domain of every reason. */
    static final String DOMAIN = "dotkv";

    private StatusTable() {}

    /**
     * How a failure is told.
     *
     * @param retryMillis after how long a retry makes sense; 0 when none does, or when more time is what it takes
     */
    private record Mapping(Code code, int retryMillis) {}

    private static Mapping mapping(Reason reason) {
        return switch (reason) {
            case INVALID_REQUEST, MALFORMED_TOKEN, MISPLACED_TOKEN -> new Mapping(Code.INVALID_ARGUMENT, 0);
            case FOREIGN_TOKEN,
                    CONTEXT_FROM_NOWHERE,
                    TOO_MANY_SIBLINGS,
                    CHANGE_IMPOSSIBLE,
                    CONDITION_FAILED,
                    LEASE_NOT_FOUND,
                    NO_HISTORY,
                    UNKNOWN_TYPE,
                    NO_CLUSTER,
                    LEVEL_IMPOSSIBLE,
                    ANSWER_TOO_LARGE,
                    NOT_TEXT -> new Mapping(Code.FAILED_PRECONDITION, 0);
            case TOO_FEW_REPLICAS, REFUSED_BY_REPLICAS, STOPPING -> new Mapping(Code.UNAVAILABLE, 1000);
            case FOREIGN_GROUP -> new Mapping(Code.PERMISSION_DENIED, 0);
            case LAYOUT_CHANGED -> new Mapping(Code.UNAVAILABLE, 200);
            case OVERLOADED -> new Mapping(Code.RESOURCE_EXHAUSTED, 200);
            case DEADLINE -> new Mapping(Code.DEADLINE_EXCEEDED, 0);
            case LEVEL_LOST -> new Mapping(Code.ABORTED, 1000);
            case INTERNAL -> new Mapping(Code.INTERNAL, 0);
        };
    }

    public static com.google.rpc.Status of(Failure failure) {
        return begin(failure).build();
    }

    public static com.google.rpc.Status tooManyAnswers() {
        return of(new Failure(
                Reason.OVERLOADED,
                "The get was not answered: too many response bytes are queued for slow clients. Read the "
                        + "pending responses, and retry later."));
    }

    /** With what is known of the outcome of a write. */
    public static com.google.rpc.Status ofWrite(Result.Failed<?> failed, String requestId) {
        WriteOutcome.Builder outcome = WriteOutcome.newBuilder()
                .setOutcome(failed instanceof Result.Unknown ? Outcome.UNKNOWN : Outcome.NOT_APPLIED)
                .setRequestId(requestId);
        if (failed.failure().detail() instanceof Failure.Progress progress) {
            outcome.setRequired(progress.required())
                    .setDot(progress.dot().map(Dot::toString).orElse(""))
                    .addAllAcknowledgedBy(ReplicationAnswerCodec.names(progress.acknowledgedBy()));
        }
        return begin(failed.failure()).addDetails(Any.pack(outcome.build())).build();
    }

    /** Of a request that breaks the rules of the proto, with every field that does. */
    static com.google.rpc.Status invalid(String subject, List<FieldViolation> violations, boolean isWrite) {
        String message = subject + " was refused and nothing was done: "
                + violations.stream()
                        .map(violation -> violation.getField() + " " + violation.getDescription())
                        .collect(Collectors.joining("; "))
                + ". Correct the request.";
        com.google.rpc.Status.Builder status = begin(new Failure(Reason.INVALID_REQUEST, message))
                .addDetails(Any.pack(BadRequest.newBuilder()
                        .addAllFieldViolations(violations)
                        .build()));
        if (isWrite) {
            status.addDetails(Any.pack(
                    WriteOutcome.newBuilder().setOutcome(Outcome.NOT_APPLIED).build()));
        }
        return status.build();
    }

    private static com.google.rpc.Status.Builder begin(Failure failure) {
        Mapping mapping = mapping(failure.reason());
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(mapping.code().value())
                .setMessage(failure.message())
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(failure.reason().name())
                        .setDomain(DOMAIN)
                        .build()));
        if (mapping.retryMillis() > 0) {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(Duration.newBuilder()
                            .setSeconds(mapping.retryMillis() / 1000)
                            .setNanos(mapping.retryMillis() % 1000 * 1_000_000))
                    .build()));
        }
        return status;
    }
}
