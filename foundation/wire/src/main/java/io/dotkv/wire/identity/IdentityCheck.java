package io.dotkv.wire.identity;

import com.google.common.util.concurrent.RateLimiter;
import io.dotkv.kernel.NodeIdentity;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses calls to a layer that are meant for another node, and names the own node in the answers to the others. The
 * refusal is {@code UNAVAILABLE}, since the node that is meant is not here. Calls that name nobody pass untouched:
 * clients and tools make those. Any thread.
 */
public final class IdentityCheck implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityCheck.class);

    private final Supplier<NodeIdentity> own;
    private final RateLimiter oncePerMinute = RateLimiter.create(1.0 / 60);

    /** @param own whom the layer works for, as far as it knows at present */
    public IdentityCheck(Supplier<NodeIdentity> own) {
        this.own = own;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!headers.containsKey(IdentityHeaders.TO)) {
            return next.startCall(call, headers);
        }
        Optional<NodeIdentity> meant = IdentityHeaders.get(headers, IdentityHeaders.TO);
        ServerCall<Q, R> signed = new Signed<>(call);
        if (meant.isEmpty()) {
            signed.close(
                    Status.INVALID_ARGUMENT.withDescription("the header dotkv-to must be \"cluster id/node name\""),
                    new Metadata());
        } else if (own.get().contradicts(meant.get())) {
            refuse(signed, meant.get());
        } else if (headers.containsKey(IdentityHeaders.IDENTIFY)
                && call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
            signed.sendHeaders(new Metadata());
            signed.sendMessage(call.getMethodDescriptor().parseResponse(InputStream.nullInputStream()));
            signed.close(Status.OK, new Metadata());
        } else if (own.get().is(meant.get())) {
            return next.startCall(signed, headers);
        } else {
            Undecided<Q, R> undecided = new Undecided<>(signed, meant.get());
            return undecided.guard(next.startCall(undecided, headers));
        }
        return new ServerCall.Listener<>() {};
    }

    private void refuse(ServerCall<?, ?> call, NodeIdentity meant) {
        String why = "this is " + own.get() + ", not " + meant;
        if (oncePerMinute.tryAcquire()) {
            LOG.warn("Refused a call of another node: {}. That node had this address before.", why);
        }
        call.close(Status.UNAVAILABLE.withDescription(why), new Metadata());
    }

    /** Names the own node in the headers, and in the trailers for a call that fails without headers. */
    private final class Signed<Q, R> extends SimpleForwardingServerCall<Q, R> {
        Signed(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            IdentityHeaders.put(headers, IdentityHeaders.FROM, own.get());
            super.sendHeaders(headers);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            IdentityHeaders.put(trailers, IdentityHeaders.FROM, own.get());
            super.close(status, trailers);
        }
    }

    /**
     * A call that began before the layer knew its node. No message passes in either direction once that has turned out
     * to be another one.
     */
    private final class Undecided<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final NodeIdentity meant;
        private boolean isClosed;

        Undecided(ServerCall<Q, R> call, NodeIdentity meant) {
            super(call);
            this.meant = meant;
        }

        ServerCall.Listener<Q> guard(ServerCall.Listener<Q> listener) {
            return new SimpleForwardingServerCallListener<>(listener) {
                @Override
                public void onMessage(Q message) {
                    if (goesOn()) {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (goesOn()) {
                        super.onHalfClose();
                    }
                }

                /* A handler that has not ended its call learns of a refusal as of a cancellation. */
                @Override
                public void onComplete() {
                    if (own.get().contradicts(meant)) {
                        super.onCancel();
                    } else {
                        super.onComplete();
                    }
                }
            };
        }

        private synchronized boolean goesOn() {
            if (!own.get().contradicts(meant)) {
                return true;
            }
            if (!isClosed) {
                isClosed = true;
                refuse(delegate(), meant);
            }
            return false;
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (goesOn()) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(R message) {
            if (goesOn()) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (goesOn()) {
                isClosed = true;
                super.close(status, trailers);
            }
        }
    }
}
