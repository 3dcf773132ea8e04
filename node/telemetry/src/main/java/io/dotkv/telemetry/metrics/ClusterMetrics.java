package io.dotkv.telemetry.metrics;

import com.google.common.collect.Maps;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterStatistics;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.gossip.api.GossipStatistics;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.Standing;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The metrics of the cluster and gossip layers. */
final class ClusterMetrics {
    private ClusterMetrics() {}

    static void define(Metrics metrics, Supplier<CompletionStage<GossipStatistics>> statistics) {
        metrics.observe(
                "gossip",
                () -> Metrics.await(statistics.get()),
                of -> of.whole()
                        .gauge("dotkv.gossip.size", "By", "Size of the stored rumours.", GossipStatistics::storedBytes)
                        .gauge("dotkv.gossip.hot_rumours", "", "Rumours that are being spread.", GossipStatistics::hot)
                        .counter(
                                "dotkv.gossip.dropped",
                                "",
                                "Rumours that were refused at a limit.",
                                GossipStatistics::dropped));
    }

    static void define(Metrics metrics, Cluster cluster, Supplier<CompletionStage<ClusterStatistics>> statistics) {
        Consumer<Health> events = metrics.counter(
                "dotkv.cluster.member_events",
                "",
                "Times that a member was seen with a new health.",
                "health",
                Health.values());
        Map<NodeId, Health> known = new HashMap<>();
        var _ = cluster.watch(view -> {
            known.keySet().removeIf(node -> view.member(node).isEmpty());
            for (Member member : view.members()) {
                if (known.put(member.node(), member.health()) != member.health()) {
                    events.accept(member.health());
                }
            }
        });
        metrics.observe("cluster", () -> Metrics.await(statistics.get()), of -> {
            membersAndRegister(of);
            layout(of);
        });
    }

    private static void membersAndRegister(SnapshotMetrics<ClusterStatistics> of) {
        of.by("health", it -> Maps.toMap(List.of(Health.values()), health -> members(it.view(), health)))
                .gauge("dotkv.cluster.members", "", "Members as this node sees them.", Long::doubleValue);
        of.whole()
                .gauge(
                        "dotkv.cluster.local_health",
                        "",
                        "Lifeguard score; above 0 the node's own probes are failing.",
                        ClusterStatistics::localHealth)
                .counter("dotkv.register.rounds", "", "Ballots that this node began.", ClusterStatistics::rounds)
                .counter(
                        "dotkv.register.failed_rounds",
                        "",
                        "Ballots that were outbid or timed out.",
                        ClusterStatistics::failedRounds)
                .gauge(
                        "dotkv.register.version",
                        "",
                        "Version of the agreed state that this node knows.",
                        it -> state(it.view()).map(ClusterState::version).orElse(0L));
    }

    private static void layout(SnapshotMetrics<ClusterStatistics> of) {
        of.by(
                        "phase",
                        it -> Maps.toMap(
                                List.of(Placement.Phase.values()),
                                phase -> partitions(it.view(), placement -> placement.phase() == phase)))
                .gauge("dotkv.moves.partitions", "", "Partitions by the phase of their move.", Integer::doubleValue);
        of.part(ClusterStatistics::view)
                .gauge(
                        "dotkv.cluster.partitions_degraded",
                        "",
                        "Partitions with a replica that is not alive.",
                        ClusterMetrics::degraded)
                .gauge(
                        "dotkv.cluster.partitions_under_replicated",
                        "",
                        "Partitions with fewer replicas than are wanted and possible.",
                        ClusterMetrics::underReplicated)
                .gauge(
                        "dotkv.cluster.partitions_unavailable",
                        "",
                        "Partitions without a live majority of their replicas.",
                        ClusterMetrics::unavailable);
    }

    static void home(SnapshotMetrics<Boolean> of) {
        of.whole()
                .gauge(
                        "dotkv.cluster.home",
                        "",
                        "1 if this node is the home, which runs the Redis commands of its region.",
                        isHome -> isHome ? 1 : 0);
    }

    static void health(SnapshotMetrics<GetHealthResponse> of) {
        of.whole()
                .gauge(
                        "dotkv.health.whole",
                        "",
                        "1 if every partition has all its replicas, and they vote.",
                        health -> health.getStanding() == Standing.STANDING_WHOLE ? 1 : 0)
                .gauge(
                        "dotkv.health.partitions_without_quorum",
                        "",
                        "Partitions that cannot serve QUORUM to this node.",
                        GetHealthResponse::getPartitionsWithoutQuorum)
                .gauge(
                        "dotkv.health.partitions_without_local_quorum",
                        "",
                        "Partitions that cannot serve LOCAL_QUORUM to this node.",
                        GetHealthResponse::getPartitionsWithoutLocalQuorum)
                .gauge(
                        "dotkv.health.partitions_with_one_copy",
                        "",
                        "Partitions with only one replica that is up and votes.",
                        GetHealthResponse::getPartitionsWithOneCopy);
    }

    private static int degraded(ClusterView view) {
        BitSet living = view.living();
        return partitions(view, placement -> !IntStream.of(placement.holders()).allMatch(living::get));
    }

    static int underReplicated(ClusterView view) {
        int possible = state(view).map(ClusterState::possibleReplicas).orElse(0);
        return partitions(view, placement -> placement.readers().length < possible);
    }

    private static int unavailable(ClusterView view) {
        BitSet living = view.living();
        return partitions(
                view,
                placement -> !Placement.hasMajority(placement.current(), living::get)
                        || !Placement.hasMajority(placement.next(), living::get));
    }

    private static long members(ClusterView view, Health health) {
        return view.members().stream()
                .filter(member -> member.health() == health)
                .count();
    }

    private static int partitions(ClusterView view, Predicate<Placement> condition) {
        return state(view).map(state -> state.layout().which(condition).size()).orElse(0);
    }

    private static Optional<ClusterState> state(ClusterView view) {
        return view.agreement().map(Agreement::state);
    }
}
