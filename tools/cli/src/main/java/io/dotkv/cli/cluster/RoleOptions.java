package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.admin.cluster.MemberOptions;
import io.dotkv.kernel.NodeId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the zone and capacity of a node. */
final class RoleOptions {

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description =
                    "The rack or data centre of the node. Nodes without a zone count as one zone. Spreading replicas over zones has priority over capacities.")
    private @Nullable String zone;

    @Option(
            names = "--capacity",
            paramLabel = "COUNT",
            description = "The node's share of the data relative to other nodes, 0 to 1000000.")
    private @Nullable Integer capacity;

    boolean isGiven() {
        return zone != null || capacity != null;
    }

    /** What they say, or a usage error. */
    MemberOptions get() {
        refuse(
                capacity != null && (capacity < 0 || capacity > NodeId.MAX_CAPACITY),
                "--capacity takes 0 to " + NodeId.MAX_CAPACITY + ", not " + capacity);
        MemberOptions options = zone == null ? MemberOptions.DEFAULT : MemberOptions.DEFAULT.withZone(zone);
        return capacity == null ? options : options.withCapacity(capacity);
    }
}
