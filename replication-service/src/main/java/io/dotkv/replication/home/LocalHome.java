package io.dotkv.replication.home;

import com.google.common.collect.Lists;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.HomeHistory;
import io.dotkv.replication.api.HomeReports;
import io.dotkv.replication.api.IssuedTicket;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.epoch.CensusPoll;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.epoch.IdleHomeWatch;
import io.dotkv.replication.region.DatabaseRouter;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Partitioning;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The home as this node sees it. It counts the commands of the node's clients, reports them to the home, and takes the
 * home when {@link HomeChoice} says so. That changes only which replica the layout prefers, and the epochs follow.
 * Commands at {@code ONE} have no epoch. A node that runs those in place of a failed home takes the preference at once,
 * so that they stay with it when the other returns.
 *
 * <p>{@link #tick} and {@link #take} on the scheduler of the layer, and all else on any thread.
 */
public final class LocalHome implements CommandHome, HomeReports {

    private static final Logger LOG = LoggerFactory.getLogger(LocalHome.class);

    /** At the end of a cut, the streams to the other nodes open one after the other within this time. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Stands for all partitions, if they have the same replicas. */
    private static final PartitionId FIRST = new PartitionId(0);

    private static final List<Bytes> ANY_NAME = List.of(Bytes.utf8("any"));

    private final Cluster cluster;
    private final Homes homes;
    private final DatabaseRouter router;
    private final ReplicationPorts ports;
    private final Supplier<@Nullable Topology> topology;
    private final LongAdder received = new LongAdder();
    private final HomeChoice choice;
    private final IdleHomeWatch watch;
    private volatile boolean hasCommandsWithoutEpoch;
    private long windowBeganNanos;
    private boolean isTaking;
    private @Nullable NodeId knownHome;
    private volatile @Nullable ClusterView view;

    public LocalHome(
            Cluster cluster,
            ReplicationPorts ports,
            Supplier<@Nullable Topology> topology,
            Homes homes,
            DatabaseRouter router) {
        this.router = router;
        this.homes = homes;
        this.watch = new IdleHomeWatch(ports);
        this.cluster = cluster;
        this.ports = ports;
        this.topology = topology;
        this.windowBeganNanos = ports.clock().monotonicNanos();
        this.choice = new HomeChoice(windowBeganNanos);
    }

    @Override
    public Optional<NodeId> current(Consistency level) {
        Topology under = topology.get();
        if (under == null || under.homeOrder(level).isEmpty()) {
            return Optional.empty();
        }
        return (under.hasEpochs(FIRST, level) ? inForce(under) : Optional.<ReplicaClient>empty())
                .or(() -> Optional.ofNullable(firstThatResponds(under.homeOrder(level))))
                .map(ReplicaClient::node);
    }

    private Optional<ReplicaClient> inForce(Topology under) {
        ReplicaClient known = homes.known(under, FIRST);
        if (known == null) {
            return watch.home(under);
        }
        watch.polled(known.node());
        return Optional.of(known);
    }

    private static @Nullable ReplicaClient firstThatResponds(List<ReplicaClient> order) {
        for (ReplicaClient replica : order) {
            if (replica.responds()) {
                return replica;
            }
        }
        return null;
    }

    @Override
    public boolean exists(Consistency level, int database, List<Bytes> keys) {
        return existsForStored(level, database, stored(database, keys));
    }

    @Override
    public boolean awaitsHandover(Consistency level, int database) {
        Topology under = topology.get();
        if (under == null
                || router.farTopologyOf(database) != null
                || under.homeOrder(level).isEmpty()
                || !under.hasEpochs(FIRST, level)) {
            return false;
        }
        long known = IntStream.range(0, under.partitioning().partitions())
                .mapToObj(number -> homes.known(under, new PartitionId(number)))
                .filter(Objects::nonNull)
                .distinct()
                .count();
        if (known > 1) {
            homes.refresh(FIRST);
        }
        return known > 1;
    }

    @Override
    public boolean shareRegion(int first, int second) {
        return router.shareRegion(first, second);
    }

    @Override
    public Optional<Partitioning> partitioning() {
        return Optional.ofNullable(topology.get()).map(Topology::partitioning);
    }

    @Override
    public long layoutVersion() {
        Topology under = topology.get();
        return under == null ? 0 : under.placement();
    }

    @Override
    public boolean existsForStored(Consistency level, int database, List<Key> keys) {
        Topology far = router.farTopologyOf(database);
        Topology under = far == null ? topology.get() : far;
        return under != null && !under.sharedOrder(keys, level).isEmpty();
    }

    /** In another region without a home, any node saves a program its long round trips. */
    @Override
    public Optional<NodeId> hostOf(Consistency level, int database, List<Bytes> keys) {
        Topology far = router.farTopologyOf(database);
        Topology own = topology.get();
        List<Key> stored = stored(database, keys);
        if (far != null) {
            return homeOf(far, stored, level)
                    .or(() -> Optional.ofNullable(firstThatResponds(far.ranked(FIRST, level))))
                    .map(ReplicaClient::node);
        }
        Optional<ReplicaClient> home = homeOf(own, stored, level).filter(replica -> !replica.isFar());
        if (own != null && home.isPresent()) {
            homes.follow(own, partitionOf(stored, own));
        }
        return home.map(ReplicaClient::node);
    }

    @Override
    public Optional<IssuedTicket> ticketFor(Consistency level, int database, List<Bytes> keys) {
        return router.commandsOf(database).ticketFor(level, stored(database, keys));
    }

    /** In a database of one piece, any key stands for all. */
    private List<Key> stored(int database, List<Bytes> names) {
        Topology under = topology.get();
        boolean isOnePiece = under != null && under.partitioning().rules().of(database) == PartitionRule.DATABASE;
        return Lists.transform(isOnePiece ? ANY_NAME : names, name -> new Key(DatabaseKeys.stored(database, name)));
    }

    private static PartitionId partitionOf(List<Key> keys, Topology under) {
        return keys.isEmpty() ? FIRST : under.partitionOf(keys.getFirst());
    }

    private Optional<ReplicaClient> homeOf(@Nullable Topology under, List<Key> keys, Consistency level) {
        List<ReplicaClient> order = under == null ? List.of() : under.sharedOrder(keys, level);
        if (under == null || order.isEmpty()) {
            return Optional.empty();
        }
        ReplicaClient known = under.isGuest() ? null : homes.known(under, partitionOf(keys, under));
        return Optional.ofNullable(known != null ? known : firstThatResponds(order));
    }

    @Override
    public BitSet ownSlots(Consistency level, int database) {
        BitSet own = new BitSet();
        Topology under = topology.get();
        if (under == null || router.farTopologyOf(database) != null) {
            return own;
        }
        Partitioning partitioning = under.partitioning();
        PartitionRule rule = partitioning.rules().of(database);
        if (rule == PartitionRule.SLOT) {
            int width = Math.max(1, RedisSlots.COUNT / partitioning.partitions());
            for (int slot = 0; slot < RedisSlots.COUNT; slot += width) {
                own.set(slot, slot + width, isHomeOf(under, partitioning.partitionOfSlot(slot), level));
            }
        } else if (rule == PartitionRule.DATABASE || !under.homeOrder(level).isEmpty()) {
            own.set(0, RedisSlots.COUNT, isHomeOf(under, partitioning.partitionOfDatabase(database), level));
        }
        return own;
    }

    private boolean isHomeOf(Topology under, PartitionId partition, Consistency level) {
        List<ReplicaClient> order = under.ranked(partition, level);
        if (order.stream().noneMatch(ReplicaClient::isOwn)) {
            return false;
        }
        boolean hasEpochs = under.hasEpochs(partition, level);
        ReplicaClient first = firstThatResponds(order);
        ReplicaClient known = hasEpochs ? homes.known(under, partition) : null;
        boolean isFirst = first != null && first.isOwn();
        boolean isHome = known == null ? isFirst : known.isOwn();
        // Each further order of replicas would cost polls of its own.
        if (hasEpochs && (isHome || isFirst || !under.homeOrder(level).isEmpty())) {
            homes.follow(under, partition);
        }
        return isHome;
    }

    @Override
    public boolean responds(NodeId member) {
        Topology current = topology.get();
        return current != null
                && current.find(member).filter(ReplicaClient::responds).isPresent();
    }

    @Override
    public void countProgram() {
        received.increment();
    }

    public Changes changes() {
        return homes.changes();
    }

    @Override
    public HomeHistory history() {
        return homes.history();
    }

    @Override
    public CompletionStage<HomeCensus> census() {
        Topology current = topology.get();
        return current == null
                ? CompletableFuture.completedFuture(HomeCensus.EMPTY)
                : CompletableFuture.completedFuture(current)
                        .thenComposeAsync(under -> CensusPoll.run(under, ports), ports.scheduler()::execute);
    }

    /** Notes commands of this node's clients. Those of a program are not counted one by one. */
    public void count(RunCommands commands) {
        if (commands.holder() == 0) {
            received.add(commands.requests().size());
        }
        Topology under = topology.get();
        if (!hasCommandsWithoutEpoch && under != null && !under.needsQuorum(commands.level())) {
            hasCommandsWithoutEpoch = true;
        }
    }

    /** Is called several times a second. */
    public void tick(ClusterView newest) {
        view = newest;
        Standing standing = standing();
        long nowNanos = ports.clock().monotonicNanos();
        if (standing != null) {
            noteHome(standing.home.node(), nowNanos);
            if (standing.present.isOwn() && hasCommandsWithoutEpoch) {
                var _ = take();
            }
        }
        if (nowNanos - windowBeganNanos >= HomeChoice.WINDOW_NANOS) {
            windowBeganNanos = nowNanos;
            hasCommandsWithoutEpoch = false;
            endWindow(standing, received.sumThenReset());
        }
    }

    private void noteHome(NodeId home, long nowNanos) {
        if (knownHome != null && !home.equals(knownHome)) {
            LOG.info("Node {} is now preferred as the home.", home);
            choice.moved(nowNanos);
        }
        knownHome = home;
    }

    /**
     * A home that cannot be drained is replaced only if it has failed, and this node is not the one that is cut off.
     */
    private boolean mayTake(Standing standing) {
        if (standing.present.equals(standing.home)) {
            return !standing.home.isOwn();
        }
        ClusterView newest = view;
        long nowNanos = ports.clock().monotonicNanos();
        return newest != null
                && newest.member(standing.home.node())
                        .filter(member -> member.health() == Health.ALIVE)
                        .isEmpty()
                && 2 * standing.order.stream().filter(ReplicaClient::responds).count() > standing.order.size()
                && standing.order.stream()
                        .filter(ReplicaClient::responds)
                        .allMatch(
                                replica -> replica.isAsNoted() && replica.unchangedForNanos(nowNanos) >= SETTLED_NANOS);
    }

    private void endWindow(@Nullable Standing standing, long load) {
        if (standing == null || load == 0 || !standing.move.isLocal()) {
            var _ = choice.windowEnded(0, 0, windowBeganNanos);
            return;
        }
        var _ = standing.move
                .report(standing.present, load)
                .thenAccept(highest -> ports.scheduler().execute(() -> {
                    if (!standing.home.isOwn()
                            && choice.windowEnded(
                                    load,
                                    highest.orElse(Long.MAX_VALUE),
                                    ports.clock().monotonicNanos())) {
                        choice.moved(ports.clock().monotonicNanos());
                        var _ = take();
                    }
                }));
    }

    /** Tries once to make this node the preferred home. The answer is whether the cluster has agreed on that. */
    public CompletionStage<Boolean> take() {
        Standing standing = standing();
        if (standing == null || isTaking || !mayTake(standing)) {
            return CompletableFuture.completedFuture(false);
        }
        isTaking = true;
        return standing.move
                .takeFrom(standing.present, () -> {
                    Standing now = standing();
                    return now != null && now.present.equals(standing.present) && mayTake(now);
                })
                .whenComplete((_, _) -> ports.scheduler().execute(() -> isTaking = false));
    }

    /**
     * @param home the first replica in the order
     * @param present the first one that responds
     */
    private record Standing(List<ReplicaClient> order, ReplicaClient home, ReplicaClient present, HomeMove move) {}

    /** Null if this node cannot be the home. */
    private @Nullable Standing standing() {
        Topology current = topology.get();
        if (current == null) {
            return null;
        }
        List<ReplicaClient> order = current.homeOrder(Consistency.LOCAL_QUORUM);
        ReplicaClient own = current.all().getFirst();
        ReplicaClient present = firstThatResponds(order);
        return present == null || order.size() == 1 || !own.isOwn() || !order.contains(own)
                ? null
                : new Standing(order, order.getFirst(), present, new HomeMove(cluster, ports, current, own));
    }
}
