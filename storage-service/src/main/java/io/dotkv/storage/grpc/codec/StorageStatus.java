package io.dotkv.storage.grpc.codec;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.wire.UnaryReply;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.ProtoUtils;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maps outcomes to gRPC responses and statuses, and back. A refusal travels in the field {@code refusal} of a response,
 * or in the trailers when the response has none.
 */
public final class StorageStatus {
    private static final Metadata.Key<io.dotkv.proto.storage.v1.Refusal> REFUSAL =
            ProtoUtils.keyForProto(io.dotkv.proto.storage.v1.Refusal.getDefaultInstance());

    private StorageStatus() {}

    public static StatusException of(MalformedException malformed) {
        return Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()).asException();
    }

    public static StatusException of(Refusal refusal) {
        Metadata trailers = new Metadata();
        trailers.put(REFUSAL, StorageAnswerCodec.encode(refusal));
        return codeOf(refusal.reason()).withDescription(refusal.detail()).asException(trailers);
    }

    /** The outcome is unknown to the storage itself. */
    public static StatusException unknown(String reason) {
        return Status.ABORTED.withDescription(reason).asException();
    }

    private static Status codeOf(Refusal.Reason reason) {
        return switch (reason) {
            case NOT_UNDERSTOOD -> Status.INVALID_ARGUMENT;
            case OVERLOADED -> Status.RESOURCE_EXHAUSTED;
            case EXPIRED -> Status.DEADLINE_EXCEEDED;
            case STOPPING, UNREACHABLE -> Status.UNAVAILABLE;
            case DAMAGED -> Status.DATA_LOSS;
            case ENGINE_FAILED -> Status.INTERNAL;
            case RETIRED,
                    STALE_PLACEMENT,
                    NOT_A_REPLICA,
                    NOT_A_FALLBACK,
                    NO_ACTOR,
                    NOT_VOTING,
                    CONTEXT_FROM_NOWHERE,
                    TOO_MANY_SIBLINGS,
                    CHANGE_IMPOSSIBLE,
                    CONDITION_FAILED,
                    WRONG_IDENTITY -> Status.FAILED_PRECONDITION;
        };
    }

    /** The response of this kind with a refusal; empty when it has no room for one. */
    public static Optional<Message> refusing(Message kind, Refusal refusal) {
        return Optional.ofNullable(refusalField(kind))
                .map(field -> kind.newBuilderForType()
                        .setField(field, StorageAnswerCodec.encode(refusal))
                        .build());
    }

    private static @Nullable FieldDescriptor refusalField(Message response) {
        return response.getDescriptorForType().findFieldByName("refusal");
    }

    /** What a response means to its caller. */
    public static <M extends Message, T> Outcome<T> outcome(M response, String peer, UnaryReply.Decode<M, T> result)
            throws MalformedException {
        FieldDescriptor field = refusalField(response);
        if (field != null && response.hasField(field)) {
            return Outcome.refused(
                    StorageAnswerCodec.decode((io.dotkv.proto.storage.v1.Refusal) response.getField(field)));
        }
        if (field != null && field.getContainingOneof() != null && !response.hasOneof(field.getContainingOneof())) {
            return Outcome.unknown("the storage at " + peer + " answered neither a result nor a refusal");
        }
        return Outcome.done(result.decode(response));
    }

    /**
     * What a failed rpc means to its caller.
     *
     * @param readOnly whether the rpc changes nothing, so that without an answer it surely left nothing behind
     */
    public static <T> Outcome<T> outcome(Throwable failure, String peer, boolean readOnly) {
        if (failure instanceof MalformedException malformed) {
            return Outcome.unknown("the storage at " + peer + " sent a malformed response: " + malformed.getMessage());
        }
        Status status = Status.fromThrowable(failure);
        Metadata trailers = Status.trailersFromThrowable(failure);
        io.dotkv.proto.storage.v1.Refusal refusal = trailers == null ? null : trailers.get(REFUSAL);
        if (refusal != null) {
            return Outcome.refused(StorageAnswerCodec.decode(refusal));
        }
        String what = "the storage at " + peer + " answered " + describe(status);
        return switch (status.getCode()) {
            case INVALID_ARGUMENT, UNIMPLEMENTED ->
                Outcome.refused(new Refusal(Refusal.Reason.NOT_UNDERSTOOD, 0, what));
            case UNAVAILABLE ->
                readOnly ? Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, what)) : Outcome.unknown(what);
            case RESOURCE_EXHAUSTED ->
                readOnly ? Outcome.refused(new Refusal(Refusal.Reason.OVERLOADED, 0, what)) : Outcome.unknown(what);
            default -> Outcome.unknown(what);
        };
    }

    public static String describe(Status status) {
        Object detail = status.getDescription() != null ? status.getDescription() : status.getCause();
        return detail == null ? status.getCode().name() : status.getCode() + ": " + detail;
    }
}
