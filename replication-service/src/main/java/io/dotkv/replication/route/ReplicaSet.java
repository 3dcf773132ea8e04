package io.dotkv.replication.route;

import com.google.common.collect.ObjectArrays;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one partition under one {@link Topology}, which is a snapshot of the layout with the clients of all
 * storages. Immutable, except for the state of each {@link ReplicaClient}.
 */
final class ReplicaSet {
    /** The replicas that answer reads come first, then the others. The own replica is the first of its group. */
    private final ReplicaClient[] replicas;

    /** The members that hold the partition no more, and may not have handed it over yet. */
    private final ReplicaClient[] former;

    private final int readers;
    private final Placement placement;
    private final Layout layout;
    private final List<ReplicaClient> ranked;
    private final @Nullable Local local;
    private final List<ReplicaClient> homeFirst;

    /**
     * The replicas that serve the local requests of this node: those in its region. If the region has none, they are
     * those in the region of the placement's first replica.
     *
     * @param current these replicas before a move of the partition
     * @param next these replicas after the move
     * @param ranked those that answer reads, in the order in which they are preferred for commands
     */
    private record Local(List<NodeId> current, List<NodeId> next, List<ReplicaClient> ranked) {}

    ReplicaSet(Topology topology, PartitionId partition) {
        this.layout = topology.layout();
        this.placement = layout.placementOf(partition);
        this.readers = layout.readersOf(partition).size();
        this.replicas =
                layout.holdersOf(partition).stream().map(topology::replica).toArray(ReplicaClient[]::new);
        this.former = topology.agreement().state().members().stream()
                .filter(member -> member.isFallback()
                        && placement.former().containsKey(member.number())
                        && !placement.isHeldBy(member.number()))
                .map(member -> topology.replica(member.node()))
                .toArray(ReplicaClient[]::new);
        Comparator<ReplicaClient> ownFirst = Comparator.comparing(replica -> !replica.isOwn());
        Arrays.sort(replicas, 0, readers, ownFirst);
        Arrays.sort(replicas, readers, replicas.length, ownFirst);
        // The order of the replicas is rotated, so that the preferred replica changes from partition to partition.
        int turn = partition.number();
        this.ranked = rank(topology, placement.readers(), turn);
        Regions regions = topology.agreement().state().regions();
        this.local = regions.isOn()
                ? new Local(
                        layout.named(regions.serving(placement.current(), topology.region())),
                        layout.named(regions.serving(placement.next(), topology.region())),
                        rank(topology, regions.serving(placement.readers(), topology.region()), turn))
                : null;
        this.homeFirst = new ArrayList<>(ranked(true));
        if (topology.homeOrder(Consistency.DEFAULT).isEmpty()) {
            Collections.rotate(
                    homeFirst, -Math.max(0, homeFirst.indexOf(topology.numbered(topology.plannedHome(partition)))));
        }
    }

    /** The replicas that can run the commands of the own region, beginning with the planned home if it is one. */
    List<ReplicaClient> homeFirst() {
        return homeFirst;
    }

    private static List<ReplicaClient> rank(Topology topology, int[] members, int turn) {
        List<NodeId> nodes = new ArrayList<>(
                topology.layout().named(Arrays.stream(members).sorted().toArray()));
        Collections.rotate(nodes, turn);
        return nodes.stream().map(topology::replica).toList();
    }

    /** The caller must not change the array. */
    ReplicaClient[] all() {
        return replicas;
    }

    /** The replicas that can run commands: those of the own region if {@code isLocal}, else those of all regions. */
    List<ReplicaClient> ranked(boolean isLocal) {
        return isLocal && local != null ? local.ranked : ranked;
    }

    /**
     * The replicas in the order in which a request tries them: the own replica, then the reachable ones by their
     * {@linkplain ReplicaClient#distance distance}, then the unreachable ones. Replicas that answer no reads are sorted
     * in the same way, and follow all others.
     */
    ReplicaClient[] preferred() {
        ReplicaClient[] sorted = replicas.clone();
        int[] ranks = new int[sorted.length];
        int first = 0;
        for (int index = 0; index < sorted.length; index++) {
            first = index == readers ? index : first;
            ReplicaClient replica = sorted[index];
            int rank = replica.isOwn() ? -1 : replica.isReachable() ? replica.distance() : Integer.MAX_VALUE;
            int at = index;
            for (; at > first && ranks[at - 1] > rank; at--) {
                ranks[at] = ranks[at - 1];
                sorted[at] = sorted[at - 1];
            }
            ranks[at] = rank;
            sorted[at] = replica;
        }
        return sorted;
    }

