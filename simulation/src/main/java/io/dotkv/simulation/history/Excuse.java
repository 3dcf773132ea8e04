package io.dotkv.simulation.history;

/**
 * Why a check accepts an outcome that breaks a promise. Each excuse is a case that the guarantees list, and is granted
 * for what has happened to one attempt or one connection.
 */
public enum Excuse {
    /** All disks that had the name of an attempt have lost data, or were given up. */
    LOST_NAME(true),
    /** One attempt of an increment went into the row of its key, and another into the row of its element. */
    OTHER_ROW(true),
    /** An attempt stays, because it has replaced a value that the replaced attempt had not. */
    REPLACED_MORE(true),
    /** A marked retry stays, because it ran before any quorum had the attempt that was replaced. */
    RETRY_RAN(true),
    /** An attempt ran after its write had been acknowledged, and replaced a later write. */
    LATE_ATTEMPT(true),
    /** A reset has collected one attempt of an increment before another was known. */
    COLLECTED_ATTEMPT(true),
    /** A reset ran at a replica that lacked an earlier reset, so both have collected the same increments. */
    BLIND_RESET(false),
    /** A command has run, and its reply has not reached the client. */
    LOST_REPLY(false),
    /** The clocks have put an attempt before one that ran earlier. */
    WRONG_CLOCK(false),
    /** A read missed a write below a quorum, which a former replica had still to hand over. */
    AWAITS_HANDOVER(false),
    /** A read below a quorum went to a node that an operator had removed, and that had not heard of it. */
    REMOVED_REPLICA(false),

    /** A write had not left its region when that was given up. */
    REGION_GIVEN_UP(false),
    /** A transaction or script of database 0 has had an unknown outcome where commands have no home. */
    PARTIAL_TRANSACTION(false);

    private final boolean isForCountingTwice;

    Excuse(boolean isForCountingTwice) {
        this.isForCountingTwice = isForCountingTwice;
    }

    /** Whether it lets a second attempt of a write keep its effect. */
    public boolean isForCountingTwice() {
        return isForCountingTwice;
    }
}
