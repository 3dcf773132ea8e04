package io.dotkv.security;

import com.google.rpc.Code;
import io.dotkv.proto.security.v1.User;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.tls.DeniedException;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the checks of a node with certificates or a password share. It makes a {@link GuardedCall} of each gRPC call,
 * and has open calls and lasting operations checked again. Any thread.
 */
final class AccessControl implements ServerInterceptor {
    private final AccessTable table;
    private final Authenticator authenticator;
    private final AuditTrail audit;
    private final Leniency leniency;
    private final Set<GuardedCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private final Map<String, UserQuota> quotas = new ConcurrentHashMap<>();
    private final Set<Runnable> lasting = ConcurrentHashMap.newKeySet();
    private final AtomicLong round = new AtomicLong();
    private final long userBytes;

    /**
     * What a node does without.
     *
     * @param takesPlaintext whether a connection needs no TLS
     * @param takesAnonymous whether callers without credentials may then do everything
     */
    record Leniency(BooleanSupplier takesPlaintext, boolean takesAnonymous) {
        boolean isOpen() {
            return takesAnonymous && takesPlaintext.getAsBoolean();
        }
    }

    /** @param userBytes the default limit of a user */
    AccessControl(AccessTable table, Authenticator authenticator, AuditTrail audit, Leniency leniency, long userBytes) {
        this.table = table;
        this.authenticator = authenticator;
        this.audit = audit;
        this.leniency = leniency;
        this.userBytes = userBytes;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        GuardedCall<Q, R> guarded =
                new GuardedCall<>(call, this, table.of(call.getMethodDescriptor()), headers.get(Authenticator.HEADER));
        calls.add(guarded);
        Context.current()
                .addListener(
                        _ -> {
                            calls.remove(guarded);
                            guarded.ended();
                        },
                        Runnable::run);
        return guarded.start(headers, next);
    }

    /**
     * The login of a client, or a {@link DeniedException}. One with a password outlasts a change of it, as in Redis. So
     * that change breaks no connection.
     */
    Login login(OpenConnection connection, @Nullable String authorization) {
        return new Login(this, () -> identify(connection, authorization), before -> {
            requireTls(connection);
            return before.kind() == Caller.Kind.PASSWORD ? before : identify(connection, authorization);
        });
    }

    /** Whether a client has valid credentials of any kind, or needs none. */
    boolean admits(OpenConnection connection, @Nullable String authorization) {
        try {
            return leniency.isOpen()
                    || authenticator.identify(connection, authorization).kind() != Caller.Kind.ANONYMOUS;
        } catch (DeniedException _) {
            return false;
        }
    }

    /** Refuses unless a caller has a level. Where TLS is required, only a certificate makes a node. */
    void require(Caller caller, AccessLevel level) {
        if (level == AccessLevel.NODE
                && caller.kind() == Caller.Kind.PASSWORD
                && !leniency.takesPlaintext.getAsBoolean()) {
            throw caller.isNoNode();
        } else if (!isExempt(caller)) {
            caller.require(level, null);
        }
    }

    private void requireTls(OpenConnection connection) {
        if (!connection.isEncrypted() && !leniency.takesPlaintext.getAsBoolean()) {
            // A node that has connected before security was enabled comes back with TLS.
            connection.leaveSoon();
            throw new DeniedException(
                    Code.UNAUTHENTICATED,
                    "TLS_REQUIRED",
                    "This node requires TLS. Use dotkv with --certs, or grpcurl with -cacert.");
        }
    }

    private Caller identify(OpenConnection connection, @Nullable String authorization) {
        requireTls(connection);
        Caller caller = authenticator.identify(connection, authorization);
        if (caller.kind() != Caller.Kind.ANONYMOUS || isExempt(caller)) {
            connection.trust();
        }
        return caller;
    }

    /** A user with its current roles, or a {@link DeniedException}. */
    Caller user(String name) {
        return authenticator.user(name);
    }

    /** Whether this is the secret of a token. Strangers must not fill the log of calls. */
    boolean knows(String secret) {
        return authenticator.knows(secret);
    }

    /** Whether the caller has no credentials and needs none. */
    boolean isExempt(Caller caller) {
        return caller.kind() == Caller.Kind.ANONYMOUS && leniency.isOpen();
    }

    /** Changes whenever credentials may have lost their meaning. */
    long round() {
        return round.get();
    }

    void nextRound() {
        round.incrementAndGet();
    }

    /** Repeats a check with each {@link #recheck} until an operation ends. */
    void supervise(Runnable check, CompletionStage<?> operation) {
        lasting.add(check);
        var _ = operation.whenComplete((result, cancelled) -> lasting.remove(check));
    }

    AuditTrail audit() {
        return audit;
    }

    UserQuota quotaOf(User user) {
        return quotas.computeIfAbsent(user.getName(), _ -> new UserQuota(userBytes, System.nanoTime()));
    }

    /** Once a second. */
    void tick() {
        nextRound();
        audit.tick();
        calls.forEach(GuardedCall::abortIfStalled);
        recheck();
    }

    /** Ends the open calls and operations that have lost their role or their credentials. */
    void recheck() {
        calls.forEach(GuardedCall::recheck);
        lasting.forEach(Runnable::run);
    }
}
