package io.dotkv.storage.replica;

/** Mistakes that are easily made with streams, planted from outside to see that the {@link StreamModel} finds them. */
enum StreamFault {
    NONE(""),
    /** Ids are made of the time and a sequence number alone, as in Redis. */
    IDS_LACK_THE_ACTOR(StreamModel.UNIQUE_IDS),
    /** A group has only its cursor. */
    LATE_ENTRIES_ARE_SKIPPED(StreamModel.DELIVERY),
    /** A group takes an entry that has not arrived for a deleted one. */
    ABSENT_NUMBERS_ARE_PASSED(StreamModel.DELIVERY),
    /** A trim also removes the entries below its bound that arrive later. */
    TRIMS_LEAVE_A_WATERMARK(StreamModel.CONTENT),
    /** A trim by id removes all entries below its bound, as in Redis. */
    TRIMS_SPARE_NOTHING(StreamModel.TRIM),
    /** The lag is the number of entries above the last delivered id. */
    LAG_IGNORES_LATE_ENTRIES(StreamModel.LAG),
    /** {@code XREAD} returns whatever has arrived above its id. */
    READS_PASS_GAPS(StreamModel.FOLLOWING),
    /** The length is not in the batch of the rows, and is older than they are after a crash. */
    LENGTH_IS_WRITTEN_APART(StreamModel.LENGTH);

    final String brokenLaw;

    StreamFault(String brokenLaw) {
        this.brokenLaw = brokenLaw;
    }
}
