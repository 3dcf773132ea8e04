package io.dotkv.wire.identity;

import io.dotkv.kernel.NodeIdentity;
import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * How a caller finds out who is at the other end of a connection, before it sends anything else there. A node with an
 * {@link IdentityCheck} answers the first question by a header. A node without one would carry out any call, whomever
 * it is meant for; it is known by its responses.
 *
 * @param questions asked in order until one tells; none, if the messages of the calls name cluster and node themselves
 * @param takesUnknown whether calls go to a layer that does not know its node yet
 * @param needsCluster whether calls are refused while the caller does not know its own cluster. Whoever answers would
 *     pass then, and a stream is checked only at its start
 */
public record Identification(List<Question<?, ?>> questions, boolean takesUnknown, boolean needsCluster) {
    /** No questions: only the headers of the calls themselves are checked. */
    public static final Identification BY_HEADERS = new Identification(List.of(), true, false);

    private static final long TIMEOUT_SECONDS = 10;

    /**
     * A unary rpc that changes nothing.
     *
     * @param reading who gave a response; {@link NodeIdentity#UNKNOWN} if it does not tell
     */
    public record Question<Q, R>(MethodDescriptor<Q, R> method, Q request, Function<R, NodeIdentity> reading) {}

    /** The same questions, for a layer that is to be told who it is. */
    public Identification takingUnknown() {
        return new Identification(questions, true, needsCluster);
    }

    /** Who is at the other end; fails when that connection is not the one that the channel uses any more. */
    CompletableFuture<NodeIdentity> ask(Channel channel, Attributes connection, NodeIdentity meant) {
        CompletableFuture<Answer> answer = CompletableFuture.completedFuture(Answer.NONE);
        for (Question<?, ?> question : questions) {
            answer = answer.thenCompose(earlier -> earlier.tells()
                    ? CompletableFuture.completedFuture(earlier)
                    : ask(question, channel, connection, meant));
        }
        return answer.thenApply(Answer::identity);
    }

    private record Answer(NodeIdentity identity, boolean isFromHeader) {
        static final Answer NONE = new Answer(NodeIdentity.UNKNOWN, false);

        boolean tells() {
            return isFromHeader || !identity.equals(NodeIdentity.UNKNOWN);
        }
    }

    private static <Q, R> CompletableFuture<Answer> ask(
            Question<Q, R> question, Channel channel, Attributes connection, NodeIdentity meant) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .withCallCredentials(new OnlyOver(connection));
        Metadata headers = new Metadata();
        IdentityHeaders.put(headers, IdentityHeaders.TO, meant);
        headers.put(IdentityHeaders.IDENTIFY, "true");
        // Many calls may wait for the answer; the end of the first must not cancel the question.
        Context.ROOT.run(() -> {
            ClientCall<Q, R> call = channel.newCall(question.method, options);
            call.start(new Reader<>(question.reading, answer), headers);
            call.request(1);
            call.sendMessage(question.request);
            call.halfClose();
        });
        return answer;
    }

    /** Takes the first thing that tells. */
    private static final class Reader<R> extends ClientCall.Listener<R> {
        private final Function<R, NodeIdentity> reading;
        private final CompletableFuture<Answer> answer;

        Reader(Function<R, NodeIdentity> reading, CompletableFuture<Answer> answer) {
            this.reading = reading;
            this.answer = answer;
        }

        @Override
        public void onHeaders(Metadata headers) {
            IdentityHeaders.get(headers, IdentityHeaders.FROM)
                    .ifPresent(found -> answer.complete(new Answer(found, true)));
        }

        @Override
        public void onMessage(R response) {
            answer.complete(new Answer(reading.apply(response), false));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            onHeaders(trailers);
            if (status.isOk() || status.getCode() == Status.Code.UNIMPLEMENTED) {
                answer.complete(Answer.NONE);
            } else {
                answer.completeExceptionally(status.asException());
            }
        }
    }

    /** Keeps a question from going over another connection than the one in question. */
    private static final class OnlyOver extends CallCredentials {
        private final Attributes connection;

        OnlyOver(Attributes connection) {
            this.connection = connection;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Two connections can have equal attributes.
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
            if (request.getTransportAttrs() == connection) {
                call.apply(new Metadata());
            } else {
                call.fail(Status.UNAVAILABLE.withDescription("the connection was replaced"));
            }
        }
    }
}
