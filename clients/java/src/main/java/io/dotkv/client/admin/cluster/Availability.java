package io.dotkv.client.admin.cluster;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the partitions of a cluster can serve with the nodes that are up.
 *
 * @param partitions how many partitions there are
 * @param replicas how many replicas a partition has; of the one that has the fewest
 * @param wantedReplicas how many each is to have when there are enough nodes
 * @param whole how many partitions have all their replicas working
 * @param withQuorum how many have a majority of them working, the whole ones included
 * @param withoutReplica how many have none
 * @param singleCopies how many depend on one disk
 * @param up the nodes of the layout that are up, by name
 * @param down those that are members and not up
 * @param departed those that are no longer members, with the number of replicas that they still have in the layout
 */
public record Availability(
        int partitions,
        int replicas,
        int wantedReplicas,
        int whole,
        int withQuorum,
        int withoutReplica,
        SingleCopies singleCopies,
        SortedMap<String, VotingStatus> up,
        SortedSet<String> down,
        SortedMap<String, Integer> departed) {
    /**
     * Judges a layout. {@link ClusterAdmin#status} does this for the cluster as it is. With fewer nodes up, it
     * tells what would be left if those were stopped.
     *
     * @param layout for each partition the names of the nodes that answer its reads
     * @param up the members that are up
     * @param departed the nodes that are no longer members
     * @param wantedReplicas how many replicas each partition is to have
     */
    public static Availability of(
            List<List<String>> layout, Map<String, VotingStatus> up, Set<String> departed, int wantedReplicas) {
        SortedMap<String, VotingStatus> votes = new TreeMap<>();
        SortedSet<String> down = new TreeSet<>();
        SortedMap<String, Integer> gone = new TreeMap<>();
        layout.stream().flatMap(List::stream).forEach(node -> {
            if (departed.contains(node)) {
                gone.merge(node, 1, Integer::sum);
            } else if (up.containsKey(node)) {
                votes.put(node, up.get(node));
            } else {
                down.add(node);
            }
        });
        List<Replicas> all =
                layout.stream().map(nodes -> Replicas.of(nodes, votes)).toList();
        int replicas = all.stream().mapToInt(Replicas::placed).min().orElse(0);
        return new Availability(
                all.size(),
                replicas,
                Math.max(wantedReplicas, replicas),
                count(all, each -> each.working == each.placed),
                count(all, each -> each.working > each.placed / 2),
                count(all, each -> each.working == 0),
                SingleCopies.of(all, up.values()),
                Collections.unmodifiableSortedMap(votes),
                Collections.unmodifiableSortedSet(down),
                Collections.unmodifiableSortedMap(gone));
    }

    private static int count(List<Replicas> all, Predicate<Replicas> condition) {
        return (int) all.stream().filter(condition).count();
    }

    /** Whether every partition has a majority of its replicas. */
    public boolean serves() {
        return withQuorum == partitions;
    }

    /** Whether all replicas that the layout has are known to work. What cannot be seen is not taken for good. */
    public boolean isUnharmed() {
        return down.isEmpty() && departed.isEmpty() && up.values().stream().allMatch(VotingStatus::isComplete);
    }

    /** Whether it is unharmed, and every partition has as many replicas as it is to have. */
    public boolean isWhole() {
        return isUnharmed() && replicas == wantedReplicas;
    }

    /**
     * The partitions of which one lost disk would lose data: those with one replica, and those of which only one
     * replica is up and votes.
     *
     * @param partitions how many there are
     * @param isExact false if that is an upper bound: a node that catches up tells how many of its partitions do not
     *     vote, and not which
     */
    public record SingleCopies(int partitions, boolean isExact) {
        private static SingleCopies of(List<Replicas> all, Collection<VotingStatus> up) {
            int certain = count(all, each -> each.placed == 1 || each.working == 1);
            int possible = count(all, each -> each.working > 1 && each.voting <= 1);
            int notVoting = up.stream()
                    .filter(VotingStatus::works)
                    .mapToInt(VotingStatus::notVoting)
                    .sum();
            return new SingleCopies(certain + Math.min(possible, notVoting), possible == 0);
        }
    }

    /** Of one partition: how many replicas it has, how many may vote, and how many surely do. */
    private record Replicas(int placed, int working, int voting) {
        static Replicas of(List<String> nodes, Map<String, VotingStatus> up) {
            List<VotingStatus> working = nodes.stream()
                    .flatMap(node -> Stream.ofNullable(up.get(node)))
                    .filter(VotingStatus::works)
                    .toList();
            return new Replicas(nodes.size(), working.size(), (int)
                    working.stream().filter(node -> node.notVoting() == 0).count());
        }
    }
}
