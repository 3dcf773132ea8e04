package io.dotkv.replication.grpc.codec;

import com.google.rpc.Status;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;

/** A failed operation, with the gRPC status for the client. It has no stack trace: it is a result. */
public final class FailureException extends Exception {
    private static final long serialVersionUID = 1;
    private final transient Status status;

    public FailureException(Status status) {
        super(status.getMessage(), null, false, false);
        this.status = status;
    }

    public FailureException(Failure failure) {
        this(StatusTable.of(failure));
    }

    public Status status() {
        return status;
    }

    /** The value of a result that has one. */
    public static <T> T valueOf(Result<T> result) throws FailureException {
        return switch (result) {
            case Result.Done<T>(T value) -> value;
            case Result.Failed<T> failed -> throw new FailureException(failed.failure());
        };
    }
}
