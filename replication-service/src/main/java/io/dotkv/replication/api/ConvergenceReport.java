package io.dotkv.replication.api;

import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * How far each node is from a goal.
 *
 * @param goal what is to be on all replicas
 * @param isReached whether it is
 * @param nodes all that hold replicas, by name
 */
public record ConvergenceReport(ConvergenceGoal goal, boolean isReached, List<Distance> nodes) {

    public ConvergenceReport {
        nodes = List.copyOf(nodes);
    }

    /**
     * How far a node is from the goal.
     *
     * @param isReached whether it answered
     * @param missingEvents how many events of the goal it lacks; of a node that did not answer at least so many; empty
     *     when nobody knows
     * @param missingPartitions of how many partitions
     */
    public record Distance(NodeId node, boolean isReached, OptionalLong missingEvents, OptionalInt missingPartitions) {}
}
