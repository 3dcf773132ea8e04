package io.dotkv.server;

import com.google.protobuf.MessageLite;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.server.connection.CallRoom;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.wire.AnswerRoom;
import io.dotkv.wire.ReadGuesses;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the large answer of a read until it has gone out. Its size is not known before it is made. So an answer
 * without room is dropped, and the read runs again when that much is reserved. A read whose rows have had no room on
 * their way runs again too, until its deadline, with a {@linkplain ReadGuesses guess}.
 *
 * <p>The answer of a pop must not be dropped, so its handler gets an {@link AnswerRoom}, and fails before it removes
 * anything.
 */
final class LargeAnswers implements ServerInterceptor {

    /** In all services for clients, the rpcs with these names change nothing. */
    private static final Set<String> READS =
            Set.of("Get", "GetMany", "Read", "ReadAt", "ReadKeys", "ReadRecords", "Scan", "CombineSets", "Explain");

    private static final String POP = CollectionServiceGrpc.getPopMethod().getFullMethodName();

    private final MemoryAccount replies;
    private final LongSupplier callNanos;

    /** @param callNanos how long the current call may take */
    LargeAnswers(MemoryAccount replies, LongSupplier callNanos) {
        this.replies = replies;
        this.callNanos = callNanos;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        OpenConnection connection = call.getAttributes().get(OpenConnection.KEY);
        return connection != null
                        && method.getType() == MethodDescriptor.MethodType.UNARY
                        && (READS.contains(method.getBareMethodName()) || POP.equals(method.getFullMethodName()))
                ? new RepeatableCall<>(call, headers, next, connection)
                : next.startCall(call, headers);
    }

    /** Listens on the loop of the connection. The answer comes on any thread. */
    private final class RepeatableCall<Q, R> extends ForwardingServerCallListener<Q> {
        private final ServerCall<Q, R> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, R> next;
        private final CallRoom room;
        private final ScheduledExecutorService loop;
        private final ReadGuesses guesses = new ReadGuesses();
        private final Context context = Context.current();
        private final Deadline lastGuess =
                Deadline.after(callNanos.getAsLong() - ReadGuesses.LEAST_LEFT_NANOS, TimeUnit.NANOSECONDS);
        private ServerCall.Listener<Q> handler;
        private @Nullable Q request;
        private boolean hasHeaders;

        RepeatableCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, OpenConnection connection) {
            this.loop = connection.loop();
            this.call = call;
            this.headers = headers;
            this.next = next;
            this.room = new CallRoom(connection, replies);
            this.handler = start(true, ClientMemory.FREE_MESSAGE_BYTES);
        }

        private ServerCall.Listener<Q> start(boolean isFirst, long roomBytes) {
            if (!POP.equals(call.getMethodDescriptor().getFullMethodName())) {
                return next.startCall(new CallAttempt(isFirst, null), headers);
            }
            AnswerRoom ofWrite = new AnswerRoom(roomBytes);
            return Contexts.interceptCall(
                    context.withValue(AnswerRoom.KEY, ofWrite), new CallAttempt(isFirst, ofWrite), headers, next);
        }

        @Override
        protected ServerCall.Listener<Q> delegate() {
            return handler;
        }

        @Override
        public void onMessage(Q message) {
            request = message;
            super.onMessage(message);
        }

        @Override
        public void onCancel() {
            room.release();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            room.release();
            super.onComplete();
        }

        /** Forgets the handler at once, because it still holds its result. */
        private void awaitRoom(long bytes) {
            handler = new ServerCall.Listener<>() {};
            room.giveBack();
            var _ = loop.schedule(
                    () -> room.reserve(bytes, context.wrap(() -> repeat(bytes))),
                    guesses.pauseNanos(),
                    TimeUnit.NANOSECONDS);
        }

        private void repeat(long roomBytes) {
            handler = start(false, roomBytes);
            handler.onMessage(request);
            handler.onHalfClose();
        }

        private final class CallAttempt extends SimpleForwardingServerCall<Q, R> {
            private final boolean isFirst;
            private final @Nullable AnswerRoom ofWrite;
            private long lackedBytes;

            CallAttempt(boolean isFirst, @Nullable AnswerRoom ofWrite) {
                super(call);
                this.isFirst = isFirst;
                this.ofWrite = ofWrite;
            }

            @Override
            public void sendHeaders(Metadata ofAnswer) {
                if (!hasHeaders) {
                    hasHeaders = true;
                    super.sendHeaders(ofAnswer);
                }
            }

            @Override
            public void sendMessage(R answer) {
                long bytes = answer instanceof MessageLite message ? message.getSerializedSize() : 0;
                if (answer instanceof GetManyResponse batch
                        && batch.getResultsList().stream()
                                .anyMatch(each ->
                                        ReadGuesses.isOverload(each.getFailure().getDetailsList()))
                        && !lastGuess.isExpired()) {
                    lackedBytes = Math.max(bytes, guesses.nextBytes());
                    return;
                } else if (bytes > ClientMemory.FREE_MESSAGE_BYTES && !room.tryReserve(bytes) && ofWrite == null) {
                    lackedBytes = bytes;
                    return;
                } else if (bytes > ClientMemory.FREE_MESSAGE_BYTES || !isFirst) {
                    room.awaitClient(bytes);
                }
                super.sendMessage(answer);
            }

            @Override
            public void close(Status status, Metadata trailers) {
                if (ofWrite != null) {
                    lackedBytes = ofWrite.neededBytes();
                } else if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                        && ReadGuesses.isOverload(StatusProto.fromStatusAndTrailers(status, trailers)
                                .getDetailsList())
                        && !lastGuess.isExpired()) {
                    lackedBytes = guesses.nextBytes();
                }
                if (lackedBytes == 0) {
                    super.close(status, trailers);
                } else {
                    // The answer may grow until it is made again.
                    loop.execute(() -> awaitRoom(lackedBytes + lackedBytes / 8));
                }
            }
        }
    }
}
