package io.dotkv.replication.route;

import com.google.common.base.Suppliers;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.layout.HomeSpread;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The formed cluster as requests use it: the layout, the lowest format version among the members, and the clients of
 * all storages. A new topology is made when any of these changes. A request keeps the topology with which it began. A
 * <i>format version</i> says which messages a release understands.
 *
 * <p>Any thread. Immutable, except for {@link #isOutdated} and the state of each {@link ReplicaClient}.
 */
public final class Topology {
    private final Agreement agreement;
    private final Partitioning partitioning;
    private final TokenCodec tokens;
    private final int format;
    private final String region;
    private final boolean hasRegions;
    private final boolean isGuest;
    private final List<ReplicaClient> all;
    private final Map<NodeId, ReplicaClient> byNode;
    private final @Nullable ReplicaClient[] byNumber;

    /** The replica sets by partition, each made when it is first used. Threads that race make equal sets. */
    private final @Nullable ReplicaSet[] sets;

    private final List<Fallback> fallbacks;
    private final List<ReplicaClient> homeOrder;
    private final Supplier<int[]> plannedHomes;
    private volatile boolean outdated;

    /**
     * A member that keeps hints: writes for unreachable replicas on other members.
     *
     * @param keeper the storage of that member
     * @param registration the version of the agreed state since which the member is a fallback
     */
    public record Fallback(ReplicaClient keeper, long registration) {}

    private record Standpoint(String region, boolean isGuest) {}

    /** @param region the region of this node; empty without regions */
    Topology(Agreement agreement, Map<NodeId, ReplicaClient> replicas, TokenCodec tokens, int format, String region) {
        this(agreement, replicas, tokens, format, new Standpoint(region, false));
    }

    private Topology(
            Agreement agreement, Map<NodeId, ReplicaClient> replicas, TokenCodec tokens, int format, Standpoint from) {
        this.isGuest = from.isGuest;
        this.format = format;
        this.region = from.region;
        this.hasRegions = agreement.state().regions().isOn();
        this.agreement = agreement;
        this.partitioning = new Partitioning(
                agreement.layout().partitions(), agreement.layout().rules());
        this.tokens = tokens;
        this.all = ownFirst(agreement.nodes(), replicas);
        this.byNode = new LinkedHashMap<>(replicas);
        @Nullable
        ReplicaClient[] numbered =
                new @Nullable ReplicaClient[agreement.state().numbers().length()];
        agreement.state().members().forEach(member -> numbered[member.number()] = replicas.get(member.node()));
        this.byNumber = numbered;
        this.sets = new ReplicaSet[partitioning.partitions()];
        this.fallbacks = all.stream()
                .flatMap(replica -> agreement.state().member(replica.node()).stream()
                        .filter(RegisteredMember::isFallback)
                        .map(member -> new Fallback(replica, member.fallback())))
                .toList();
        this.plannedHomes = Suppliers.memoize(() ->
                HomeSpread.of(agreement.state().layout(), agreement.state().regions(), from.region));
        this.homeOrder = agreement.homeOrder(region).stream().map(replicas::get).toList();
    }

    private ReplicaSet setOf(PartitionId partition) {
        ReplicaSet set = sets[partition.number()];
        if (set == null) {
            set = new ReplicaSet(this, partition);
            sets[partition.number()] = set;
        }
        return set;
    }

    public boolean hasRegions() {
        return hasRegions;
    }

    /** The same cluster for the commands of a database of another region, whose replicas then count as local. */
    public Topology asGuestOf(String other) {
        return new Topology(agreement, byNode, tokens, format, new Standpoint(other, true));
    }

    /** Whether this topology was made by {@link #asGuestOf}. */
    public boolean isGuest() {
        return isGuest;
    }

    /** Whether all replicas that serve the local requests of a partition are unreachable, and believed to be down. */
    public boolean isCutOffFrom(PartitionId partition) {
        return setOf(partition).ranked(true).stream().allMatch(ReplicaClient::isGone);
    }

    /** The region of this node, or that of which it is a guest; empty in a cluster without regions. */
    public String region() {
        return region;
    }

    /**
     * Whether a request at this level is a local request. Such a request waits only for replicas in the region of this
     * node, so it may miss the writes of other regions. Always false in a cluster without regions.
     */
    public boolean isLocal(Consistency level) {
        return hasRegions && level.isLocalWithRegions();
    }

    /** Whether a request at this level waits for a quorum, or for a local quorum in a cluster with regions. */
    public boolean needsQuorum(Consistency level) {
        int replicas = layout().replicas();
        Consistency asked = level.in(hasRegions);
        return asked == Consistency.LOCAL_QUORUM
                ? hasRegions
                : asked.required(replicas) >= Consistency.QUORUM.required(replicas);
    }

    /**
     * The effective level of a read. A <i>monotonic</i> read makes sure that a majority of the replicas has its answer,
     * so that later reads of a majority show nothing older. It therefore has to ask a quorum, or a local quorum if the
     * read is local.
     */
    public Consistency levelOf(Operation.Read read, PartitionId partition) {
        Consistency level = read.level().in(hasRegions);
        if (level == Consistency.EACH_QUORUM || (read.monotonic() && isLocal(level))) {
            return Consistency.LOCAL_QUORUM;
        }
        int replicas = layout().placementOf(partition).readers().length;
        boolean isLess =
                level == Consistency.LOCAL_QUORUM || level.required(replicas) < Consistency.QUORUM.required(replicas);
        return read.monotonic() && isLess ? Consistency.QUORUM : level;
    }

    /** The replicas of a partition whose answers count for a read at a level. */
    public List<NodeId> readersOf(PartitionId partition, Consistency level) {
        boolean isLocal = level.in(hasRegions) == Consistency.LOCAL_QUORUM;
        return setOf(partition).ranked(isLocal).stream()
                .filter(replica -> !isLocal || hasRegions || replica.isNear())
                .map(ReplicaClient::node)
                .toList();
    }

    /**
     * The replicas that can run commands, in an order that is the same at all nodes: the {@link #homeOrder} if there is
     * one. Otherwise it is the {@link #rotated} order, which begins with the home that {@link HomeSpread} gives.
     */
    public List<ReplicaClient> ranked(PartitionId partition, Consistency level) {
        List<ReplicaClient> homeFirst = homeOrder(level);
        if (!homeFirst.isEmpty()) {
            return homeFirst;
        }
        return hasHomes(level) ? setOf(partition).homeFirst() : rotated(partition, level);
    }

    /** Whether all nodes of the region use the same home for each partition at this level. */
    public boolean hasHomes(Consistency level) {
        return !hasRegions || isLocal(level);
    }

    /** The member that should be the home of a partition once all moves have ended. */
    int plannedHome(PartitionId partition) {
        return plannedHomes.get()[partition.number()];
    }

    /**
     * The storages that hold all partitions, with the home first. The list is empty if commands at this level have no
     * home, because the partitions have different replicas, or because the cluster has regions and the level is not
     * local. With regions, each region has its own order, and this is that of the own region.
     */
    public List<ReplicaClient> homeOrder(Consistency level) {
        return hasRegions && !isLocal(level) ? List.of() : homeOrder;
    }

    /**
     * The replicas that hold all these keys, with their common home first. That is the {@link #homeOrder} if there is
     * one. Otherwise the list is empty unless the partitions of all keys prefer the same replicas in the same order.
     */
    public List<ReplicaClient> sharedOrder(List<Key> keys, Consistency level) {
        if (!homeOrder.isEmpty() || keys.isEmpty() || !hasHomes(level)) {
            return homeOrder(level);
        }
        List<ReplicaClient> first = ranked(partitionOf(keys.getFirst()), level);
        return keys.stream().allMatch(key -> ranked(partitionOf(key), level).equals(first)) ? first : List.of();
    }

    /**
     * The replicas that answer reads, in an order that is the same at all nodes. The first replica changes from
     * partition to partition, so that all nodes share the work. At a local level only the replicas of the own region
     * are listed, and the order is the same at all its nodes.
     */
    public List<ReplicaClient> rotated(PartitionId partition, Consistency level) {
        return setOf(partition).ranked(isLocal(level));
    }

    public boolean isAlone(PartitionId partition) {
        return setOf(partition).all().length == 1;
    }

    /** Whether all members support a feature, even those that are down. One topology always gives the same answer. */
    public boolean supports(Feature feature) {
        return feature.isIn(format);
    }

    /** The lowest format version among the members. */
    public int format() {
        return format;
    }

    /** Whether the commands of a partition run under epochs at this level. */
    public boolean hasEpochs(PartitionId partition, Consistency level) {
        if (all().size() == 1 || !needsQuorum(level) || (hasRegions() && !isLocal(level))) {
            return false;
        }
        int readers = ranked(partition, level).size();
        return readers > 1 || (readers == 1 && layout().placementOf(partition).isMoving());
    }

    public Agreement agreement() {
        return agreement;
    }

    public Layout layout() {
        return agreement.layout();
    }

    public long placement() {
        return agreement.layout().version();
    }

    public Partitioning partitioning() {
        return partitioning;
    }

    public PartitionId partitionOf(Key key) {
        return partitioning.partitionOf(key);
    }

    public TokenCodec tokens() {
        return tokens;
    }

    /** The storages of all nodes in the agreed state: the own storage first, and those of other regions last. */
    public List<ReplicaClient> all() {
        return all;
    }

    /** The storage of a node that is in the agreed state. */
    public ReplicaClient replica(NodeId node) {
        return find(node).orElseThrow();
    }

    /** The storage of the member with this number; null if there is no such member. */
    public @Nullable ReplicaClient numbered(int member) {
        return member >= 0 && member < byNumber.length ? byNumber[member] : null;
    }

    /** The storage of a node; empty if the node has departed. */
    public Optional<ReplicaClient> find(NodeId node) {
        return Optional.ofNullable(byNode.get(node));
    }

    /**
     * The replicas of a partition in order of preference. The own replica is first. The reachable replicas follow,
     * first those in the own zone and region. Among equally near replicas, one is preferred if it has fewer unanswered
     * calls, or if a network message with other calls is about to go to that replica, since a further call can travel
     * in it. While the partition moves, the replicas that answer no reads come last.
     */
    public ReplicaClient[] preferred(PartitionId partition) {
        return setOf(partition).preferred();
    }

    /**
     * The {@linkplain #preferred replicas} of a partition. If the level needs all replicas, the former replicas that
     * may not have handed the partition over follow. A former replica that has missed the move still answers reads at
     * {@code ONE}. So the former replica must take a write that needs all replicas, or say that it no longer holds the
     * partition.
     */
    public ReplicaClient[] targetsOfWrite(PartitionId partition, Consistency level) {
        return setOf(partition).targetsOfWrite(level.in(hasRegions));
    }

    /**
     * Whether as many replicas can be reached as an operation needs; for a scan, in every partition. If not, the
     * request may wait a moment for more. So the answer is also true if a partition has fewer replicas than the level
     * needs, because waiting would not help.
     */
    public boolean hasEnough(Operation.Coordinated operation) {
        return switch (operation) {
            case Operation.Write write -> {
                PartitionId partition = partitionOf(write.key());
                yield hasEnough(partition, write.level(), true)
                        || (write.isSloppy() && hasEnoughWithFallbacks(partition, write.level()));
            }
            case Operation.Read read -> {
                PartitionId partition = partitionOf(read.key());
                yield hasEnough(partition, levelOf(read, partition), false);
            }
            case Operation.Scan scan ->
                IntStream.range(0, sets.length)
                        .allMatch(partition -> hasEnough(new PartitionId(partition), scan.level(), false));
        };
    }

    /**
     * Whether enough replicas are reachable for a level. Also true if the partition has too few replicas for it,
     * because waiting for more would not help.
     */
    public boolean hasEnough(PartitionId partition, Consistency level, boolean isWrite) {
        return setOf(partition).hasEnough(level.in(hasRegions), isWrite);
    }

    public boolean hasMajority(PartitionId partition) {
        return hasEnough(partition, Consistency.QUORUM, false);
    }

    /**
     * Whether a request that finds too few replicas should wait a moment for more. A request that needs other regions
     * does not wait while all nodes of another region are unreachable and believed to be down, since a cut seldom ends
     * within that moment.
     */
    public boolean awaitsReplicas(Consistency level) {
        return !hasRegions
                || isLocal(level)
                || all.stream()
                        .filter(ReplicaClient::isFar)
                        .collect(Collectors.toMap(ReplicaClient::region, ReplicaClient::isGone, Boolean::logicalAnd))
                        .values()
                        .stream()
                        .noneMatch(Boolean::booleanValue);
    }

    /**
     * Whether the own region is still receiving its replicas, so that clients should use another region. The node then
     * reports that it does not serve. A region is <i>filled</i> when it has a replica that answers reads for every
     * partition. The answer is true if the own region has a count above 0 and is not filled, while another region is.
     * If no region is filled, the answer is false, because clients have nowhere better to go.
     */
    public boolean isRegionFilling() {
        RegionReplicas counts = agreement.state().regions().replicas();
        return counts.of(region) > 0
                && !isFilled(region)
                && counts.regions().stream().anyMatch(this::isFilled);
    }

    private boolean isFilled(String name) {
        ClusterState state = agreement.state();
        return state.layout()
                .which(placement -> state.regions().within(placement.readers(), name).length == 0)
                .isEmpty();
    }

    private boolean hasEnoughWithFallbacks(PartitionId partition, Consistency level) {
        ReplicaClient[] set = setOf(partition).all();
        Candidates candidates = candidates(partition, set, level);
        long reachable = candidates.reachable();
        for (int replica : fallbacks(partition, set).keySet()) {
            reachable |= 1L << replica;
        }
        return (candidates.reachable() & candidates.readers()) != 0
                && candidates.writes().isReachedBy(reachable);
    }

    /**
     * A fallback for each of these replicas that cannot be reached, by the replica's index. A fallback keeps writes for
     * only one replica, since it counts in that replica's place. The fallback and the replica are both in the own
     * region.
     */
    public Map<Integer, Fallback> fallbacks(PartitionId partition, ReplicaClient[] replicas) {
        if (fallbacks.isEmpty()) {
            return Map.of();
        }
        Map<Integer, Fallback> chosen = new TreeMap<>();
        // The first fallback to try depends on the partition, which spreads the hints over the fallbacks.
        int next = 0;
        for (int index = 0; index < replicas.length; index++) {
            boolean isAway = !replicas[index].isReachable()
                    && !replicas[index].isFar()
                    && agreement.numberOf(replicas[index].node()).isPresent();
            while (isAway && !chosen.containsKey(index) && next < fallbacks.size()) {
                Fallback fallback = fallbacks.get((partition.number() + next++) % fallbacks.size());
                if (fallback.keeper().keepsHints(fallback.registration())
                        && !fallback.keeper().isFar()
                        && !Arrays.asList(replicas).contains(fallback.keeper())) {
                    chosen.put(index, fallback);
                }
            }
        }
        return chosen;
    }

    /** The storages of all members that are registered as fallbacks. */
    public List<ReplicaClient> keepers() {
        return fallbacks.stream().map(Fallback::keeper).toList();
    }

    /** Members that could keep hints for a partition's unreachable replicas, but are not registered as fallbacks. */
    public List<RegisteredMember> missingFallbacks(PartitionId partition) {
        ReplicaClient[] set = setOf(partition).all();
        long missing = Arrays.stream(set)
                        .filter(replica -> !replica.isReachable() && !replica.isFar())
                        .count()
                - fallbacks(partition, set).size();
        List<RegisteredMember> others = new ArrayList<>(agreement.state().members());
        Collections.rotate(others, -(partition.number() % others.size()));
        return others.stream()
                .filter(member -> {
                    ReplicaClient client = replica(member.node());
                    return client.isReachable()
                            && !client.isFar()
                            && !member.role().leaving()
                            && !Arrays.asList(set).contains(client)
                            && !client.keepsHints(member.fallback());
                })
                .limit(Math.max(0, missing))
                .toList();
    }

    /**
     * Whether one of the other replicas of a partition may have writes that the own replica lacks, as far as is known
     * here. At a local level, only the writes of the own region matter.
     */
    public boolean isAnyAhead(PartitionId partition, Consistency level) {
        return setOf(partition).isAnyAhead(isLocal(level));
    }

    /** What a request knows of the replicas of a partition, in the order of {@code preferred}. */
    public Candidates candidates(PartitionId partition, ReplicaClient[] preferred, Consistency level) {
        return setOf(partition).candidates(preferred, level.in(hasRegions));
    }

    /** Marks this topology as outdated if a replica has refused a request because it knows a newer layout. */
    public void saw(Outcome<?> outcome) {
        if (outcome instanceof Outcome.Refused<?>(Refusal refusal)
                && refusal.placement() > placement()
                && (refusal.reason() == Refusal.Reason.STALE_PLACEMENT
                        || refusal.reason() == Refusal.Reason.NOT_A_REPLICA)) {
            outdated = true;
        }
    }

    /** Whether replicas have refused requests because they know a newer layout. */
    public boolean isOutdated() {
        return outdated;
    }

    private static List<ReplicaClient> ownFirst(List<NodeId> nodes, Map<NodeId, ReplicaClient> replicas) {
        List<ReplicaClient> ordered = new ArrayList<>(nodes.size());
        for (NodeId node : nodes) {
            ReplicaClient replica = replicas.get(node);
            if (replica == null) {
                throw new IllegalArgumentException("no storage is known for member " + node);
            }
            if (replica.isOwn()) {
                ordered.addFirst(replica);
            } else {
                ordered.add(replica);
            }
        }
        ordered.sort(Comparator.comparing(ReplicaClient::isFar));
        return ordered;
    }

    /**
     * From how many voters a replica has to pull to have all acknowledged writes. If a write has reached W of N
     * replicas, any N − W + 1 replicas include one that has it. If there are fewer other replicas, the replica pulls
     * from all.
     */
    public static int donors(int replicas, int others) {
        return Math.min(others, replicas - Consistency.QUORUM.required(replicas) + 1);
    }
}
