package io.dotkv.server.connection;

import com.google.protobuf.MessageLite;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ports.Scheduler;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connection of a client that leaves a large answer unread for 30 s after the end of its stream. The status
 * waits behind the answer, and gRPC lets a server drop neither in another way.
 */
public final class UnreadStreams implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadStreams.class);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Scheduler scheduler;

    public UnreadStreams(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        OpenConnection connection = call.getAttributes().get(OpenConnection.KEY);
        return next.startCall(
                connection == null || call.getMethodDescriptor().getType().serverSendsOneMessage()
                        ? call
                        : new WatchedCall<>(call, connection),
                headers);
    }

    private final class WatchedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final OpenConnection connection;

        /** Cancelled when the transport is done with the call. */
        private final Context context = Context.current();

        private volatile int lastBytes;

        WatchedCall(ServerCall<Q, R> call, OpenConnection connection) {
            super(call);
            this.connection = connection;
        }

        @Override
        public void sendMessage(R message) {
            lastBytes = ((MessageLite) message).getSerializedSize();
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (lastBytes > ByteBudget.SMALL_BYTES && !isReady()) {
                Scheduler.Cancellable patience = scheduler.schedule(this::abort, PATIENCE_NANOS);
                context.addListener(done -> patience.cancel(), Runnable::run);
            }
            super.close(status, trailers);
        }

        private void abort() {
            LOG.warn(
                    "The connection from {} is closed: it does not read the last answer of {}.",
                    connection.from(),
                    getMethodDescriptor().getFullMethodName());
            connection.abort();
        }
    }
}
