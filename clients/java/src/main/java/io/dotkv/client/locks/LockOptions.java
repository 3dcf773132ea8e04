package io.dotkv.client.locks;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The lease of a lock, and what others see of its holder. Immutable. */
public final class LockOptions {
    /** One holder, with a lease of 10 s. */
    public static final LockOptions DEFAULT =
            new LockOptions(Duration.ofSeconds(10), null, 1, "", new LockListener() {});

    private static final Duration SHORTEST_TTL = Duration.ofSeconds(1);

    private final Duration ttl;
    private final @Nullable Duration margin;
    private final int holders;
    private final String value;
    private final LockListener listener;

    private LockOptions(Duration ttl, @Nullable Duration margin, int holders, String value, LockListener listener) {
        this.ttl = ttl;
        this.margin = margin;
        this.holders = holders;
        this.value = value;
        this.listener = listener;
    }

    /**
     * The time of the lease, at least 1 s. The lock of a holder that has died is free after that time. A holder
     * outlasts an outage of four fifths of it, less the margin.
     */
    public LockOptions withTtl(Duration ttl) {
        if (ttl.compareTo(SHORTEST_TTL) < 0) {
            throw new IllegalArgumentException("the lease of a lock lasts at least 1 s, not " + ttl);
        }
        return new LockOptions(Duration.ofMillis(ttl.toMillis()), margin, holders, value, listener);
    }

    /**
     * How long before its lease can end a lock counts as lost: the time that its holder needs to stop. It must be less
     * than half the time of the lease. Default: a fifth of it.
     */
    public LockOptions withMargin(Duration margin) {
        return new LockOptions(ttl, margin, holders, value, listener);
    }

    /** How many may hold the lock at once, from 1 to 16. All clients must give the same number. */
    public LockOptions withHolders(int holders) {
        if (holders < 1) {
            throw new IllegalArgumentException("a lock has at least one holder, not " + holders);
        }
        return new LockOptions(ttl, margin, holders, value, listener);
    }

    /** What others see of this holder, such as its address: up to 512 bytes. */
    public LockOptions withValue(String value) {
        return new LockOptions(ttl, margin, holders, value, listener);
    }

    public LockOptions withListener(LockListener listener) {
        return new LockOptions(ttl, margin, holders, value, listener);
    }

    Duration ttl() {
        return ttl;
    }

    /** Checked here, so that the order of the withers does not matter. */
    Duration margin() {
        if (margin != null && (margin.isNegative() || margin.compareTo(ttl.dividedBy(2)) >= 0)) {
            throw new IllegalArgumentException("the margin must be from 0 to below half of " + ttl + ", not " + margin);
        }
        return margin == null ? ttl.dividedBy(5) : margin;
    }

    int holders() {
        return holders;
    }

    String value() {
        return value;
    }

    LockListener listener() {
        return listener;
    }
}
