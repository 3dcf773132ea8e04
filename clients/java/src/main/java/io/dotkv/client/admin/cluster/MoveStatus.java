package io.dotkv.client.admin.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * How far the moves of a layout have come, as far as the nodes answer.
 *
 * @param layout the layout
 * @param progress of each node that copies partitions, or has finished its part of the same plan; in order of name
 * @param pulls what each node has pulled from its peers, by its name. A new replica copies its data with pulls.
 * @param pending while no partition moves: the moves that have yet to begin, which may be none. Empty while partitions
 *     move, and if the plan could not be read.
 */
public record MoveStatus(
        PartitionLayout layout,
        List<Progress> progress,
        SortedMap<String, List<Pulls>> pulls,
        Optional<MovePlan> pending) {
    /**
     * How far a node has copied the partitions that move to it. Sizes are estimates.
     *
     * @param node its name
     * @param partitions how many partitions it still copies
     * @param copiedBytes what it has of these, and of those of the same plan that it has finished
     * @param totalBytes the size of all these
     * @param elapsed the time since the first node began to copy
     */
    public record Progress(String node, int partitions, long copiedBytes, long totalBytes, Duration elapsed) {}

    /**
     * The pulls of a node from one peer, since its start.
     *
     * @param peer the name of the peer
     * @param events how many missing writes they brought
     * @param failures how many failed, and were repeated
     * @param problem why they fail or wait, for people; empty if they work
     * @param problemSince the time since the problem began. Pulls fail for a moment after each change of the layout.
     */
    public record Pulls(String peer, long events, long failures, String problem, Duration problemSince) {}
}
