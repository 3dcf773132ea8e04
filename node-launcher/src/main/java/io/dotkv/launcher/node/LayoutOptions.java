package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DurationConverter;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.layout.RuleChoice;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.replication.api.ReplicationSettings;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the node's part of the data, and for the moves of partitions between nodes. */
final class LayoutOptions {
    @Option(
            names = "--replicas",
            paramLabel = "COUNT",
            description = "Number of replicas of each partition in a new cluster, 1 to 9; the same on every "
                    + "node. With regions it is the number in each, or a list such as eu=3,us=3. There are fewer "
                    + "while there are fewer nodes. Change it later with \"dotkv cluster replicas\". Default: 3.")
    private @Nullable String replicas;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            description = "Site of the node. Each region has replicas of its own, and serves reads and writes "
                    + "without waiting for the others. Default: none.")
    private String region = "";

    @Option(
            names = "--partitions",
            paramLabel = "COUNT",
            description = "Number of partitions of a new cluster, a power of two up to 65536; the same on every node. "
                    + "It can never be changed: choose at least 10 for each node that the cluster may ever have. "
                    + "Default: 256.")
    private @Nullable Integer partitions;

    @Option(
            names = "--partition-by",
            paramLabel = "RULES",
            description = "How the databases of a new cluster are partitioned: by key, slot or database. One rule for "
                    + "all, or a list such as 0=slot,2=database. Change an empty database later with \"dotkv cluster "
                    + "partition-by\". Default: slot; but key in database 0 without --redis, and in all with --region.")
    private String partitionBy = "";

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description = "Rack or data centre of the node. The replicas of a partition are in as many zones as "
                    + "possible. Default: one zone for all nodes without this option.")
    private @Nullable String zone;

    @Option(
            names = "--capacity",
            paramLabel = "COUNT",
            description = "The node's share of the data relative to other nodes, up to 1000000; 0 for a node that "
                    + "holds no data. Default: 1.")
    private @Nullable Integer capacity;

    @Option(
            names = "--layout",
            paramLabel = "MODE",
            description = "When partitions move to other nodes: auto, after nodes have joined, left or changed; "
                    + "manual, only away from nodes that leave or were removed, and at \"dotkv cluster rebalance\". "
                    + "The same on every node. Default: auto.")
    private @Nullable Mode mode;

    @Option(
            names = "--rebalance-after",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long after the last change of the nodes partitions begin to move: 500ms, 10s, 5m. "
                    + "The same on every node. Default: 10s.")
    private @Nullable Duration rebalanceAfter;

    @Option(
            names = "--replace-after",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "How long a node can be dead before it is removed permanently and other nodes get replicas of "
                            + "its partitions: 30m, 12h. The same on every node. Default: never.")
    private @Nullable Duration replaceAfter;

    /** When partitions move. */
    enum Mode {
        AUTO,
        MANUAL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** For a zone that is known only at the start. */
    void setZone(String name) {
        zone = name;
    }

    /** The choice that the options make for a process with these layers, or a usage error. */
    NodeSettings.LayoutChoice choice(Set<Service> running, boolean hasRedis) {
        refuseWithout(running, Service.CLUSTER, "--partition-by", partitionBy.isEmpty() ? null : partitionBy);
        refuseWithout(running, Service.CLUSTER, "--replicas", replicas);
        refuseWithout(running, Service.CLUSTER, "--partitions", partitions);
        refuseWithout(running, Service.CLUSTER, "--zone", zone);
        refuseWithout(running, Service.CLUSTER, "--region", region.isEmpty() ? null : region);
        refuseWithout(running, Service.CLUSTER, "--capacity", capacity);
        refuseWithout(running, Service.REPLICATION, "--layout", mode);
        refuseWithout(running, Service.REPLICATION, "--rebalance-after", rebalanceAfter);
        refuseWithout(running, Service.REPLICATION, "--replace-after", replaceAfter);
        RegionReplicas regions = regions();
        int wanted = replicas == null || !regions.isEmpty() ? Layout.DEFAULT_REPLICAS : plainCount(replicas);
        refuse(
                wanted < 1 || wanted > RegionReplicas.MOST_IN_ONE,
                "--replicas takes 1 to " + RegionReplicas.MOST_IN_ONE + ", not " + wanted);
        int count = partitions == null ? Layout.DEFAULT_PARTITIONS : partitions;
        refuse(
                count < 1 || Integer.bitCount(count) != 1 || count > PartitionId.MAX_PARTITIONS,
                "--partitions takes a power of two up to " + PartitionId.MAX_PARTITIONS + ", not " + count);
        ReplicationSettings.Moves usual = ReplicationSettings.DEFAULTS.moves();
        return new NodeSettings.LayoutChoice(
                count,
                wanted,
                role(),
                region,
                regions,
                rules(hasRedis),
                new ReplicationSettings.Moves(
                        rebalanceAfter == null ? usual.afterNanos() : rebalanceAfter.toNanos(),
                        mode != Mode.MANUAL,
                        replaceAfter == null ? 0 : replaceAfter.toNanos()));
    }

    private RuleChoice rules(boolean hasRedis) {
        // The tools of 1.2.0 assume the rule by key when they look for the writes of a lost region.
        PartitionRules usual = PartitionRules.all(region.isEmpty() ? PartitionRule.SLOT : PartitionRule.KEY);
        try {
            return RuleChoice.parse(partitionBy, hasRedis ? usual : usual.with(0, PartitionRule.KEY));
        } catch (IllegalArgumentException e) {
            throw new UsageException("--partition-by: " + e.getMessage());
        }
    }

    private static int plainCount(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new UsageException(
                    "--replicas takes a number such as 3, or a list such as eu=3,us=3, not \"" + text + "\"");
        }
    }

    private RegionReplicas regions() {
        try {
            if (!region.isEmpty()) {
                Regions.checkName(region);
            }
            if (replicas == null || !replicas.contains("=")) {
                return RegionReplicas.NONE;
            }
            RegionReplicas counts = RegionReplicas.parse(replicas);
            refuse(region.isEmpty(), "--replicas " + counts + " names regions, so the node needs --region");
            refuse(counts.total() == 0, "--replicas " + counts + " leaves no region with a replica");
            return counts;
        } catch (IllegalArgumentException e) {
            throw new UsageException("--region, --replicas: " + e.getMessage());
        }
    }

    private MemberRole role() {
        try {
            return new MemberRole(zone == null ? "" : zone, capacity == null ? 1 : capacity, false);
        } catch (IllegalArgumentException e) {
            throw new UsageException("--zone, --capacity: " + e.getMessage());
        }
    }

    private static void refuseWithout(Set<Service> running, Service layer, String option, @Nullable Object value) {
        refuse(
                value != null && !running.contains(layer),
                option + " is for the process that runs the " + layer + " layer");
    }
}
