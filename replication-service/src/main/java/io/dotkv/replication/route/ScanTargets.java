package io.dotkv.replication.route;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Partitioning;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The nodes and the layout at the start of a scan.
 *
 * @param nodes all members that hold partitions, in order of preference
 * @param readers for each partition, those of them whose answers count at the level of the scan
 * @param layout which of them holds what
 */
public record ScanTargets(List<NodeId> nodes, Function<PartitionId, List<NodeId>> readers, Layout layout) {

    public Partitioning partitioning() {
        return new Partitioning(layout.partitions(), layout.rules());
    }

    /** The members whose answers count for a partition. */
    public List<NodeId> readersOf(int partition) {
        return readers.apply(new PartitionId(partition));
    }

    /**
     * Chooses nodes to ask for partitions that lack answers: for each node the partitions to ask it for. The same few
     * nodes are preferred for all partitions, so that few storages are asked.
     *
     * @param lacking by number of partition, how many more nodes are to be asked; lowered by each that is chosen
     * @param eligible by index, which nodes may be chosen
     * @param asked by index, what a node has been asked for, and is not asked for again; what is chosen is added
     */
    public List<Set<PartitionId>> share(int[] lacking, boolean[] eligible, List<Set<PartitionId>> asked) {
        List<Set<PartitionId>> shares = emptyShares();
        for (int number = 0; number < layout.partitions(); number++) {
            if (lacking[number] <= 0) {
                continue;
            }
            PartitionId partition = new PartitionId(number);
            List<NodeId> replicas = readersOf(number);
            for (int node = 0; node < nodes.size() && lacking[number] > 0; node++) {
                if (eligible[node]
                        && replicas.contains(nodes.get(node))
                        && asked.get(node).add(partition)) {
                    shares.get(node).add(partition);
                    lacking[number]--;
                }
            }
        }
        return shares;
    }

    /** For each node, no partition. */
    public List<Set<PartitionId>> emptyShares() {
        return Stream.<Set<PartitionId>>generate(LinkedHashSet::new)
                .limit(nodes.size())
                .toList();
    }
}
