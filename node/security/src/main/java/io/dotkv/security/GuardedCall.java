package io.dotkv.security;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.security.v1.JoinRequest;
import io.dotkv.replication.api.Principal;
import io.dotkv.security.AccessTable.AccessRule;
import io.dotkv.security.AuditTrail.CallInfo;
import io.dotkv.server.CallChain;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.server.limits.RequestSize;
import io.dotkv.tls.DeniedException;
import io.dotkv.wire.ArrivingBytes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call under access control. Its caller is authenticated before the request is read, and its bytes count for
 * its user. The rest of a client's call is checked by the wrappers of the client API. Any other call is limited and
 * audited here, and a stream is checked again each second and with each new policy, so that it ends with its role or
 * token. To the handler, a call that is denied looks cancelled.
 *
 * <p>Threading: requests come on the event loop, answers and rechecks on any thread.
 */
final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /** What an open call counts as. */
    private static final int CALL_BYTES = 2 << 10;

    /** The same for a stream of requests. The transport keeps those that are not asked for yet. */
    private static final int STREAM_BYTES = 256 << 10;

    /**
     * For sending a request, or taking an answer. Counted in ticks, so that a pause of this process does not count.
     */
    private static final int STALL_SECONDS = 30;

    private final AccessControl control;
    private final AccessRule<Q> rule;
    private final OpenConnection connection;
    private final @Nullable String authorization;
    private final boolean isOfClient;
    private final AtomicInteger stalledSeconds = new AtomicInteger();
    private volatile Principal login = Principal.ANONYMOUS;
    private volatile @Nullable UserQuota quota;
    private volatile @Nullable Q request;
    private volatile boolean waitsForClient;
    private volatile boolean isDenied;
    private volatile boolean isClosed;
    private volatile Status status = Status.CANCELLED;
    private boolean isOver;
    private long bytes;

    GuardedCall(ServerCall<Q, R> call, AccessControl control, AccessRule<Q> rule, @Nullable String authorization) {
        super(call);
        this.control = control;
        this.rule = rule;
        this.authorization = authorization;
        connection = Objects.requireNonNull(call.getAttributes().get(OpenConnection.KEY));
        isOfClient = CallChain.isForClients(getMethodDescriptor().getServiceName());
    }

    Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            login = control.login(connection, authorization);
            Caller caller = caller();
            control.require(caller, rule.level());
            if (!caller.isUnrestricted() && !control.isExempt(caller)) {
                quota = control.quotaOf(caller.user());
                count(getMethodDescriptor().getType().clientSendsOneMessage() ? CALL_BYTES : STREAM_BYTES);
                requireRoom(Code.RESOURCE_EXHAUSTED);
                ArrivingBytes.listen(this::received);
            }
        } catch (DeniedException denial) {
            deny(denial);
            return new Listener<>() {};
        }
        waitForClient(getMethodDescriptor().getType().clientSendsOneMessage());
        Context context = Context.current().withValue(Login.KEY, login);
        return new RequestListener(Contexts.interceptCall(context, this, headers, next));
    }

    private Caller caller() {
        return Login.callerOf(login);
    }

    /** A node speaks only under the name of its certificate. */
    private void requireSender(Caller caller, @Nullable Q message) {
        Function<Q, String> sender = rule.sender();
        if (sender != null
                && message != null
                && !control.isExempt(caller)
                && caller.kind() != Caller.Kind.PASSWORD
                && !caller.user().getName().equals(sender.apply(message))) {
            throw new DeniedException(
                    Code.PERMISSION_DENIED,
                    "WRONG_NODE",
                    "The certificate is that of " + caller + ", and the message names another sender.");
        }
    }

    private void admit(Q message) {
        try {
            requireSender(caller(), message);
            UserQuota own = quota;
            if (own != null) {
                own.takeRequests(caller().user(), 1, System.nanoTime());
            }
        } catch (DeniedException denial) {
            deny(denial);
        }
    }

    /** Once a second. */
    void abortIfStalled() {
        // A watch ends by itself when its consumer is slow.
        boolean isUnread = !getMethodDescriptor().getType().clientSendsOneMessage() && !isReady();
        if ((waitsForClient || isUnread)
                && !caller().isUnrestricted()
                && stalledSeconds.incrementAndGet() > STALL_SECONDS) {
            connection.abort();
        }
    }

    /** Ends a stream if its caller could not begin it now. */
    void recheck() {
        // Unary calls do not wait. They are checked once more when their request is complete.
        if (!isClosed && !getMethodDescriptor().getType().serverSendsOneMessage()) {
            checkAgain();
        }
    }

    private void checkAgain() {
        try {
            if (!isOfClient && login instanceof Login known) {
                Caller caller = known.current();
                control.require(caller, rule.level());
                requireSender(caller, request);
            }
        } catch (DeniedException denial) {
            deny(denial);
        }
    }

    private void waitForClient(boolean waits) {
        stalledSeconds.set(0);
        waitsForClient = waits;
    }

    private void received(long more) {
        count(more);
        try {
            // Of a client's stream, earlier requests may have been applied.
            boolean hasBegun = isOfClient && !getMethodDescriptor().getType().clientSendsOneMessage();
            requireRoom(hasBegun ? Code.ABORTED : Code.RESOURCE_EXHAUSTED);
        } catch (DeniedException denial) {
            deny(denial);
        }
    }

    private synchronized void count(long more) {
        UserQuota own = quota;
        if (own != null && !isOver) {
            bytes += more;
            own.addBytes(more);
        }
    }

    private synchronized void countOnly(long total) {
        count(total - bytes);
    }

    private synchronized void requireRoom(Code code) {
        UserQuota own = quota;
        if (own != null) {
            own.requireRoom(caller().user(), bytes, code);
        }
    }

    private synchronized void deny(DeniedException denial) {
        if (!isClosed) {
            control.audit().denied(info(), denial.reason(), denial.getMessage());
            StatusRuntimeException failure = StatusProto.toStatusRuntimeException(denial.status());
            isDenied = true;
            close(failure.getStatus(), Objects.requireNonNull(failure.getTrailers()));
        }
    }

    /** The last bytes have gone out, or never will. */
    synchronized void ended() {
        countOnly(0);
        isOver = true;
        if (isDenied || isOfClient) {
            return;
        }
        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
            control.audit().denied(info(), "INVALID_TOKEN", status.getDescription());
        } else if (rule.level() == AccessLevel.ADMIN
                || (rule.level() == AccessLevel.OPERATE && caller().kind() == Caller.Kind.USER && !isPolled())
                || (request instanceof JoinRequest join && control.knows(join.getToken()))) {
            control.audit().called(info(), request, status.getCode().name());
        }
    }

    /** An open console would displace all other records. */
    private boolean isPolled() {
        return request instanceof GetActivityRequest;
    }

    private CallInfo info() {
        return new CallInfo(
                caller(),
                connection.from().toString().replaceFirst("^/", ""),
                getMethodDescriptor().getFullMethodName());
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!isClosed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        stalledSeconds.set(0);

        if (quota != null && getMethodDescriptor().getType().serverSendsOneMessage()) {
            countAnswer(((Message) message).getSerializedSize());
        }
        if (!isClosed) {
            super.sendMessage(message);
        }
    }

    /** The result of a write is always told. A strict batch with a large answer has changed nothing. */
    private void countAnswer(int size) {
        try {
            if (size > ByteBudget.SMALL_BYTES && rule.level() == AccessLevel.READ) {
                requireRoom(Code.RESOURCE_EXHAUSTED);
            }
            count(size);
        } catch (DeniedException denial) {
            deny(denial);
        }
    }

    @Override
    public synchronized void close(Status result, Metadata trailers) {
        if (!isClosed) {
            isClosed = true;
            status = result;
            waitForClient(true);
            super.close(result, trailers);
        }
    }

    @Override
    public boolean isCancelled() {
        return isDenied || super.isCancelled();
    }

    /** Passes on the requests that are allowed. */
    private final class RequestListener extends SimpleForwardingServerCallListener<Q> {
        private long parsedBytes;

        RequestListener(Listener<Q> handler) {
            super(handler);
        }

        @Override
        public void onMessage(Q message) {
            if (getMethodDescriptor().getType().clientSendsOneMessage()) {
                request = isOfClient ? null : message;
                // The most that a small request can take when it is parsed. A caller can keep it by not ending the
                // call.
                parsedBytes = quota == null
                        ? 0
                        : (long) RequestSize.FIELD_BYTES
                                * Math.min(((Message) message).getSerializedSize(), RequestSize.SMALL_BYTES);
                count(parsedBytes);
            } else {
                countOnly(STREAM_BYTES);
            }
            if (!isOfClient) {
                admit(message);
            }
            if (!isDenied) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            // A caller must not keep a role by sending its request slowly.
            if (stalledSeconds.get() > 0) {
                checkAgain();
            }
            if (!isDenied) {
                waitForClient(isClosed);
                count(getMethodDescriptor().getType().serverSendsOneMessage() ? -parsedBytes : 0);

                super.onHalfClose();
            }
        }

        @Override
        public void onComplete() {
            if (isDenied) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
