package io.dotkv.client.admin.cluster;

import io.dotkv.client.call.DotKvException;

/** Hears of the changes of a cluster, see {@link ClusterAdmin#watch}. Its calls do not overlap. */
@FunctionalInterface
public interface ClusterListener {
    /**
     * Takes the cluster at the start and after each change. A slow listener gets only the newest state.
     *
     * @return whether to go on watching
     */
    boolean changed(ClusterInfo cluster);

    /** The same with the regions of the members. The watch calls this method, which by default calls the other. */
    default boolean changed(ClusterInfo cluster, RegionInfo regions) {
        return changed(cluster);
    }

    /** The node that was watched has failed. The watch goes on with the first node that answers. */
    default void interrupted(DotKvException why) {}
}
