package io.dotkv.cli;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;

/**
 * What an operation meets at a {@link Relay}. The reason of a failure is its code after {@code FAULT_}, except
 * for {@code NO_CLUSTER}, which clients know.
 */
public enum Fault {
    NONE(Code.OK, ""),
    UNAVAILABLE(Code.UNAVAILABLE, "1 of 3 replicas is reachable, 2 are needed; nothing was sent."),
    APPLIED_BUT_UNKNOWN(Code.DEADLINE_EXCEEDED, "1 of 2 replicas answered in time."),
    INVALID(Code.INVALID_ARGUMENT, "The value is too long."),
    NO_CLUSTER(Code.FAILED_PRECONDITION, "No cluster has formed yet."),
    /** As a node that does not have this layer. It explains nothing. */
    NOT_OFFERED(Code.UNIMPLEMENTED, ""),
    /** The call is never answered again. */
    SILENT(Code.OK, "");

    private final Code code;
    private final String message;

    Fault(Code code, String message) {
        this.code = code;
        this.message = message;
    }

    boolean isApplied() {
        return this == NONE || this == APPLIED_BUT_UNKNOWN;
    }

    /** For one operation among others. */
    Failure failure() {
        Failure.Builder failure = Failure.newBuilder().setCode(code.getNumber()).setMessage(message);
        if (this != NOT_OFFERED) {
            failure.addDetails(Any.pack(ErrorInfo.newBuilder()
                    .setReason(this == NO_CLUSTER ? name() : "FAULT_" + code)
                    .build()));
            failure.addDetails(Any.pack(WriteOutcome.newBuilder()
                    .setOutcome(isApplied() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED)
                    .build()));
        }
        return failure.build();
    }

    /** For a whole call. */
    StatusException exception() {
        return StatusProto.toStatusException(Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(message)
                .addAllDetails(failure().getDetailsList())
                .build());
    }
}
