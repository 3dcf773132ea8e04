package io.dotkv.server;

import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.server.limits.IncomingRequests;
import io.dotkv.server.limits.NoRoom;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Answers requests that cannot be parsed with INVALID_ARGUMENT. Left to itself the transport takes them for a defect of
 * the handler: it answers UNKNOWN and logs a stack trace for each. Also limits the answers to single
 * calls that have not gone out: the transport keeps them outside of the heap and without a bound. Streams have flow
 * control of their own.
 */
final class ParsedRequests implements ServerInterceptor {
    private final ByteBudget unsent;
    private final Guard security;

    /** @param unsent counts the answers to single calls that wait to go out */
    ParsedRequests(ByteBudget unsent, Guard security) {
        this.security = security;
        this.unsent = unsent;
    }

    /** The same service, which parses its requests inside the call. */
    ServerServiceDefinition of(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(ServerInterceptors.useMarshalledMessages(service, new Unparsed()), this);
    }

    @Override
    public <Q, R> Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        RefusableCall<Q, R> refusable = new RefusableCall<>(call, unsent);
        if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            IncomingRequests.onNoRoom(() -> refusable.refuse(NoRoom.forRequest()));
        }
        return new Parser<>(next.startCall(refusable, headers), refusable);
    }

    /** Hands the bytes on as they are. */
    private static final class Unparsed implements Marshaller<InputStream> {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    }

    /** Refuses the call at the first message that cannot be parsed. One thread, the transport's. */
    private final class Parser<Q, R> extends SimpleForwardingServerCallListener<Q> {
        private final RefusableCall<Q, R> call;

        Parser(Listener<Q> handler, RefusableCall<Q, R> call) {
            super(handler);
            this.call = call;
        }

        @Override
        @SuppressWarnings("unchecked") // All requests are unparsed here.
        public void onMessage(Q bytes) {
            if (call.refused) {
                return;
            }
            try {
                super.onMessage((Q) security.bounded(
                        call.getMethodDescriptor(), (InputStream) bytes, NodeServer.MAX_MESSAGE_BYTES));
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                if (e.getTrailers() != null
                        && (code == Status.Code.RESOURCE_EXHAUSTED || code == Status.Code.ABORTED)) {
                    // The node has no room to unpack the message now.
                    call.refuse(e);
                    return;
                }
                // A compressed message that is too large when it is unpacked ends the parse without a cause.
                if (!(e.getCause() instanceof InvalidProtocolBufferException)
                        && code != Status.Code.RESOURCE_EXHAUSTED) {
                    throw e;
                }
                call.refuse(Status.INVALID_ARGUMENT
                        .withDescription("the request is not a message of "
                                + call.getMethodDescriptor().getFullMethodName() + ": "
                                + e.getStatus().getDescription())
                        .asRuntimeException());
            } finally {
                if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
                    IncomingRequests.handled();
                }
            }
        }

        @Override
        public void onHalfClose() {
            if (!call.refused) {
                super.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            call.ended();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            call.ended();
            if (call.refused) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }

    /** The call as the handler sees it: cancelled once it was refused. */
    private static final class RefusableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final ByteBudget ofAll;
        private final ByteBudget.Share unsent;
        private volatile boolean refused;

        RefusableCall(ServerCall<Q, R> call, ByteBudget ofAll) {
            super(call);
            this.ofAll = ofAll;
            this.unsent = ofAll.new Share();
        }

        /** The call is over: its answer has gone out, or never will. */
        void ended() {
            unsent.release();
        }

        /**
         * Whether the answer to a single call has room until it has gone out; refuses the call if not. A write cannot
         * run again, so its answer may exceed the limit by as much again.
         */
        private boolean hasRoomFor(R message) {
            if (!getMethodDescriptor().getType().serverSendsOneMessage() || unsent.grow(sizeOf(message))) {
                return true;
            }
            String method = getMethodDescriptor().getFullMethodName();
            if (NoRoom.isWriteWithResults(method) && ofAll.heldBytes() + sizeOf(message) <= 2 * ofAll.maxBytes()) {
                unsent.add(sizeOf(message));
                return true;
            }
            refuse(NoRoom.forAnswerOf(method));
            return false;
        }

        /** The bytes of a message that the transport can write as it is. */
        private static long sizeOf(Object message) {
            try {
                return message instanceof KnownLength && message instanceof InputStream encoded
                        ? encoded.available()
                        : 0;
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        void refuse(StatusRuntimeException refusal) {
            if (!refused) {
                refused = true;
                Metadata trailers = refusal.getTrailers();
                super.close(refusal.getStatus(), trailers == null ? new Metadata() : trailers);
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!refused) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(R message) {
            if (!refused && hasRoomFor(message)) {
                super.sendMessage(message);
                if (super.isCancelled()) {
                    ended();
                }
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!refused) {
                super.close(status, trailers);
            }
        }

        @Override
        public boolean isCancelled() {
            return refused || super.isCancelled();
        }
    }
}
