package io.dotkv.cli.strict;

import com.google.common.collect.Comparators;
import com.google.protobuf.util.Durations;
import io.dotkv.cli.api.Console;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.KeptLease;
import io.dotkv.client.internal.RetryDecision;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Waits for a lock, through outages of any length: a lease that ends meanwhile is replaced. Only the first call must
 * succeed, so that a wrong endpoint is reported.
 *
 * <p>Threading: one thread, but any may close it.
 */
final class LockWaiter implements AutoCloseable {
    /** For so long a node holds one call. A node that falls silent is noticed that much later. */
    private static final Duration LONGEST_CALL = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Console console;
    private final Client client;
    private final Client brief;
    private final Duration ttl;
    private volatile KeptLease lease;
    private volatile boolean isClosed;
    private boolean toldHolders;
    private boolean toldOutage;

    /** @param brief for the lease, with a timeout well below its time */
    LockWaiter(Console console, Client client, Client brief, Duration ttl) throws CallFailed {
        this.console = console;
        this.client = client;
        this.brief = brief;
        this.ttl = ttl;
        this.lease = new KeptLease(client, brief, ttl);
    }

    KeptLease lease() {
        return lease;
    }

    /**
     * Returns the fencing token, or nothing if others held the lock for all of the time.
     *
     * @param suffices whether enough is left of the lease to begin
     */
    OptionalLong acquire(LockRequest claim, Duration patience, Predicate<Duration> suffices)
            throws CallFailed, InterruptedException {
        long startNanos = System.nanoTime();
        while (!isClosed) {
            Duration left = patience.minusNanos(System.nanoTime() - startNanos);
            try {
                LockResponse response = ask(claim, toldHolders && left.isPositive() ? left : Duration.ZERO);
                toldOutage = false;
                if (response.getAcquired()) {
                    if (!suffices.test(lease.left())) {
                        lease.renew();
                    }
                    return OptionalLong.of(response.getToken());
                } else if (System.nanoTime() - startNanos >= patience.toNanos()) {
                    console.say(LockCommand.heldBy(response) + "; the command was not run.");
                    return OptionalLong.empty();
                } else if (!toldHolders) {
                    console.say(LockCommand.heldBy(response) + "; waiting.");
                    toldHolders = true;
                }
            } catch (CallFailed failure) {
                outlast(failure, System.nanoTime() - startNanos < patience.toNanos());
            }
            Thread.sleep(PAUSE);
        }
        return OptionalLong.empty();
    }

    private LockResponse ask(LockRequest claim, Duration left) throws CallFailed {
        if (lease.hasEnded() && !isClosed) {
            lease = new KeptLease(client, brief, ttl);
        }
        Duration wait = Comparators.min(left, LONGEST_CALL);
        LockRequest.Builder request = claim.toBuilder().setLease(lease.id());
        if (wait.isPositive()) {
            request.setWait(Durations.fromNanos(wait.toNanos()));
        }
        return client.await(LockServiceGrpc.getLockMethod(), request.build(), wait);
    }

    private void outlast(CallFailed failure, boolean hasTime) throws CallFailed {
        boolean hasEnded = lease.endedBy(failure);
        if (!hasTime || (failure.verdict() == RetryDecision.REFUSED && !hasEnded)) {
            throw failure;
        } else if (!hasEnded && !toldOutage) {
            console.say(failure.sentence() + " Still waiting for the lock.");
            toldOutage = true;
        }
    }

    /** Ends the lease, which frees the lock. */
    @Override
    public void close() {
        isClosed = true;
        lease.revoke();
    }
}
