package io.dotkv.client.admin.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** Says what a cluster can serve, and what to do about it. Pure. */
record AvailabilityReport(Availability cluster) {
    /** The standing in a sentence or two. */
    String verdict() {
        int partitions = cluster.partitions();
        if (cluster.isUnharmed()) {
            return "All " + partitions + " partitions have " + cluster.replicas() + " of " + cluster.wantedReplicas()
                    + (cluster.wantedReplicas() == 1 ? " replica: " : " replicas: ") + redundancy();
        }
        SortedSet<String> down = cluster.down();
        String who = down.isEmpty()
                ? cluster.departed().isEmpty() ? "All nodes are up: " : "All members are up: "
                : names(down) + (down.size() == 1 ? " is down: " : " are down: ");
        if (cluster.serves()) {
            return who + "all data is readable and writable at QUORUM" + failsAtAll() + departed() + waiting();
        }
        String lost = cluster.withQuorum() == 0
                ? "no partition can serve QUORUM; "
                : partitions - cluster.withQuorum() + " of " + partitions + " partitions cannot serve QUORUM; ";
        int dark = cluster.withoutReplica();
        String one = dark == 0
                ? "ONE still works."
                : dark == partitions ? "nothing works." : "ONE works for all but " + dark + " of them.";
        String start = down.isEmpty() ? "" : " Start " + (down.size() == 1 ? "it" : "them") + " again.";
        return who + lost + one + start + departed() + waiting();
    }

    /** Empty when no partition depends on one disk. */
    Optional<String> warning() {
        int single = cluster.singleCopies().partitions();
        if (single == 0) {
            return Optional.empty();
        }
        return Optional.of("One lost disk "
                + (cluster.singleCopies().isExact() ? "would lose data: " : "can lose data: up to ") + single
                + " of " + cluster.partitions() + " partitions " + (single == 1 ? "has" : "have")
                + " only one working copy."
                + (cluster.wantedReplicas() == 1
                        ? " To keep three on three nodes, run \"dotkv cluster replicas 3\"."
                        : ""));
    }

    private String redundancy() {
        if (cluster.up().size() == 1) {
            return "the only copy of the data is on this one node.";
        }
        if (!cluster.isWhole()) {
            // Members that hold no replica yet are not among those that are up.
            return (cluster.up().size() < cluster.wantedReplicas()
                            ? "more are added when there are enough nodes. If there are, "
                            : "")
                    + "see with \"dotkv cluster moves\" whether moves are paused or waiting.";
        }
        return cluster.replicas() == 1 ? "one lost disk would lose data." : "the cluster is whole.";
    }

    private String failsAtAll() {
        if (cluster.down().isEmpty() && cluster.departed().isEmpty()) {
            return ".";
        }
        int all = cluster.partitions();
        return "; ALL fails"
                + (cluster.whole() == 0 ? "." : " for " + (all - cluster.whole()) + " of " + all + " partitions.");
    }

    /** What nodes that are members no more still have in the layout; empty when there is nothing. */
    private String departed() {
        Map<String, Integer> gone = cluster.departed();
        if (gone.isEmpty()) {
            return "";
        }
        int places = gone.values().stream().mapToInt(Integer::intValue).sum();
        return " " + names(gone.keySet())
                + (gone.size() == 1 ? " is no longer a member" : " are no longer members")
                + " and must not be restarted: " + places
                + (places == 1 ? " replica moves" : " replicas move") + " to other nodes.";
    }

    /** What there is to wait for or to do at nodes that are up; empty when all of their partitions vote. */
    private String waiting() {
        StringBuilder text = new StringBuilder();
        cluster.up().forEach((node, votes) -> {
            text.append(waiting(node, votes));
            if (votes.hasUnreadableFiles()) {
                text.append(" " + node + " has partly unreadable files; restart it to rebuild them.");
            }
        });
        return text.toString();
    }

    private static String waiting(String node, VotingStatus votes) {
        if (votes.partitions().isEmpty()) {
            return " Whether the partitions of " + node + " vote is unknown.";
        }
        int partitions = votes.partitions().getAsInt();
        if (partitions == 0) {
            return " " + node + " waits for its assignment.";
        }
        return votes.notVoting() == 0
                ? ""
                : " " + node + " is catching up: " + votes.notVoting() + " of its " + partitions
                        + " partitions do not vote yet.";
    }

    /** Joins names as a sentence does. */
    static String names(Collection<String> nodes) {
        List<String> names = List.copyOf(nodes);
        return names.size() <= 1
                ? String.join("", names)
                : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.get(names.size() - 1);
    }
}
