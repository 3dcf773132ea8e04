package io.dotkv.http.codec;

import com.google.common.base.Ascii;
import com.google.gson.JsonObject;
import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.server.http.HttpRoute;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Why a request has failed. It is answered with problem details (RFC 9457). */
public final class Problem extends RuntimeException {

    /** These are told before anything is sent, or by a node that knows that nothing was left behind. */
    private static final Set<String> UNAVAILABLE_UNAPPLIED =
            Set.of("TOO_FEW_REPLICAS", "REFUSED_BY_REPLICAS", "LAYOUT_CHANGED", "STOPPING", "NOT_READY");

    private final HttpResponseStatus status;
    private final JsonObject details = new JsonObject();
    private final HttpHeaders headers = new DefaultHttpHeaders();

    /** Of a request that has changed nothing. */
    public Problem(HttpResponseStatus status, String reason, String sentence) {
        super(sentence, null, false, false);
        this.status = status;
        details.addProperty("title", status.reasonPhrase());
        details.addProperty("status", status.code());
        details.addProperty("detail", sentence);
        details.addProperty("reason", reason);
        details.addProperty("outcome", Outcome.NOT_APPLIED.name());
    }

    public static Problem invalid(String sentence) {
        return new Problem(HttpResponseStatus.BAD_REQUEST, "INVALID_REQUEST", sentence);
    }

    /**
     * The failure of an rpc.
     *
     * @param mayHaveWritten whether the rpc can change something, and has got its request
     */
    public static Problem of(Status failure, @Nullable Metadata trailers, boolean mayHaveWritten) {
        com.google.rpc.Status full = StatusProto.fromStatusAndTrailers(failure, trailers);
        String reason = detail(full, ErrorInfo.class)
                .map(ErrorInfo::getReason)
                .orElse(failure.getCode().name());
        Problem problem = new Problem(statusOf(failure.getCode()), reason, full.getMessage());
        Optional<WriteOutcome> told = detail(full, WriteOutcome.class);
        if (told.map(write -> write.getOutcome() != Outcome.NOT_APPLIED)
                .orElse(mayHaveWritten && isDoubtful(failure.getCode(), reason))) {
            problem.details.addProperty("outcome", Outcome.UNKNOWN.name());
        }
        told.map(WriteOutcome::getRequestId)
                .filter(id -> !id.isEmpty())
                .ifPresent(id -> problem.details.addProperty("requestId", id));
        detail(full, RetryInfo.class)
                .ifPresent(retry -> problem.with(
                        HttpHeaderNames.RETRY_AFTER,
                        Long.toString(Math.ceilDiv(Durations.toMillis(retry.getRetryDelay()), 1000))));
        return failure.getCode() == Status.Code.UNAUTHENTICATED
                ? problem.with(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer")
                : problem;
    }

    private static <T extends Message> Optional<T> detail(com.google.rpc.Status status, Class<T> type) {
        for (Any detail : status.getDetailsList()) {
            try {
                if (detail.is(type)) {
                    return Optional.of(detail.unpack(type));
                }
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Optional.empty();
    }

    private static boolean isDoubtful(Status.Code code, String reason) {
        return switch (code) {
            case INVALID_ARGUMENT,
                    OUT_OF_RANGE,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    FAILED_PRECONDITION,
                    RESOURCE_EXHAUSTED,
                    UNIMPLEMENTED -> false;
            // A denial tells no outcome if it has ended a call that was waiting, such as for a lock.
            case UNAUTHENTICATED, PERMISSION_DENIED -> !reason.equals("FOREIGN_GROUP");
            case UNAVAILABLE -> !UNAVAILABLE_UNAPPLIED.contains(reason);
            case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ABORTED, INTERNAL, DATA_LOSS -> true;
        };
    }

    private static HttpResponseStatus statusOf(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case FAILED_PRECONDITION, ALREADY_EXISTS -> HttpResponseStatus.CONFLICT;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE, ABORTED, CANCELLED -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case OK, UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    /** Adds a header to its response. */
    public Problem with(CharSequence header, String value) {
        headers.set(header, value);
        return this;
    }

    /** On one line. */
    public String json() {
        return details.toString();
    }

    public FullHttpResponse response() {
        FullHttpResponse response = HttpRoute.response(
                status, "application/problem+json", (json() + "\n").getBytes(StandardCharsets.UTF_8));
        response.headers().add(headers);
        return response;
    }

    /** What a client has sent, short enough for a sentence. */
    public static String quoted(String text) {
        return '"' + Ascii.truncate(text, 80, "...") + '"';
    }
}
