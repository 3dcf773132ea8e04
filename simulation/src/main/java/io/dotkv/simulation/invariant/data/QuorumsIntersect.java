package io.dotkv.simulation.invariant.data;

import com.google.common.collect.Sets;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.storage.api.PartitionClock;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Every majority of replicas that would answer a read now has all writes that a majority acknowledged, and shares a
 * replica with every majority that would accept a write now. Requests can be made under any recent placement, until
 * the replicas refuse it. No client has to make such a request for a violation to show.
 *
 * <p>It is checked at each event that adds a quorum or an acknowledged write. All others only take quorums away, or
 * add to clocks.
 */
public final class QuorumsIntersect implements Invariant {
    private static final int RECENT = 6;

    private final History history;
    private final int majority;
    private final Map<Integer, SimulatedNode> members = new TreeMap<>();
    private final Map<PartitionId, TreeMap<Long, Placement>> placements = new TreeMap<>();
    private final Map<PartitionId, DotSet> acknowledged = new TreeMap<>();
    private long layoutVersion;

    public QuorumsIntersect(History history, int replicas) {
        this.history = history;
        this.majority = replicas / 2 + 1;
    }

    @Override
    public String sentence() {
        return "At every instant, each possible read quorum intersects each possible and each past write quorum.";
    }

    @Override
    public void viewed(SimulatedNode node, ClusterView view, Verdict verdict) {
        view.agreement().ifPresent(agreement -> {
            agreement.numberOf(node.id()).ifPresent(number -> members.put(number, node));
            if (agreement.layout().version() > layoutVersion) {
                learn(agreement.layout(), verdict);
            }
        });
    }

    private void learn(Layout layout, Verdict verdict) {
        layoutVersion = layout.version();
        for (int number = 0; number < layout.partitions(); number++) {
            PartitionId partition = new PartitionId(number);
            Placement placement = layout.placementOf(partition);
            TreeMap<Long, Placement> recent = placements.computeIfAbsent(partition, first -> new TreeMap<>());
            if (recent.put(placement.version(), placement) == null) {
                check(partition, verdict);
            }
            if (recent.size() > RECENT) {
                recent.pollFirstEntry();
            }
        }
    }

    @Override
    public void wrote(ClientWrite write, Verdict verdict) {
        if (write.dot().isPresent() && write.required() >= majority && write.copies() > history.losses()) {
            acknowledged.merge(
                    history.partitionOf(write.key()), DotSet.of(write.dot().get()), DotSet::union);
            check(history.partitionOf(write.key()), verdict);
        }
    }

    @Override
    public void mayVote(PartitionId partition, Verdict verdict) {
        if (acknowledged.containsKey(partition)) {
            check(partition, verdict);
        }
    }

    private void check(PartitionId partition, Verdict verdict) {
        Collection<Placement> recent =
                placements.getOrDefault(partition, new TreeMap<>()).values();
        Map<Integer, PartitionClock> replicas = new TreeMap<>();
        recent.stream()
                .flatMapToInt(placement -> IntStream.of(placement.holders()))
                .distinct()
                .forEach(number -> Optional.ofNullable(members.get(number))
                        .filter(SimulatedNode::isMember)
                        .flatMap(node -> node.clockOf(partition))
                        .ifPresent(clock -> replicas.put(number, clock)));
        for (Placement read : recent) {
            Map<Integer, PartitionClock> voters = serving(read, read.readers(), replicas);
            voters.values().removeIf(clock -> !clock.voting());
            int quorum = read.readers().length / 2 + 1;
            if (voters.size() >= quorum) {
                for (Set<Integer> readers : Sets.combinations(voters.keySet(), quorum)) {
                    missedBy(readers, partition, recent, replicas)
                            .ifPresent(what -> verdict.violated("a read of partition " + partition + " at " + readers
                                    + " under " + read + " would miss " + what));
                }
            }
        }
    }

    private Optional<String> missedBy(
            Set<Integer> readers,
            PartitionId partition,
            Collection<Placement> recent,
            Map<Integer, PartitionClock> replicas) {
        DotSet missed = acknowledged.getOrDefault(partition, DotSet.EMPTY);
        Map<Integer, PartitionClock> others = new TreeMap<>(replicas);
        for (int reader : readers) {
            missed = missed.minus(Objects.requireNonNull(others.remove(reader)).clock());
        }
        if (!missed.isEmpty()) {
            return Optional.of("the acknowledged " + missed);
        }
        return recent.stream()
                .filter(write -> Stream.of(write.current(), write.next())
                        .allMatch(set -> serving(write, set, others).size() > set.length / 2))
                .findFirst()
                .map(write -> "a write under " + write);
    }

    /** Those of a set that do not refuse a placement yet. */
    private static Map<Integer, PartitionClock> serving(
            Placement placement, int[] set, Map<Integer, PartitionClock> replicas) {
        Map<Integer, PartitionClock> serving = new TreeMap<>();
        for (int member : set) {
            PartitionClock clock = replicas.get(member);
            if (clock != null && clock.placement() <= placement.version()) {
                serving.put(member, clock);
            }
        }
        return serving;
    }
}
