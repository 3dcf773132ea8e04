package io.dotkv.replication.local;

import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.WaitingRequest;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.TokenCodec.RefusedException;
import io.dotkv.replication.route.Topology;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Admits reads, writes and scans, and begins each when enough replicas can be reached. Any thread. */
final class RequestIntake {
    /** Decodes the token of a request. Returns a function that begins the request on the then current topology. */
    @FunctionalInterface
    interface Decode<T> {
        Function<Topology, CompletionStage<T>> in(Topology topology) throws RefusedException;
    }

    <T> CompletionStage<Result<T>> serve(Operation.Coordinated operation, RequestPorts port, Decode<Result<T>> decode) {
        Function<String, Failure> refusal = port.admit(operation.sizeBytes(), operation.deadlineNanos());
        return refusal == null
                ? admitted(operation, port, decode)
                : WaitingRequest.after(
                        refusal.apply(FailureMessages.subject(operation)),
                        port,
                        operation.sizeBytes(),
                        operation.deadlineNanos(),
                        () -> admitted(operation, port, decode));
    }

    private <T> CompletionStage<Result<T>> admitted(
            Operation.Coordinated operation, RequestPorts port, Decode<Result<T>> decode) {
        try {
            Topology current = Objects.requireNonNull(port.topology().get());
            return beginOrHold(operation, current, decode.in(current), port);
        } catch (RefusedException refused) {
            port.admission().leave(operation.sizeBytes());
            port.admission().done();
            return Result.refused(refused.failure(FailureMessages.subject(operation)));
        }
    }

    private <T> CompletionStage<T> beginOrHold(
            Operation.Coordinated operation,
            Topology current,
            Function<Topology, CompletionStage<T>> begin,
            RequestPorts port) {
        return current.hasEnough(operation) ? begin.apply(current) : HeldRequest.hold(operation, current, begin, port);
    }
}
