package io.dotkv.bus;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The members in other regions. The bus exchanges messages with them, but lets no subscriber or publisher wait for
 * them.
 *
 * @param names of these members
 * @param invalidate whether clients here may read from their replicas, and so need their invalidations
 */
public record FarMembers(Set<String> names, boolean invalidate) {

    /** Those of a cluster without regions. */
    public static final FarMembers NONE = new FarMembers(Set.of(), true);

    /**
     * A node that has not joined yet counts as far, since its region is not known.
     *
     * @param readsLocally whether the level of the Redis port asks only the own region, where that has replicas
     */
    public static FarMembers of(ClusterView view, boolean readsLocally) {
        Agreement agreed = view.agreement().orElse(null);
        if (agreed == null
                || !agreed.state().regions().isOn()
                || agreed.numberOf(view.self()).isEmpty()) {
            return NONE;
        }
        String own = agreed.regionOf(view.self());
        Set<String> names = view.members().stream()
                .map(Member::node)
                .filter(node -> agreed.numberOf(node).isEmpty()
                        || !agreed.regionOf(node).equals(own))
                .map(NodeId::name)
                .collect(Collectors.toUnmodifiableSet());
        return new FarMembers(names, !readsLocally || !hasAllPartitions(agreed, own));
    }

    private static boolean hasAllPartitions(Agreement agreed, String region) {
        return IntStream.range(0, agreed.layout().partitions())
                .mapToObj(number ->
                        agreed.layout().placementOf(new PartitionId(number)).readers())
                .allMatch(readers -> agreed.state().regions().within(readers, region).length > 0);
    }

    Reach reachOf(String member) {
        return !names.contains(member) ? Reach.NEAR : invalidate ? Reach.FAR_INVALIDATING : Reach.FAR;
    }

    /** What this node expects of another member. */
    enum Reach {
        /** It is in the own region, or there are no regions. */
        NEAR,
        /** Only tracking clients depend on it. */
        FAR_INVALIDATING,
        /** No client depends on it. */
        FAR;

        boolean isFar() {
            return this != NEAR;
        }

        boolean invalidates() {
            return this != FAR;
        }
    }
}
