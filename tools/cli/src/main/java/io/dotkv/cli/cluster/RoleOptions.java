package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.kernel.NodeId;
import io.dotkv.proto.cluster.v1.MemberSettings;
import java.util.Optional;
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

    /** What they say of a node, or a usage error. */
    MemberSettings of(String node) {
        MemberSettings.Builder settings = MemberSettings.newBuilder().setNode(node);
        Optional.ofNullable(zone).ifPresent(settings::setZone);
        Optional.ofNullable(capacity).ifPresent(settings::setCapacity);
        refuse(
                settings.getCapacity() < 0 || settings.getCapacity() > NodeId.MAX_CAPACITY,
                "--capacity takes 0 to " + NodeId.MAX_CAPACITY + ", not " + capacity);
        return settings.build();
    }
}
