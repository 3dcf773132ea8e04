package io.dotkv.security;

import com.google.rpc.Code;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.security.v1.User;
import io.dotkv.tls.DeniedException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** What one user consumes at this node. Any thread. */
final class UserQuota {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Its limit holds unless the user has another. */
    private final ByteBudget bytes;

    private long freeAtNanos;

    UserQuota(long defaultBytes, long nowNanos) {
        this.bytes = new ByteBudget(defaultBytes);
        this.freeAtNanos = nowNanos;
    }

    /** Counts requests, or refuses them. Those of one second may come at once; a larger batch delays later requests. */
    void takeRequests(User user, int requests, long nowNanos) {
        int perSecond = user.getLimits().getRequestsPerSecond();
        if (perSecond == 0) {
            return;
        }
        synchronized (this) {
            long ahead = Math.max(0, freeAtNanos - nowNanos);
            if (ahead >= SECOND) {
                throw new DeniedException(
                        Code.RESOURCE_EXHAUSTED,
                        "RATE_LIMITED",
                        "User " + user.getName() + " exceeds its limit of " + perSecond
                                + " requests per second. Retry later.",
                        1 + TimeUnit.NANOSECONDS.toMillis(ahead - SECOND));
            }
            freeAtNanos = nowNanos + ahead + requests * SECOND / perSecond;
        }
    }

    /** Counts bytes, or returns them if the number is negative. */
    void addBytes(long more) {
        bytes.add(more);
    }

    /** Refuses a call if the other calls of the user fill its limit. So a single message of any size passes. */
    void requireRoom(User user, long ownBytes, Code code) {
        long limit = limitOf(user);
        if (bytes.heldBytes() - ownBytes >= limit) {
            throw new DeniedException(
                    code,
                    "TOO_MANY_BYTES",
                    "User " + user.getName() + " exceeds its limit of " + limit
                            + " bytes in flight. Retry with fewer concurrent calls.",
                    200);
        }
    }

    private long limitOf(User user) {
        return user.getLimits().getBytesInFlight() == 0
                ? bytes.maxBytes()
                : user.getLimits().getBytesInFlight();
    }

    /** @param user gives the present limits */
    BytesInFlight shareOf(Supplier<User> user) {
        return new BytesInFlight() {
            private final AtomicLong own = new AtomicLong();

            @Override
            public void hold(long total) {
                addBytes(total - own.getAndSet(total));
            }

            @Override
            public boolean isScarce() {
                return bytes.heldBytes() >= limitOf(user.get()) / 2;
            }

            @Override
            public void requireRoom() {
                UserQuota.this.requireRoom(user.get(), own.get(), Code.RESOURCE_EXHAUSTED);
            }
        };
    }
}
