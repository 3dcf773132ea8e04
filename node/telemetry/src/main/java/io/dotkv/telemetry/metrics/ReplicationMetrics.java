package io.dotkv.telemetry.metrics;

import com.google.common.collect.Maps;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.api.ReplicationStatus.PeerStatus;
import io.dotkv.replication.api.ReplicationStatus.StreamStatus;
import java.util.List;
import java.util.function.Supplier;

/** The metrics of the replication layer that its status has. */
final class ReplicationMetrics {
    private ReplicationMetrics() {}

    static void define(Metrics metrics, Supplier<ReplicationStatus> status, Supplier<List<StreamStatus>> streams) {
        metrics.observe("replication", status::get, of -> {
            requests(of);
            convergence(of);
        });
        metrics.observe("streams", streams::get, ReplicationMetrics::streams);
    }

    private static void requests(SnapshotMetrics<ReplicationStatus> of) {
        of.whole()
                .gauge(
                        "dotkv.server.ready",
                        "",
                        "1 while the node serves requests.",
                        it -> it.ready() && it.assigned() ? 1 : 0)
                .gauge(
                        "dotkv.request.in_flight",
                        "",
                        "Operations that are being coordinated.",
                        ReplicationStatus::inFlight)
                .counter(
                        "dotkv.replication.unconfirmed_writes",
                        "",
                        "Times that a replica did not confirm a write.",
                        ReplicationStatus::writesUnconfirmed)
                .counter(
                        "dotkv.replication.read_repairs",
                        "",
                        "Read repairs that were sent.",
                        ReplicationStatus::repairs)
                .counter(
                        "dotkv.replication.read_repairs_dropped",
                        "",
                        "Read repairs that were dropped at their limit.",
                        ReplicationStatus::repairsDropped);
    }

    private static void convergence(SnapshotMetrics<ReplicationStatus> of) {
        of.by("peer", it -> Maps.uniqueIndex(it.peers(), PeerStatus::node))
                .counter("dotkv.pull.events", "", "Missing events that pulls brought.", PeerStatus::eventsPulled)
                .counter("dotkv.pull.failures", "", "Pulls that failed.", PeerStatus::failures)
                .gauge(
                        "dotkv.pull.age",
                        "s",
                        "Time since the last complete pull.",
                        it -> it.lastPulledNanos().isPresent()
                                ? Metrics.secondsSince(it.lastPulledNanos().getAsLong())
                                : Double.NaN);
        of.part(ReplicationStatus::care)
                .counter(
                        "dotkv.scrub.partitions",
                        "",
                        "Partitions that were compared with other replicas.",
                        ReplicationStatus.Care::partitionsScrubbed)
                .counter(
                        "dotkv.scrub.differences",
                        "",
                        "Values that differed although all checksums matched.",
                        ReplicationStatus.Care::differences);
    }

    private static void streams(SnapshotMetrics<List<StreamStatus>> of) {
        of.by("peer", all -> Maps.uniqueIndex(all, StreamStatus::node))
                .gauge(
                        "dotkv.stream.up",
                        "",
                        "1 while the storage of the peer is reachable.",
                        it -> it.isReachable() ? 1 : 0)
                .gauge(
                        "dotkv.stream.pending_calls",
                        "",
                        "Calls that wait for an answer of the peer.",
                        StreamStatus::unanswered);
    }

    static void regions(SnapshotMetrics<List<RegionLag>> of) {
        of.<RegionLag>labelled(
                        lag -> Metrics.labels(Metrics.label("from", lag.from()), Metrics.label("to", lag.to())),
                        all -> all)
                .gauge(
                        "dotkv.region.lag",
                        "s",
                        "Age of the oldest write of one region that no majority in another has confirmed.",
                        it -> it.lagNanos().isPresent() ? it.lagNanos().getAsLong() / 1e9 : Double.POSITIVE_INFINITY)
                .gauge(
                        "dotkv.region.link_up",
                        "",
                        "1 while the heartbeats of one region arrive in another.",
                        it -> it.isUp() ? 1 : 0);
    }

    static void homes(SnapshotMetrics<CommandHome.Changes> of) {
        of.whole()
                .counter(
                        "dotkv.replication.handovers",
                        "",
                        "Partitions whose commands were handed over to another replica, as this node has seen.",
                        CommandHome.Changes::handovers)
                .counter(
                        "dotkv.replication.takeovers",
                        "",
                        "Partitions whose commands another replica took over after a fault, as this node has seen.",
                        CommandHome.Changes::takeovers)
                .counter(
                        "dotkv.replication.takeover_wait",
                        "s",
                        "Time for which this node has waited for takeovers, summed over their partitions.",
                        it -> it.takeoverNanos() / 1e9);
    }
}
