package io.dotkv.client.admin.cluster;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node that is no longer a member. It must not be started on its old data.
 *
 * @param node its name
 * @param number its number, which is never used again
 * @param how how it departed
 * @param partitions how many of its replicas have yet to move to other members
 */
public record DepartedNode(String node, int number, How how, int partitions) {
    /** How a node stopped being a member. */
    public enum How {
        /** On its own request. */
        LEFT_FOR_GOOD,
        /** An operator removed it. */
        REMOVED,
        /** A way that this library does not know. */
        UNKNOWN
    }

    /** Those that any of the views tells of, unless a new node has joined under their name; in order of name. */
    public static List<DepartedNode> in(Collection<ClusterInfo> views) {
        SortedMap<String, DepartedNode> departed = new TreeMap<>();
        views.forEach(view -> view.departed().forEach(gone -> departed.put(gone.node(), gone)));
        views.stream()
                .flatMap(view -> view.members().stream())
                .filter(member -> member.number().isPresent())
                .forEach(member -> departed.remove(member.node()));
        return List.copyOf(departed.values());
    }
}
