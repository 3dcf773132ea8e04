package io.dotkv.client.admin.cluster;

import io.dotkv.client.admin.cluster.PartitionLayout.Partition;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Counts, for each partition, the replicas that are up and vote. Pure.
 *
 * @param up the members that are up
 * @param withoutVote the partitions without a vote, for each node that has named them. Any other node counts for all of
 *     its partitions, unless none of them votes.
 * @param departed the nodes that are no longer members
 */
record ReplicaCount(Map<String, VotingStatus> up, Map<String, Set<Integer>> withoutVote, Set<String> departed) {
    /**
     * Of one partition.
     *
     * @param placed how many replicas answer its reads
     * @param working how many of them may vote
     * @param voting how many surely do
     * @param missedByWrites the nodes that are down, and without which a write fails during its move
     */
    private record Replicas(int placed, int working, int voting, List<String> missedByWrites) {
        boolean hasQuorum() {
            return working > placed / 2 && missedByWrites.isEmpty();
        }
    }

    /** What all replicas can serve if these members are up. */
    static Availability ofAll(HealthFacts facts, Set<String> up) {
        return of(facts, up, node -> true, ReplicaVotes::withoutVote, facts.wantedReplicas());
    }

    /** What the replicas of one region can serve at the local levels. */
    static Availability ofRegion(HealthFacts facts, Set<String> up, String region) {
        RegionInfo regions = facts.regions();
        return of(
                facts,
                up,
                node -> regions.regionOf(node).equals(region),
                ReplicaVotes::withoutLocalVote,
                regions.replicas().of(region));
    }

    private static Availability of(
            HealthFacts facts,
            Set<String> up,
            Predicate<String> counts,
            Function<ReplicaVotes, Set<Integer>> lackingVote,
            int wantedReplicas) {
        Set<String> members = facts.regions().members().keySet();
        Predicate<String> countsInMoves =
                counts.and(node -> members.contains(node) && !facts.departed().contains(node));
        List<Partition> layout = facts.partitions().stream()
                .map(each -> new Partition(
                        each.number(),
                        each.nodes().stream().filter(counts).toList(),
                        each.previous().stream().filter(countsInMoves).toList(),
                        each.next().stream().filter(countsInMoves).toList(),
                        each.phase()))
                .toList();
        Map<String, Set<Integer>> withoutVote = new HashMap<>();
        facts.votes().forEach((node, votes) -> {
            if (votes.isExact()) {
                withoutVote.put(node, lackingVote.apply(votes));
            }
        });
        return new ReplicaCount(statusOf(facts, up, withoutVote), withoutVote, facts.departed())
                .in(layout, wantedReplicas);
    }

    /** A new replica answers no reads while it joins, so it need not vote yet. */
    private static Map<String, VotingStatus> statusOf(
            HealthFacts facts, Set<String> up, Map<String, Set<Integer>> withoutVote) {
        Map<String, Integer> joining = new HashMap<>();
        Map<String, Integer> catchingUp = new HashMap<>();
        for (Partition partition : facts.partitions()) {
            if (partition.phase() == PartitionLayout.Phase.JOINING) {
                partition.to().forEach(node -> joining.merge(node, 1, Integer::sum));
            }
            partition.nodes().stream()
                    .filter(node -> withoutVote.getOrDefault(node, Set.of()).contains(partition.number()))
                    .forEach(node -> catchingUp.merge(node, 1, Integer::sum));
        }
        Map<String, VotingStatus> status = new HashMap<>();
        for (String node : up) {
            ReplicaVotes votes = facts.votes().get(node);
            if (votes == null) {
                status.put(node, new VotingStatus(OptionalInt.empty(), 0, false));
                continue;
            }
            int notVoting = votes.isExact()
                    ? catchingUp.getOrDefault(node, 0)
                    : Math.max(0, votes.notVoting() - joining.getOrDefault(node, 0));
            status.put(
                    node, new VotingStatus(OptionalInt.of(votes.partitions()), notVoting, votes.hasUnreadableFiles()));
        }
        return status;
    }

    /** What the partitions of a layout can serve. */
    Availability in(List<Partition> layout, int wantedReplicas) {
        SortedMap<String, VotingStatus> votes = new TreeMap<>();
        SortedSet<String> down = new TreeSet<>();
        SortedMap<String, Integer> gone = new TreeMap<>();
        layout.stream().flatMap(partition -> partition.nodes().stream()).forEach(node -> {
            if (departed.contains(node)) {
                gone.merge(node, 1, Integer::sum);
            } else if (up.containsKey(node)) {
                votes.put(node, up.get(node));
            } else {
                down.add(node);
            }
        });
        List<Replicas> all =
                layout.stream().map(each -> replicasOf(each, votes)).toList();
        all.forEach(each -> down.addAll(each.missedByWrites));
        int replicas = all.stream().mapToInt(Replicas::placed).min().orElse(0);
        return new Availability(
                all.size(),
                replicas,
                Math.max(wantedReplicas, replicas),
                count(all, each -> each.working == each.placed && each.missedByWrites.isEmpty()),
                count(all, Replicas::hasQuorum),
                count(all, each -> each.working == 0),
                singleCopies(all, up.values()),
                Collections.unmodifiableSortedMap(votes),
                Collections.unmodifiableSortedSet(down),
                Collections.unmodifiableSortedMap(gone));
    }

    private Replicas replicasOf(Partition partition, Map<String, VotingStatus> votes) {
        int working = 0;
        int voting = 0;
        for (String node : partition.nodes()) {
            VotingStatus status = votes.get(node);
            Set<Integer> named = withoutVote.get(node);
            if (status != null && status.works() && (named == null || !named.contains(partition.number()))) {
                working++;
                voting += named != null || status.notVoting() == 0 ? 1 : 0;
            }
        }
        // A write to a partition that moves needs a majority of the previous replicas, and one of the next.
        List<String> missed = Stream.of(partition.previous(), partition.next())
                .flatMap(this::missedForMajority)
                .toList();
        return new Replicas(partition.nodes().size(), working, voting, missed);
    }

    private Stream<String> missedForMajority(List<String> nodes) {
        List<String> down = nodes.stream().filter(node -> !up.containsKey(node)).toList();
        return nodes.size() - down.size() > nodes.size() / 2 ? Stream.empty() : down.stream();
    }

    private static Availability.SingleCopies singleCopies(List<Replicas> all, Collection<VotingStatus> up) {
        int certain = count(all, each -> each.placed == 1 || each.working == 1);
        int possible = count(all, each -> each.working > 1 && each.voting <= 1);
        int notVoting = up.stream()
                .filter(VotingStatus::works)
                .mapToInt(VotingStatus::notVoting)
                .sum();
        return new Availability.SingleCopies(certain + Math.min(possible, notVoting), possible == 0);
    }

    private static int count(List<Replicas> all, Predicate<Replicas> condition) {
        return (int) all.stream().filter(condition).count();
    }
}
