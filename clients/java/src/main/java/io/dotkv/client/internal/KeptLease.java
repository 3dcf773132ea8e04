package io.dotkv.client.internal;

import com.google.protobuf.util.Durations;
import io.dotkv.proto.strict.v1.GrantRequest;
import io.dotkv.proto.strict.v1.KeepAliveRequest;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.RevokeRequest;
import io.dotkv.proto.strict.v1.UnlockRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** A lease that a thread keeps alive until it is revoked. Any thread. */
public final class KeptLease {
    private final Client client;
    private final String id;
    private final Duration ttl;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile long untilNanos;
    private volatile boolean hasEnded;

    /**
     * Gets a new lease.
     *
     * @param brief for all later calls, with a timeout well below the time of the lease
     */
    public KeptLease(Client granting, Client brief, Duration ttl) throws CallFailed {
        this.client = brief;
        this.ttl = ttl;
        this.untilNanos = System.nanoTime() + ttl.toNanos();
        this.id = grant(granting, ttl);
        Thread.ofPlatform().daemon().name("keep-alive").start(this::keep);
    }

    public static String grant(Client client, Duration ttl) throws CallFailed {
        return client.repeat(
                        LockServiceGrpc.getGrantMethod(),
                        GrantRequest.newBuilder()
                                .setTtl(Durations.fromMillis(ttl.toMillis()))
                                .build())
                .getLease();
    }

    public String id() {
        return id;
    }

    /** For how long it certainly lasts; not positive if it may have ended. */
    public Duration left() {
        return hasEnded ? Duration.ZERO : Duration.ofNanos(untilNanos - System.nanoTime());
    }

    /** Whether a node has said that it has ended. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /** Takes note of a failed call that named this lease; whether the failure says that it has ended. */
    public boolean endedBy(CallFailed failure) {
        boolean isGone = failure.isOfEndedLease();
        if (isGone) {
            hasEnded = true;
        }
        return isGone;
    }

    public void renew() throws CallFailed {
        long startNanos = System.nanoTime();
        client.repeat(
                LockServiceGrpc.getKeepAliveMethod(),
                KeepAliveRequest.newBuilder().setLease(id).build());
        untilNanos = startNanos + ttl.toNanos();
    }

    private void keep() {
        try {
            do {
                LockSupport.parkNanos(
                        left().minus(ttl.multipliedBy(4).dividedBy(5)).toNanos());
            } while (client.attempts(RetryPolicy.LEASE, Attempts.FOR_EVER).run((_, _) -> renewIfOpen(), _ -> {}));
        } catch (CallFailed failure) {
            endedBy(failure);
        }
    }

    private boolean renewIfOpen() throws CallFailed {
        boolean isOpen = !closed.get();
        if (isOpen) {
            renew();
        }
        return isOpen;
    }

    /** Frees a lock, so that its row can go. */
    public void unlock(String name) {
        try {
            client.repeat(
                    LockServiceGrpc.getUnlockMethod(),
                    UnlockRequest.newBuilder().setLease(id).setName(name).build());
        } catch (CallFailed e) {
            // The end of the lease frees it too.
        }
    }

    public synchronized void revoke() {
        try {
            if (closed.compareAndSet(false, true)) {
                client.repeat(
                        LockServiceGrpc.getRevokeMethod(),
                        RevokeRequest.newBuilder().setLease(id).build());
            }
        } catch (CallFailed e) {
            // It expires by itself.
        }
    }
}