    /**
     * The replicas to which a write goes: {@link #preferred}, followed by the {@link #former} ones if the level needs
     * all replicas. A former replica that has not heard of the move still answers reads at {@code ONE}. So it must take
     * such a write, or say that it no longer holds the partition.
     */
    ReplicaClient[] targetsOfWrite(Consistency level) {
        return needsFormer(level) ? ObjectArrays.concat(preferred(), former, ReplicaClient.class) : preferred();
    }

    private boolean needsFormer(Consistency level) {
        return former.length > 0
                && readers > 1
                && level != Consistency.LOCAL_QUORUM
                && level != Consistency.EACH_QUORUM
                && level.required(readers) == readers;
    }

    /** Whether enough replicas are reachable for a level. Also true if the partition has too few replicas for it. */
    boolean hasEnough(Consistency level, boolean isWrite) {
        if (isWrite && needsFormer(level) && !Arrays.stream(former).allMatch(ReplicaClient::isReachable)) {
            return false;
        }
        // Every request calls this method, and a scan once per partition, so the usual cases allocate nothing.
        if (countsAll(level)) {
            return hasEnough(ranked, level);
        } else if (!placement.isMoving() && local != null && level == Consistency.LOCAL_QUORUM) {
            return hasEnough(local.ranked, level);
        }
        Candidates candidates = candidates(replicas, level);
        Quorum quorum = isWrite ? candidates.writes() : candidates.reads();
        return !quorum.isReachedBy(~0L) || quorum.isReachedBy(candidates.reachable());
    }

    private static boolean hasEnough(List<ReplicaClient> set, Consistency level) {
        int missing = level.required(set.size());
        if (missing > set.size()) {
            return true;
        }
        for (int index = 0; index < set.size() && missing > 0; index++) {
            missing -= set.get(index).isReachable() ? 1 : 0;
        }
        return missing <= 0;
    }

    private boolean countsAll(Consistency level) {
        return !placement.isMoving() && level != Consistency.LOCAL_QUORUM && level != Consistency.EACH_QUORUM;
    }

    /**
     * Whether another replica may have writes that the own replica lacks, as far as this node knows. If
     * {@code isLocal}, the replicas in other regions do not count.
     */
    boolean isAnyAhead(boolean isLocal) {
        // The joining replicas are skipped, because they have coordinated no writes yet.
        int count = placement.phase() == Placement.Phase.JOINING ? readers : replicas.length;
        for (int index = 0; index < count; index++) {
            ReplicaClient replica = replicas[index];
            if (!replica.isOwn() && !(isLocal && replica.isFar()) && replica.mayBeAhead(placement.version())) {
                return true;
            }
        }
        return false;
    }

    /**
     * The given replicas as a request counts them: their nodes, which of them are reachable, and which count for the
     * level. Each set is a bit mask whose bit i stands for {@code preferred[i]}.
     *
     * @param preferred all replicas in any order, optionally followed by the {@link #former} ones
     */
    Candidates candidates(ReplicaClient[] preferred, Consistency level) {
        NodeId[] nodes = new NodeId[preferred.length];
        long reachable = 0;
        for (int index = 0; index < preferred.length; index++) {
            nodes[index] = preferred[index].node();
            reachable |= preferred[index].isReachable() ? 1L << index : 0;
        }
        List<NodeId> named = Arrays.asList(nodes);
        if (countsAll(level) && preferred.length == replicas.length) {
            return new Candidates(named, reachable, level);
        }
        boolean isLocal = level == Consistency.LOCAL_QUORUM;
        long counting = isLocal && local == null ? inOwnZone(preferred) : ~0L;
        long current =
                counting & indexes(isLocal && local != null ? local.current : layout.named(placement.current()), named);
        long next = placement.isMoving()
                ? counting & indexes(isLocal && local != null ? local.next : layout.named(placement.next()), named)
                : current;
        return new Candidates(
                named,
                reachable,
                level,
                placement.isReadAtNext() ? next : current,
                current,
                next,
                Map.of(),
                level == Consistency.EACH_QUORUM ? byRegion(preferred) : List.of(),
                Candidates.all(preferred.length) & ~Candidates.all(replicas.length));
    }

    private static long inOwnZone(ReplicaClient[] replicas) {
        long near = 0;
        for (int index = 0; index < replicas.length; index++) {
            near |= replicas[index].isNear() ? 1L << index : 0;
        }
        return near;
    }

    private static List<Long> byRegion(ReplicaClient[] replicas) {
        SortedMap<String, Long> groups = new TreeMap<>();
        for (int index = 0; index < replicas.length; index++) {
            groups.merge(replicas[index].region(), 1L << index, (some, more) -> some | more);
        }
        return List.copyOf(groups.values());
    }

    private static long indexes(List<NodeId> members, List<NodeId> nodes) {
        long indexes = 0;
        for (NodeId member : members) {
            indexes |= 1L << nodes.indexOf(member);
        }
        return indexes;
    }
}
