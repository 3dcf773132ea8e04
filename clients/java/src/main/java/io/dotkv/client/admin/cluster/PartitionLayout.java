package io.dotkv.client.admin.cluster;

import java.time.Duration;
import java.util.List;

/**
 * Which members hold which partitions.
 *
 * @param version grows with each change
 * @param partitions all of them, in order
 * @param awaited the members that moves wait for, in order of name
 * @param isPaused whether an operator has paused the moves
 * @param bytesPerSecond the most that each node copies; 0 for no limit
 */
public record PartitionLayout(
        long version, List<Partition> partitions, List<Awaited> awaited, boolean isPaused, long bytesPerSecond) {
    /** The partitions that move. */
    public List<Partition> moving() {
        return partitions.stream().filter(each -> !each.next().isEmpty()).toList();
    }

    /** Whether a node answers reads of some partition. */
    public boolean places(String node) {
        return partitions.stream().anyMatch(each -> each.nodes().contains(node));
    }

    /**
     * The replicas of one partition, by the names of their nodes.
     *
     * @param number the number of the partition, from 0
     * @param nodes those that answer reads, the preferred coordinator first
     * @param previous those before its move; empty if it does not move
     * @param next those after its move; empty if it does not move
     * @param phase how far its move has come
     */
    public record Partition(int number, List<String> nodes, List<String> previous, List<String> next, Phase phase) {
        /** The nodes that lose their replica by the move, in order of name. */
        public List<String> from() {
            return without(previous, next);
        }

        /** The nodes that get a replica by the move, in order of name. */
        public List<String> to() {
            return without(next, previous);
        }

        private static List<String> without(List<String> nodes, List<String> others) {
            return nodes.stream()
                    .filter(node -> !others.contains(node))
                    .sorted()
                    .toList();
        }
    }

    /** How far the move of a partition has come. */
    public enum Phase {
        /** It does not move, or the move is only planned. */
        STABLE,
        /** The next replicas accept writes and copy the data. The previous ones answer reads. */
        JOINING,
        /** The next replicas answer reads. The previous ones still accept writes. */
        LEAVING,
        /** Like {@link #LEAVING}, of a move that was aborted and runs backwards. */
        RETURNING,
        /** A phase that this library does not know. */
        UNKNOWN
    }

    /**
     * A member that moves wait for.
     *
     * @param node its name
     * @param reason why they wait
     * @param partitions how many partitions wait
     * @param since for how long the first of them has waited, or the member has not been alive
     */
    public record Awaited(String node, Reason reason, int partitions, Duration since) {
        /** Why moves wait for a member. */
        public enum Reason {
            /** It is a new replica, and copies the data. */
            COPIES_DATA,
            /** It is a previous replica, and others fetch its last writes. */
            HANDS_OVER,
            /** It is not alive. Moves go on when it is back, or removed. */
            NOT_ALIVE,
            /** A reason that this library does not know. */
            UNKNOWN
        }
    }
}
