package io.dotkv.storage.replica;

/** The rules of a replica and of its surroundings, each broken alone: the model has to notice every one. */
enum Fault {
    /** Every rule is kept. */
    NONE,
    /** A deletion only removes and is no event. */
    DELETES_TAKE_NO_DOT,
    /** The events of a delta are in the clock when its leaves are joined. */
    EVENTS_ENTER_BEFORE_THE_ROW,
    /** The clock takes every dot that a delta's context names. */
    CONTEXT_ENTERS_THE_CLOCK,
    /**
     * A put without context covers the leaves that the row shows and its residual, and not all that the replica saw.
     */
    PUT_REPLACES_ONLY_WHAT_SHOWS,
    /** Residuals are stripped by the whole clock, and rows filled by its base. */
    STRIPPED_BY_THE_WHOLE_CLOCK,
    /** A node that lost its newest writes goes on counting under its old boot. */
    ACTOR_GOES_ON_AFTER_A_LOST_TAIL,
    /** A crash leaves half of a batch. */
    BATCH_TORN_BY_A_CRASH,
    /** A replica that may have lost acknowledged writes takes part in reads at once. */
    LOST_TAIL_KEEPS_ITS_VOTE,
    /** An empty disk takes part in reads at once. */
    LOST_DISK_KEEPS_ITS_VOTE,
    /** A replica that may have lost acknowledged writes needs to have pulled from one voter only. */
    ONE_DONOR_IS_ENOUGH,
    /** An answer that was made for an earlier life of the replica makes its sender a donor. */
    ANSWERS_TO_EARLIER_LIVES_COUNT,
    /** Writes are confirmed before they are synced, and the loss of power is taken for harmless. */
    CONFIRMED_BEFORE_THE_SYNC,
    /** The end of a full answer gives its clock although a range was lost. */
    CLOCK_TAKEN_ALTHOUGH_A_RANGE_WAS_LOST,
    /** The clock of a full answer is taken before its rows. */
    CLOCK_TAKEN_BEFORE_THE_ROWS,
    /** An answer is made of newer rows than its clock. */
    CLOCK_OLDER_THAN_THE_ROWS,
    /** An answer is made of older rows than its clock. */
    ROWS_OLDER_THAN_THE_CLOCK,
    /** Events that have left the log are taken for sent. */
    PRUNED_MEANS_NOTHING_TO_SEND,
    /** A full answer says nothing about keys that the sender does not have. */
    FULL_ANSWER_SKIPS_ABSENT_KEYS,
    /** An absent row is exported without a context. */
    ABSENT_EXPORTED_AS_UNKNOWN,
    /** Earlier actors are retired when one replica has answered. */
    RETIRED_AFTER_ONE_ANSWER,
    /**
     * Earlier actors are retired when all replicas have said the same at some time, without a promise that it stays so.
     */
    RETIRED_WITHOUT_A_PROMISE,
    /** A replica takes events of earlier actors in spite of its promise. */
    PROMISE_IS_NOT_KEPT,
    /** Retired actors leave no floor in the clock. */
    RETIRED_ACTORS_LEAVE_NO_FLOOR,
    /** Rows that show what a discarded event did are not written anew. */
    DISCARDED_EFFECTS_STAY,
    /** A disk from before actors were retired is not emptied. */
    OUTDATED_DISKS_ARE_USED,
    /** A write that comes when its actor is retired is confirmed, since the floor covers it. */
    LATE_WRITES_OF_RETIRED_ACTORS_ARE_CONFIRMED,
    /** The cache of hot rows keeps a row as it was before a batch. */
    CACHED_ROWS_MISS_CHANGES,
}
