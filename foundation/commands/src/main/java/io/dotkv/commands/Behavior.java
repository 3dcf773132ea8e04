package io.dotkv.commands;

import io.dotkv.commands.Verb.Effect;

/**
 * What the rest of DotKV must know of a command without running it. Each verb names one of these constants, and each
 * constant must state all four properties.
 */
public enum Behavior {
    READS(Effect.READ, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Replaces the key, whatever it held. */
    OVERWRITES(Effect.WRITE, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.IGNORED),
    CHANGES(Effect.WRITE, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Changes the key, and replies with some of its content. */
    EXCHANGES(Effect.READ_WRITE, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Adds to an integer. If a retry adds the amount twice, the replicas cancel one addition. */
    INCREMENTS(Effect.READ_WRITE, Retry.ANY_REPLICA, Waiters.LEFT, OldValue.READ),
    /** May create a collection for which a blocking command waits. */
    FEEDS(Effect.WRITE, Retry.ANY_REPLICA, Waiters.WOKEN, OldValue.READ),
    /**
     * Removes elements that it chooses from the replica's data, as {@code LTRIM} does. A retry at another replica could
     * choose other elements, so that more are removed than the reply shows.
     */
    TRIMS(Effect.WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Removes elements that depend on the replica's data, and replies with them. */
    POPS(Effect.READ_WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ),
    /** Adds to a score. Unlike an addition to an integer, it is retried only at the same replica. */
    ADDS_TO_SCORE(Effect.READ_WRITE, Retry.SAME_REPLICA, Waiters.WOKEN, OldValue.READ),
    /**
     * Changes a stream and wakes its readers. A retry at another replica would choose another entry id, or overwrite a
     * record that all replicas change, such as that of a consumer group.
     */
    APPENDS(Effect.WRITE, Retry.SAME_REPLICA, Waiters.WOKEN, OldValue.READ),
    /**
     * Adds to a float. The command may store the sum as a plain value instead of a share. If a retry at another replica
     * added the amount twice, the replicas could then not subtract it again.
     */
    ADDS_DECIMAL(Effect.READ_WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ),
    /**
     * Merges into the old value, as {@code PFADD} does. It is retried only at the same replica, because undoing a
     * second attempt would also undo what other commands have added to that value.
     */
    UNITES(Effect.WRITE, Retry.SAME_REPLICA, Waiters.LEFT, OldValue.READ);

    /** Where a command may run again after its answer was lost. */
    enum Retry {
        ANY_REPLICA,
        SAME_REPLICA
    }

    /** Whether clients that are blocked on the key are woken after a change, or are left waiting. */
    enum Waiters {
        LEFT,
        WOKEN
    }

    /** Whether the reply, the change or the keyspace notifications depend on what the key held. */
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
