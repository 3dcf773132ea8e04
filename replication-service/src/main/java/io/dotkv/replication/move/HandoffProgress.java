package io.dotkv.replication.move;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.storage.api.ReleasedPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/**
 * Determines which released partitions are handed over: a majority of the members that hold the partition now has
 * pulled what it missed. Those can be others than the ones that held it when it was released.
 *
 * <p>A full answer has the write ids after its rows. If it breaks off between them, the member has events whose ids
 * only the released replica may know, and a retry of these writes would count twice once that replica is deleted. So
 * the pulls that follow ask for all write ids.
 *
 * <p>One thread.
 */
final class HandoffProgress {
    private final LinkedHashMap<ReleasedPartition, Set<NodeId>> pulledBy = new LinkedHashMap<>();
    private final Set<ReleasedPartition> done = new HashSet<>();
    private final Set<ReleasedPartition> interrupted = new HashSet<>();
    private boolean hasReport;

    /** The own storage has the data of these partitions. */
    void released(List<ReleasedPartition> partitions) {
        Set<ReleasedPartition> present = new HashSet<>(partitions);
        pulledBy.keySet().retainAll(present);
        done.retainAll(present);
        interrupted.retainAll(present);
        if (!hasReport) {
            // An earlier process may have begun to hand these over.
            interrupted.addAll(present);
            hasReport = true;
        }
        partitions.stream()
                .filter(partition -> !done.contains(partition))
                .forEach(partition -> pulledBy.computeIfAbsent(partition, first -> new HashSet<>()));
    }

    /** Whether there is nothing to hand over. */
    boolean isAll() {
        return pulledBy.isEmpty();
    }

    /** What a member still has to pull. */
    List<ReleasedPartition> missingAt(NodeId node, Layout layout) {
        List<ReleasedPartition> missing = new ArrayList<>();
        pulledBy.forEach((released, nodes) -> {
            if (!nodes.contains(node) && layout.readersOf(released.partition()).contains(node)) {
                missing.add(released);
            }
        });
        return missing;
    }

    /** A full answer for this partition has broken off. */
    void interrupted(ReleasedPartition partition) {
        interrupted.add(partition);
    }

    /** Whether a member may have events of the partition without their write ids. */
    boolean isInterrupted(ReleasedPartition partition) {
        return interrupted.contains(partition);
    }

    /** A member has pulled what it missed of these. */
    void pulled(NodeId node, List<ReleasedPartition> partitions) {
        for (ReleasedPartition partition : partitions) {
            Set<NodeId> nodes = pulledBy.get(partition);
            if (nodes != null) {
                nodes.add(node);
            }
        }
    }

    /** The partitions that are handed over since this was last asked. */
    List<ReleasedPartition> take(Layout layout) {
        List<ReleasedPartition> taken = new ArrayList<>();
        pulledBy.forEach((released, nodes) -> {
            List<NodeId> readers = layout.readersOf(released.partition());
            long have = readers.stream().filter(nodes::contains).count();
            if (have >= Consistency.QUORUM.required(readers.size())) {
                taken.add(released);
            }
        });
        taken.forEach(pulledBy::remove);
        done.addAll(taken);
        return taken;
    }
}
