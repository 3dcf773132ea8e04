package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.UnknownOutcomeException;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A unary rpc with its request, and what the client must know to route and retry it.
 *
 * @param requestId the id in the request of a write; empty if it has none
 * @param key the bytes whose hash is the partition of the call; null if any node is as good as another
 * @param held for how long the node may hold the call before it answers, which is added to the timeout
 * @param isUrgent whether it passes the calls that wait for room
 * @param isRetry whether an attempt of this write before this call may have been applied
 */
public record Call<Q extends Message, R>(
        MethodDescriptor<Q, R> method,
        Q request,
        Effect effect,
        String requestId,
        @Nullable ByteString key,
        Duration held,
        boolean isUrgent,
        boolean isRetry) {
    /** What a second attempt would do. */
    public enum Effect {
        /** No harm, and nobody needs to know whether the first one arrived. */
        READ,
        /** The same write. */
        WRITE,
        /** Another change. */
        UNREPEATABLE
    }

    /** A call that changes nothing, or does no harm when it is done twice. */
    public static <Q extends Message, R> Call<Q, R> read(MethodDescriptor<Q, R> method, Q request) {
        return new Call<>(method, request, Effect.READ, "", null, Duration.ZERO, false, false);
    }

    /** A write whose attempts are one write: it has this request id, or it is idempotent and the id is empty. */
    public static <Q extends Message, R> Call<Q, R> write(MethodDescriptor<Q, R> method, Q request, String requestId) {
        return new Call<>(method, request, Effect.WRITE, requestId, null, Duration.ZERO, false, false);
    }

    /** A change that is made again only if it was certainly not applied. */
    public static <Q extends Message, R> Call<Q, R> atMostOnce(MethodDescriptor<Q, R> method, Q request) {
        return new Call<>(method, request, Effect.UNREPEATABLE, "", null, Duration.ZERO, false, false);
    }

    /** A random request id. It need not be secret, only different from all others. */
    public static String newRequestId() {
        return UUID.randomUUID().toString();
    }

    public Call<Q, R> about(ByteString key) {
        return new Call<>(method, request, effect, requestId, key, held, isUrgent, isRetry);
    }

    /** Such a call is urgent too, so that those that wait for a lock leave room for others. */
    public Call<Q, R> held(Duration held) {
        return new Call<>(method, request, effect, requestId, key, held, true, isRetry);
    }

    /** For the renewal of a lease. */
    public Call<Q, R> urgent() {
        return new Call<>(method, request, effect, requestId, key, held, true, isRetry);
    }

    /** With true, the same write as a retry. A request that has the field {@code retry} then tells the node. */
    @SuppressWarnings("unchecked") // A builder gives the type of its message.
    public Call<Q, R> retry(boolean isMarked) {
        if (!isMarked || isRetry) {
            return this;
        }
        FieldDescriptor mark = request.getDescriptorForType().findFieldByName("retry");
        Q marked = mark == null
                ? request
                : (Q) request.toBuilder().setField(mark, true).build();
        return new Call<>(method, marked, effect, requestId, key, held, isUrgent, true);
    }

    /**
     * What the user is told of a failure of this call. If a retry was not applied, the outcome of its write stays
     * unknown. A refusal stays a refusal, because the user has to correct the call.
     */
    public DotKvException told(DotKvException failure) {
        if (!isRetry || !(failure instanceof NotAppliedException) || failure instanceof RefusedException) {
            return failure;
        }
        DotKvException unknown = new UnknownOutcomeException(
                failure.getMessage() + CallFailed.ANOTHER_ATTEMPT,
                failure.code(),
                failure.reason(),
                failure.endpoint().orElse(null),
                requestId);
        unknown.initCause(failure.getCause());
        return unknown;
    }

    CallFailed.Kind kind() {
        return effect == Effect.READ ? CallFailed.Kind.READ : CallFailed.Kind.WRITE;
    }
}
