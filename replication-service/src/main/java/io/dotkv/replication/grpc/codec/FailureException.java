package io.dotkv.replication.grpc.codec;

import io.dotkv.replication.api.Failure;

/** A request that cannot be decoded, or a value that cannot be encoded. It has no stack trace: it is a result. */
public final class FailureException extends Exception {

    private final transient Failure failure;

    public FailureException(Failure failure) {
        super(failure.message(), null, false, false);
        this.failure = failure;
    }

    public Failure failure() {
        return failure;
    }
}
