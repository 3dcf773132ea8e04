package io.dotkv.replication.grpc.codec;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.Status;
import io.dotkv.kernel.Dot;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.wire.ErrorStatus;
import java.util.List;

/** Writes each failure as a gRPC status with its error details. */
public final class StatusTable {

    /** The domain of every reason. */
    private StatusTable() {}

    /** A denial always says that nothing was done, unless its operation had begun. */
    public static Status of(Result.Failed<?> failed) {
        Status.Builder status = begin(failed.failure());
        if (failed.failure().reason() == Failure.Reason.DENIED && failed instanceof Result.NotApplied) {
            status.addDetails(Any.pack(
                    WriteOutcome.newBuilder().setOutcome(Outcome.NOT_APPLIED).build()));
        }
        return status.build();
    }

    /** With what is known of the outcome of a write. */
    public static Status ofWrite(Result.Failed<?> failed, String requestId) {
        Failure failure = failed.failure();
        if (failure.reason() == Failure.Reason.DENIED || failure.equals(Failure.INTERNAL)) {
            return of(failed);
        }
        WriteOutcome.Builder outcome = WriteOutcome.newBuilder()
                .setOutcome(failed instanceof Result.Unknown ? Outcome.UNKNOWN : Outcome.NOT_APPLIED)
                .setRequestId(requestId);
        if (failure.detail() instanceof Failure.Progress progress) {
            outcome.setRequired(progress.required())
                    .setDot(progress.dot().map(Dot::toString).orElse(""))
                    .addAllAcknowledgedBy(ReplicationAnswerCodec.names(progress.acknowledgedBy()));
        }
        return begin(failure).addDetails(Any.pack(outcome.build())).build();
    }

    /** A status as a part of the answer of a batch or pipeline. */
    public static io.dotkv.proto.replication.v1.Failure asPart(Status status) {
        return io.dotkv.proto.replication.v1.Failure.newBuilder()
                .setCode(status.getCode())
                .setMessage(status.getMessage())
                .addAllDetails(status.getDetailsList())
                .build();
    }

    private static Status.Builder begin(Failure failure) {
        Status.Builder status = ErrorStatus.of(Code.valueOf(failure.code().name()), failure.name(), failure.message());
        if (failure.retryMillis() > 0) {
            status.addDetails(ErrorStatus.retryAfter(failure.retryMillis()));
        }
        if (failure.detail() instanceof Failure.Violations(List<Failure.Violation> violations)) {
            BadRequest.Builder fields = BadRequest.newBuilder();
            violations.forEach(each ->
                    fields.addFieldViolationsBuilder().setField(each.field()).setDescription(each.description()));
            status.addDetails(Any.pack(fields.build()));
        }
        return status;
    }
}
