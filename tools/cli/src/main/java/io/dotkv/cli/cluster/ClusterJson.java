package io.dotkv.cli.cluster;

import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.cluster.ClusterInfo;
import io.dotkv.client.admin.cluster.ClusterInfo.Partitions;
import io.dotkv.client.admin.cluster.ConvergeResult;
import io.dotkv.client.admin.cluster.DepartedNode;
import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.admin.cluster.MoveStatus;
import io.dotkv.client.admin.cluster.PartitionLayout;
import java.util.Base64;
import java.util.Optional;

/** The answers of the cluster service as JSON, with the names and the order of the fields of their messages. */
final class ClusterJson {
    private ClusterJson() {}

    static Fields of(ClusterInfo cluster, RegionOverview regions) {
        Optional<Partitions> partitions = cluster.partitions();
        return new Fields()
                .with("phase", cluster.isFormed() ? "FORMED" : "FORMING")
                .with("clusterId", cluster.clusterId())
                .with("answeredBy", cluster.answeredBy())
                .with(
                        "members",
                        cluster.members().stream()
                                .map(member -> regions.withRegion(of(member), member.node()))
                                .toList())
                .with("expect", cluster.expectedNodes())
                .with("partitions", partitions.map(Partitions::count).orElse(0))
                .with("replicas", partitions.map(Partitions::replicas).orElse(0))
                .with("layoutVersion", partitions.map(Partitions::layoutVersion).orElse(0L))
                .with("partitionsWhole", partitions.map(Partitions::whole))
                .with("partitionsDegraded", partitions.map(Partitions::degraded))
                .with("partitionsWithoutQuorum", partitions.map(Partitions::withoutQuorum))
                .with(
                        "departed",
                        cluster.departed().stream().map(ClusterJson::of).toList())
                .with(
                        "wantedReplicas",
                        partitions.map(Partitions::wantedReplicas).orElse(0))
                .with("partitionsJoining", partitions.map(Partitions::joining))
                .with("partitionsLeaving", partitions.map(Partitions::leaving))
                .with(
                        "mismatches",
                        cluster.mismatches().stream().map(ClusterJson::of).toList());
    }

    static Fields of(MemberInfo member) {
        MemberInfo.Addresses at = member.addresses();
        return new Fields()
                .with("node", member.node())
                .with("number", member.number())
                .with("health", Fields.constant(member.health(), "HEALTH"))
                .with(
                        "addresses",
                        new Fields()
                                .with("storage", at.storage())
                                .with("gossip", at.gossip())
                                .with("cluster", at.cluster())
                                .with("replication", at.replication()))
                .with("incarnation", member.incarnation())
                .with("partitions", member.partitions())
                .with("sinceMillis", member.since().toMillis())
                .with("noticedBy", member.noticedBy())
                .with("reason", member.reason())
                .with("zone", member.zone())
                .with("capacity", member.capacity())
                .with("leaving", member.isLeaving());
    }

    static Fields of(DepartedNode gone) {
        return new Fields()
                .with("node", gone.node())
                .with("number", gone.number())
                .with("how", Fields.constant(gone.how(), "DEPARTURE"))
                .with("partitions", gone.partitions());
    }

    static Fields of(ClusterInfo.Mismatch mismatch) {
        return new Fields()
                .with("address", mismatch.address())
                .with("node", mismatch.node())
                .with("foundNode", mismatch.foundNode())
                .with("foundClusterId", mismatch.foundClusterId());
    }

    static Fields of(PartitionLayout layout) {
        return new Fields()
                .with("version", layout.version())
                .with(
                        "partitions",
                        layout.partitions().stream().map(ClusterJson::of).toList())
                .with("awaited", layout.awaited().stream().map(ClusterJson::of).toList())
                .with(
                        "moves",
                        new Fields().with("paused", layout.isPaused()).with("bytesPerSecond", layout.bytesPerSecond()));
    }

    static Fields of(PartitionLayout.Partition partition) {
        return new Fields()
                .with("partition", partition.number())
                .with("nodes", partition.nodes())
                .with("previous", partition.previous())
                .with("next", partition.next())
                .with("phase", Fields.constant(partition.phase(), "MOVE_PHASE"));
    }

    static Fields of(PartitionLayout.Awaited awaited) {
        return new Fields()
                .with("node", awaited.node())
                .with("reason", Fields.constant(awaited.reason(), "AWAITED_REASON"))
                .with("partitions", awaited.partitions())
                .with("sinceMillis", awaited.since().toMillis());
    }

    static Fields of(MoveStatus.Pulls pulls) {
        return new Fields()
                .with("node", pulls.peer())
                .with("events", pulls.events())
                .with("failures", pulls.failures())
                .with("problem", pulls.problem())
                .with("problemMillis", pulls.problemSince().toMillis());
    }

    static Fields of(ConvergeResult result) {
        return new Fields()
                .with("convergence", result.isConverged() ? "CONVERGED" : "NOT_CONVERGED")
                .with("goal", Base64.getEncoder().encodeToString(result.goal().toByteArray()))
                .with("nodes", result.nodes().stream().map(ClusterJson::of).toList());
    }

    private static Fields of(ConvergeResult.Distance node) {
        return new Fields()
                .with("node", node.node())
                .with("contact", node.isReached() ? "REACHED" : "NOT_REACHED")
                .with("missingEvents", node.missingEvents())
                .with("missingPartitions", node.missingPartitions());
    }
}
