package io.dotkv.cluster.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.PeerRefusedException;
import io.dotkv.cluster.api.PeerRefusedException.Reason;
import io.dotkv.wire.ErrorStatus;
import io.dotkv.wire.UnaryReply;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Maps the failures of the layer to gRPC statuses. The reason is sent in {@link ErrorInfo}. */
final class Refusals {

    private Refusals() {}

    static StatusException of(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> of(wrapped.getCause());
            case StatusException relayed -> relayed;
            case PeerRefusedException refused ->
                precondition(refused.reason().name(), String.valueOf(refused.getMessage()));
            case NotAgreedException undecided -> of(undecided);
            case IllegalArgumentException malformed ->
                Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()).asException();
            case IllegalStateException stopped ->
                Status.UNAVAILABLE.withDescription(stopped.getMessage()).asException();
            default ->
                Status.INTERNAL
                        .withDescription("The cluster layer failed on this request.")
                        .withCause(failure)
                        .asException();
        };
    }

    private static StatusException of(NotAgreedException failure) {
        return failure.refusal().isPresent()
                ? precondition(failure.refusal().get().name(), String.valueOf(failure.getMessage()))
                : Status.UNAVAILABLE
                        .withDescription(failure.getMessage()
                                + (failure.mayTakeEffect() ? ". It may still take effect; ask again." : "."))
                        .asException();
    }

    private static StatusException precondition(String reason, String sentence) {
        return StatusProto.toStatusException(
                ErrorStatus.of(Code.FAILED_PRECONDITION, reason, sentence).build());
    }

    /** The reply to a call, whose failures are those that the other node meant. */
    static <M, R> UnaryReply<M, R> reply(UnaryReply.Decode<M, R> decode) {
        return new UnaryReply<>(decode, failure -> {
            throw failure(failure);
        });
    }

    /** The failure that the other node meant, or an {@link IOException} when it was not reached. */
    static Exception failure(Throwable failure) {
        if (failure instanceof CompletionException wrapped && wrapped.getCause() != null) {
            return failure(wrapped.getCause());
        }
        if (!(failure instanceof StatusRuntimeException refused)) {
            return new IOException("The cluster layer of the other node is not reachable: " + failure, failure);
        }
        String description = String.valueOf(refused.getStatus().getDescription());
        Optional<Reason> reason = reason(refused);
        if (reason.isPresent()) {
            return new PeerRefusedException(reason.get(), description);
        }
        return switch (refused.getStatus().getCode()) {
            case INVALID_ARGUMENT -> new IllegalArgumentException(description, refused);
            case DEADLINE_EXCEEDED -> new IOException("it did not answer in time", refused);
            case UNAVAILABLE -> new IOException("it cannot be reached: " + description, refused);
            // gRPC reports an exception of HTTP/2 if the first bytes of the answer are of another protocol.
            default ->
                description.equals("http2 exception")
                        ? new IOException("it does not speak gRPC; is this the port of its --listen?", refused)
                        : new IOException("it failed: " + refused.getMessage(), refused);
        };
    }

    private static Optional<Reason> reason(StatusRuntimeException failure) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        if (status == null) {
            return Optional.empty();
        }
        for (Any detail : status.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                String name = unpack(detail).getReason();
                for (Reason reason : Reason.values()) {
                    if (reason.name().equals(name)) {
                        return Optional.of(reason);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static ErrorInfo unpack(Any detail) {
        try {
            return detail.unpack(ErrorInfo.class);
        } catch (InvalidProtocolBufferException e) {
            return ErrorInfo.getDefaultInstance();
        }
    }
}
