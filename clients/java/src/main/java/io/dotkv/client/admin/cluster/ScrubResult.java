package io.dotkv.client.admin.cluster;

import java.util.List;

/**
 * What a scrub has compared and found so far.
 *
 * @param isOver whether the scrub has ended
 * @param partitions how many partitions it has to compare
 * @param partitionsDone how many of them are finished
 * @param partitionsNotCompared how many of these could not be compared completely with any other replica
 * @param rows how many rows of the node were compared
 * @param bytes their size
 * @param damagedRows how many rows fail their checksum, at any of the compared nodes
 * @param unreadable how many replicas have unreadable files, which the next start of their node rebuilds
 * @param differences how many values differ although their checksums are right
 * @param repaired how many of the damaged rows and differences were repaired
 * @param undecided how many rows differed and kept changing. The next scrub compares them again.
 * @param findings the first hundred things that were found, in order
 */
public record ScrubResult(
        boolean isOver,
        int partitions,
        int partitionsDone,
        int partitionsNotCompared,
        long rows,
        long bytes,
        long damagedRows,
        long unreadable,
        long differences,
        long repaired,
        long undecided,
        List<Finding> findings) {
    /** Whether any damage was found, repaired or not. */
    public boolean foundDamage() {
        return damagedRows + unreadable + differences > 0;
    }

    /** Whether none of the damage that was found is left. */
    public boolean isAllRepaired() {
        return unreadable == 0 && repaired >= damagedRows + differences;
    }

    /**
     * One thing that was found.
     *
     * @param partition the number of its partition
     * @param description for people
     */
    public record Finding(int partition, String description) {}
}
