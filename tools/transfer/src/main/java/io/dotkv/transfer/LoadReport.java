package io.dotkv.transfer;

import java.util.Optional;

/**
 * The results of a load.
 *
 * @param loaded acknowledged
 * @param failed everything that is not loaded
 * @param stoppedAtLine the first line that is not loaded, when the load ended before its input did: it goes on from
 *     there; 0 when it came to the end
 * @param brokenInput why the input could not be read to its end
 * @param nanos how long it took
 */
record LoadReport(long loaded, Tally<Why> failed, long stoppedAtLine, Optional<String> brokenInput, long nanos) {
    enum Why {
        /** The line holds no entry. */
        BAD_LINE,
        REFUSED,
        /** The entry was surely not applied. */
        NOT_APPLIED,
        /** The entry may have been applied. */
        UNKNOWN
    }

    /** Entries loaded in a second, on average. */
    long perSecond() {
        return nanos == 0 ? 0 : Math.round(loaded * 1e9 / nanos);
    }
}
