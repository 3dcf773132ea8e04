package io.dotkv.replication.coordinate;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import org.jspecify.annotations.Nullable;

/**
 * One replica has a live value that the row of another one calls replaced, and no event is in sight that has replaced
 * it. The other replica may have lost its row by silent damage.
 *
 * <p>Rows alone prove nothing, because a row also covers events that never came to its replica. So the holder is asked
 * for its clock, and then for its row again. A wrong verdict only makes the read ask another replica.
 *
 * @param holder the replica with the value
 * @param lacking the replica without it
 * @param absence the row of the latter
 * @param wallMillis values that have expired at this time explain their absence
 */
record DoubtfulAbsence(int holder, int lacking, Row absence, long wallMillis) {
    /**
     * The first one among the rows of a read, or null.
     *
     * @param asked a bit for each replica that is not to be a holder again
     * @param isThorough whether to doubt an absence also if its row covers events that the holder's does not. These may
     *     be of other keys, but then each delete that is still on its way is doubted too
     */
    static @Nullable DoubtfulAbsence among(@Nullable Row[] rows, long asked, boolean isThorough, long wallMillis) {
        for (int holder = 0; holder < rows.length; holder++) {
            Row held = rows[holder];
            for (int lacking = 0; held != null && (asked >>> holder & 1) == 0 && lacking < rows.length; lacking++) {
                Row absence = rows[lacking];
                if (absence != null
                        && removes(absence, held, wallMillis)
                        && held.context().containsAll(isThorough ? absence.dots() : absence.context())) {
                    return new DoubtfulAbsence(holder, lacking, absence, wallMillis);
                }
            }
        }
        return null;
    }

    /** Whether a join would take a live value from a row, and bring it none. */
    static boolean onlyRemoves(Row joined, Row row, long wallMillis) {
        return joined.leaves().stream().allMatch(leaf -> row.leaf(leaf.dot()).isPresent())
                && removes(joined, row, wallMillis);
    }

    private static boolean removes(Row absence, Row held, long wallMillis) {
        for (Leaf leaf : held.leaves()) {
            if (absence.leaf(leaf.dot()).isEmpty()
                    && leaf.isWithin(absence.context())
                    && !leaf.isExpiredAt(wallMillis)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the holder has applied all that the other replica had seen, and still has the value afterwards. */
    boolean isDamage(DotSet clock, Row afterwards) {
        return clock.containsAll(absence.context()) && removes(absence, afterwards, wallMillis);
    }
}
