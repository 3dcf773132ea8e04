package io.dotkv.security;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.security.v1.JoinRequest;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.replication.grpc.PipelineCheck;
import io.dotkv.replication.strict.grpc.StrictGrpcService;
import io.dotkv.security.AccessTable.AccessRule;
import io.dotkv.security.AuditTrail.CallInfo;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.server.limits.IncomingRequests;
import io.dotkv.server.limits.RequestSize;
import io.dotkv.tls.DeniedException;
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
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One call under access control. The caller is checked before the request is read, and the keys before the handler gets
 * it. A stream or a waiting {@code Lock} is checked again each second and with each new policy, so that it ends with
 * its role or token. To the handler, a call that is denied looks cancelled.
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
    private final boolean isPipeline;
    private final boolean isLock;
    private final PipelineDrain drain = new PipelineDrain();
    private final AtomicInteger stalledSeconds = new AtomicInteger();
    private volatile Caller caller = Caller.ANONYMOUS;
    private volatile @Nullable UserQuota quota;
    private volatile @Nullable Q request;
    private volatile boolean waitsForClient;
    private volatile boolean hasBegun;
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
        isPipeline = rpc().equals(ReplicationServiceGrpc.getPipelineMethod().getFullMethodName());
        isLock = rpc().equals(LockServiceGrpc.getLockMethod().getFullMethodName());
    }

    Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            authenticate();
            if (caller.kind() != Caller.Kind.NODE && !isExempt()) {
                quota = control.quotaOf(caller.user());
                count(getMethodDescriptor().getType().clientSendsOneMessage() ? CALL_BYTES : STREAM_BYTES);
                requireRoom(Code.RESOURCE_EXHAUSTED);
                IncomingRequests.onBytes(this::received);
            }
        } catch (DeniedException denial) {
            deny(denial);
            return new Listener<>() {};
        }
        waitForClient(getMethodDescriptor().getType().clientSendsOneMessage());
        Context context = Context.current()
                .withValues(
                        Caller.KEY,
                        caller,
                        PipelineCheck.KEY,
                        this::refusalOf,
                        StrictGrpcService.USER,
                        caller.user().getName());
        return new RequestListener(Contexts.interceptCall(context, this, headers, next));
    }

    private void authenticate() {
        caller = control.identify(connection, authorization);
        if (caller.kind() != Caller.Kind.ANONYMOUS || isExempt()) {
            connection.trust();
        }
        if (!isExempt()) {
            caller.require(rule.level(), null);
        }
    }

    private boolean isExempt() {
        return caller.kind() == Caller.Kind.ANONYMOUS && control.isOpen();
    }

    private KeyCheck authorize(Q message) {
        KeyCheck check = new KeyCheck(caller);
        if (!isExempt()) {
            rule.check().accept(message, check);
        }
        return check;
    }

    private void admit(Q message) {
        KeyCheck check = authorize(message);
        UserQuota own = quota;
        if (own != null) {
            own.takeRequests(caller.user(), check.weight(), System.nanoTime());
        }
        control.audit().writes(this::info, check.written());
    }

    @SuppressWarnings("unchecked") // Only the handler of a pipeline asks.
    private Optional<com.google.rpc.Status> refusalOf(PipelineRequest operation) {
        try {
            if (caller.kind() == Caller.Kind.ANONYMOUS) {
                authenticate();
            }
            admit((Q) operation);
            return Optional.empty();
        } catch (DeniedException denial) {
            control.audit().denied(info(), denial.reason(), denial.getMessage());
            return Optional.of(denial.status());
        }
    }

    /** Once a second. */
    void abortIfStalled() {
        // A watch ends by itself when its consumer is slow.
        boolean isUnread = !getMethodDescriptor().getType().clientSendsOneMessage() && !isReady();
        if ((waitsForClient || isUnread)
                && caller.kind() != Caller.Kind.NODE
                && stalledSeconds.incrementAndGet() > STALL_SECONDS) {
            connection.abort();
        }
    }

    /** Ends the call if its caller could not begin it now. */
    void recheck() {
        // Other unary calls do not wait. They are checked once more when their request is complete.
        if (isClosed || (getMethodDescriptor().getType().serverSendsOneMessage() && !isLock)) {
            return;
        }
        try {
            authenticate();
            Q first = request;
            if (first != null) {
                var _ = authorize(first);
            }
        } catch (DeniedException denial) {
            if (isPipeline) {
                drain.stop(denial).ifPresent(this::deny);
            } else {
                deny(denial);
            }
        }
    }

    private void waitForClient(boolean waits) {
        stalledSeconds.set(0);
        waitsForClient = waits;
    }

    private void received(long more) {
        count(more);
        try {
            requireRoom(isPipeline ? Code.ABORTED : Code.RESOURCE_EXHAUSTED);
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
            own.requireRoom(caller.user(), bytes, code);
        }
    }

    private synchronized void deny(DeniedException denial) {
        if (!isClosed) {
            control.audit().denied(info(), denial.reason(), denial.getMessage());
            // A lock may have been granted at this moment. It is free again when its lease ends.
            StatusRuntimeException failure = StatusProto.toStatusRuntimeException(
                    isLock && hasBegun ? denial.statusWithoutOutcome() : denial.status());
            isDenied = true;
            close(failure.getStatus(), Objects.requireNonNull(failure.getTrailers()));
        }
    }

    /** The last bytes have gone out, or never will. */
    synchronized void ended() {
        countOnly(0);
        isOver = true;
        if (isDenied) {
            return;
        }
        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
            control.audit().denied(info(), "INVALID_TOKEN", status.getDescription());
        } else if (rule.level() == AccessLevel.ADMIN
                || (rule.level() == AccessLevel.OPERATE
                        && (caller.kind() == Caller.Kind.USER || rpc().startsWith(BackupServiceGrpc.SERVICE_NAME)))
                || (request instanceof JoinRequest join && control.knows(join.getToken()))) {
            control.audit().called(info(), request, status.getCode().name());
        }
    }

    private String rpc() {
        return getMethodDescriptor().getFullMethodName();
    }

    private CallInfo info() {
        return new CallInfo(caller, connection.from(), rpc());
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!isClosed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // The filtered answer has the type of the answer.
    public synchronized void sendMessage(R message) {
        stalledSeconds.set(0);
        if (isLock) {
            recheck();
        }
        if (quota != null && getMethodDescriptor().getType().serverSendsOneMessage()) {
            countAnswer(((Message) message).getSerializedSize());
        }
        if (!isClosed) {
            super.sendMessage(
                    message instanceof WatchResponse changes && !isExempt()
                            ? (R) new KeyCheck(caller).readable(changes)
                            : message);
        }
        if (isPipeline) {
            drain.answered().ifPresent(this::deny);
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
                request = message;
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
            try {
                if (!isPipeline) {
                    admit(message);
                }
            } catch (DeniedException denial) {
                deny(denial);
            }
            if (!isDenied && (!isPipeline || drain.begin())) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            try {
                // A caller must not keep a role by sending its request slowly.
                Q first = request;
                if (first != null && stalledSeconds.get() > 0) {
                    authenticate();
                    var _ = authorize(first);
                }
            } catch (DeniedException denial) {
                deny(denial);
            }
            if (!isDenied) {
                waitForClient(isClosed);
                count(getMethodDescriptor().getType().serverSendsOneMessage() ? -parsedBytes : 0);
                hasBegun = true;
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
