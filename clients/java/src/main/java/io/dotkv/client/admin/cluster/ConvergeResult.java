package io.dotkv.client.admin.cluster;

import io.dotkv.client.data.Bytes;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * How far the replicas are from having everything that was written before {@link ClusterAdmin#converge} began.
 *
 * @param isConverged whether all of it is on all of its replicas
 * @param goal the nodes' own description of these writes; opaque
 * @param nodes all nodes that hold replicas, in order of name
 */
public record ConvergeResult(boolean isConverged, Bytes goal, List<Distance> nodes) {
    /**
     * What one node lacks.
     *
     * @param node its name
     * @param isReached whether it answered. If not, it lacks at least what is told here.
     * @param missingEvents how many writes it lacks; empty if that is not known
     * @param missingPartitions in how many partitions; empty if that is not known
     */
    public record Distance(String node, boolean isReached, OptionalLong missingEvents, OptionalInt missingPartitions) {}
}
