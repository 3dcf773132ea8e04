package io.dotkv.replication;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The first layout of a cluster whose members have the numbers from 1. */
public final class FirstLayout {
    private FirstLayout() {}

    public static Layout of(List<NodeId> members, int partitions, int replicas) {
        Map<Integer, NodeId> names = new TreeMap<>();
        members.forEach(node -> names.put(names.size() + 1, node));
        return new Layout(NumberedLayout.first(members.size(), partitions, replicas), names);
    }
}
