package io.dotkv.redis.sentinel;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Who can be the master of a region, by the agreed state. All nodes of the region find the same order.
 *
 * @param members those of the region: the preferred home, then the replicas that stand in for it, and then the others
 * @param needed the members of which this node must reach half to serve commands
 */
public record MasterOrder(List<NodeId> members, List<NodeId> needed) {

    /** @param level that of the commands of the Redis port */
    public static MasterOrder of(ClusterView view, Consistency level) {
        Agreement agreed = view.agreement().orElse(null);
        OptionalInt own = agreed == null ? OptionalInt.empty() : agreed.numberOf(view.self());
        if (agreed == null || own.isEmpty()) {
            return new MasterOrder(List.of(view.self()), List.of());
        }
        Regions regions = agreed.state().regions();
        String region = regions.of(own.getAsInt());
        int[] all = agreed.state().numbers().stream().toArray();
        Set<NodeId> near = new LinkedHashSet<>(agreed.layout().named(regions.within(all, region)));
        List<NodeId> order = Stream.concat(agreed.homeOrder(region).stream(), near.stream())
                .filter(near::contains)
                .distinct()
                .toList();
        boolean needsNobody = level == Consistency.ONE || (level == Consistency.LOCAL_QUORUM && !regions.isOn());
        List<NodeId> needed =
                level.isLocalWithRegions() ? order : agreed.layout().named(all);
        return new MasterOrder(order, needsNobody ? List.of() : needed);
    }

    /** The members, beginning with the home in force. */
    public List<NodeId> from(Optional<NodeId> home) {
        return Stream.concat(home.filter(members::contains).stream(), members.stream())
                .distinct()
                .toList();
    }

    /** Whether fewer than half of the needed members respond. */
    public boolean lacksMajority(Predicate<NodeId> responds) {
        return 2 * needed.stream().filter(responds).count() < needed.size();
    }
}
