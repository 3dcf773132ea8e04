package io.dotkv.replication.grpc;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.StatusTable;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the services for clients share: the deadline of a call, and the way from its request to its answer. */
public final class Rpcs {
    private static final Logger LOG = LoggerFactory.getLogger(Rpcs.class);
    private static final long MOST_AHEAD_NANOS = 100_000_000;
    private static final long LEAST_AHEAD_NANOS = 40_000_000;
    static final Failure INTERNAL_ERROR = new Failure(
            Failure.Reason.INTERNAL,
            "Internal error of this node; the outcome of the operation is unknown. See the node's log.");

    private Rpcs() {}

    /** Reads an operation from a request. */
    @FunctionalInterface
    public interface Decode<O> {
        O decode() throws FailureException;
    }

    /** Writes the result of an operation as a response. */
    @FunctionalInterface
    public interface Encode<O, R, T> {
        T encode(O operation, R result) throws FailureException;
    }

    static <O, R, T> void serve(
            Decode<O> decode, Function<O, CompletionStage<R>> call, Encode<O, R, T> encode, RpcAnswer<T> answer) {
        O operation;
        try {
            operation = decode.decode();
        } catch (FailureException invalid) {
            answer.failed(invalid.status());
            return;
        }
        CompletionStage<R> stage = call.apply(operation);
        answer.begun(stage);
        var _ = stage.whenComplete((result, error) -> {
            if (error instanceof CancellationException) {
                return;
            }
            try {
                if (error != null) {
                    LOG.atError()
                            .addKeyValue(
                                    "request_id", operation instanceof Operation.Write write ? write.requestId() : "")
                            .setCause(error)
                            .log("An operation failed with an internal error.");
                    throw new FailureException(INTERNAL_ERROR);
                }
                answer.done(encode.encode(operation, result));
            } catch (FailureException failure) {
                answer.failed(failure.status());
            }
        });
    }

    /** When to end a call: a little before its client does, so that the client gets to know why. */
    public static long deadlineNanos(Clock clock, ReplicationGrpcSettings settings, long waitNanos) {
        Deadline deadline = Context.current().getDeadline();
        if (deadline == null) {
            return clock.monotonicNanos()
                    + Math.min(settings.defaultDeadlineNanos() + waitNanos, settings.maxDeadlineNanos());
        }
        long leftNanos = deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return clock.monotonicNanos() + Math.min(leftNanos - aheadNanos(leftNanos), settings.maxDeadlineNanos());
    }

    /**
     * A twentieth of the time, 0.1 s at most, and what a busy machine needs to send an answer at least; of a very short
     * time a quarter.
     */
    static long aheadNanos(long leftNanos) {
        return Math.min(leftNanos / 4, Math.clamp(leftNanos / 20, LEAST_AHEAD_NANOS, MOST_AHEAD_NANOS));
    }

    /** Writes the value of a result as a response. */
    @FunctionalInterface
    public interface Respond<R, T> {
        T encode(R value) throws FailureException;
    }

    /** Serves a unary call that changes nothing. {@code begin} checks the request and calls the layer. */
    public static <R, T> void read(
            StreamObserver<T> out, Decode<CompletionStage<Result<R>>> begin, Respond<R, T> respond) {
        unary(out, begin, respond, failed -> new FailureException(failed.failure()));
    }

    /** The same for a write. Its failure says whether it may have been applied. */
    public static <R, T> void write(
            StreamObserver<T> out, String requestId, Decode<CompletionStage<Result<R>>> begin, Respond<R, T> respond) {
        unary(
                out,
                begin,
                respond,
                failed -> new FailureException(StatusTable.ofWrite(
                        failed instanceof Result.Unknown ? new Result.Unknown<>(unknown(failed.failure())) : failed,
                        requestId)));
    }

    /** Only two codes mean that a write may have been applied. */
    private static Failure unknown(Failure failure) {
        return failure.reason() == Failure.Reason.DEADLINE
                ? failure
                : new Failure(Failure.Reason.LEVEL_LOST, failure.message());
    }

    private static <R, T> void unary(
            StreamObserver<T> out,
            Decode<CompletionStage<Result<R>>> begin,
            Respond<R, T> respond,
            Function<Result.Failed<R>, FailureException> refuse) {
        serve(
                begin,
                Function.identity(),
                (stage, result) -> switch (result) {
                    case Result.Done<R>(R value) -> respond.encode(value);
                    case Result.Failed<R> failed -> throw refuse.apply(failed);
                },
                RpcAnswer.unary(out));
    }
}
