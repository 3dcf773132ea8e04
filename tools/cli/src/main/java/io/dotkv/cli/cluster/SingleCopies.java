package io.dotkv.cli.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the partitions of which one lost disk would lose data: those with one replica, and those of which only one
 * replica is up and votes. Pure.
 *
 * @param partitions how many such partitions there are
 * @param isExact false if that is an upper bound: a node that catches up tells how many of its partitions do not vote,
 *     and not which
 * @param all how many partitions the cluster has
 * @param wanted how many replicas each partition is to have
 */
record SingleCopies(int partitions, boolean isExact, int all, int wanted) {
    /**
     * @param layout for each partition the names of the nodes that answer its reads
     * @param up the members that are up
     */
    static SingleCopies of(List<? extends List<String>> layout, Map<String, VotingStatus> up, int wanted) {
        int certain = 0;
        int possible = 0;
        for (List<String> nodes : layout) {
            List<VotingStatus> working = nodes.stream()
                    .map(node -> up.getOrDefault(node, VotingStatus.NONE))
                    .filter(VotingStatus::works)
                    .toList();
            if (nodes.size() == 1 || working.size() == 1) {
                certain++;
            } else if (!working.isEmpty()
                    && working.stream().filter(node -> node.notVoting() == 0).count() <= 1) {
                possible++;
            }
        }
        int notVoting = up.values().stream()
                .filter(VotingStatus::works)
                .mapToInt(VotingStatus::notVoting)
                .sum();
        return new SingleCopies(certain + Math.min(possible, notVoting), possible == 0, layout.size(), wanted);
    }

    /** Empty when no partition depends on one disk. */
    Optional<String> warning() {
        if (partitions == 0) {
            return Optional.empty();
        }
        return Optional.of("One lost disk " + (isExact ? "would lose data: " : "can lose data: up to ") + partitions
                + " of " + all + " partitions " + (partitions == 1 ? "has" : "have") + " only one working copy."
                + (wanted == 1 ? " To keep three on three nodes, run \"dotkv cluster replicas 3\"." : ""));
    }
}
