package io.dotkv.commands;

import io.dotkv.commands.Verb.Effect;

/**
 * What the rest of DotKV must know of a command without running it. Each verb names one row of this table, and no
 * column has a default.
 */
public enum Behavior {
    READS(Effect.READ, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Replaces the key, whatever it held. */
    OVERWRITES(Effect.WRITE, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.IGNORED),
    CHANGES(Effect.WRITE, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Changes the key, and replies with some of its content. */
    EXCHANGES(Effect.READ_WRITE, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Adds to an integer. A second attempt counts too, until the replicas cancel it. */
    INCREMENTS(Effect.READ_WRITE, Retry.ANY_REPLICA_OUTSIDE_SCRIPTS, Waiters.LEFT, OldValue.READ),
    /** May create a collection for which a blocking command waits. */
    FEEDS(Effect.WRITE, Retry.ANY_REPLICA, Waiters.WOKEN, OldValue.READ),
    /** Removes what it finds, so an attempt at another replica could remove more than the reply shows. */
    TRIMS(Effect.WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Removes what it finds, and replies with those elements. */
    POPS(Effect.READ_WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ),
    /** An increment of a score is retried only at the same replica, unlike that of an integer. */
    ADDS_TO_SCORE(Effect.READ_WRITE, Retry.SAME_REPLICA, Waiters.WOKEN, OldValue.READ),
    /** Changes a stream for its readers. Another replica would choose another id, or overwrite a shared record. */
    APPENDS(Effect.WRITE, Retry.SAME_REPLICA, Waiters.WOKEN, OldValue.READ),
    /** Adds to a float. That can write the sum as a value, so a second attempt cannot always be cancelled. */
    ADDS_DECIMAL(Effect.READ_WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Writes a union of the old value. Taking back a second attempt would take the additions of others with it. */
    UNITES(Effect.WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ);

    /** Where a command may run again after its answer was lost. */
    enum Retry {
        ANY_REPLICA,
        ANY_REPLICA_OUTSIDE_SCRIPTS,
        SAME_REPLICA
    }

    /** What a change means for the clients that are blocked on the key. */
    enum Waiters {
        LEFT,
        WOKEN
    }

    /** Whether the reply, the change or the events depend on what the key held. */
    enum OldValue {
        READ,
        IGNORED
    }

    final Effect effect;
    final Retry retry;
    final Waiters waiters;
    final OldValue oldValue;

    Behavior(Effect effect, Retry retry, Waiters waiters, OldValue oldValue) {
        this.effect = effect;
        this.retry = retry;
        this.waiters = waiters;
        this.oldValue = oldValue;
    }
}
