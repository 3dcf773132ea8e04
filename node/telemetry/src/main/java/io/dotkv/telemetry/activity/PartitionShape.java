package io.dotkv.telemetry.activity;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.storage.api.Partitioning;
import java.util.stream.IntStream;

/**
 * How a cluster divides its keys.
 *
 * @param isSpread whether more nodes hold partitions than a partition is to have replicas
 */
record PartitionShape(Partitioning partitioning, boolean isSpread) {
    static PartitionShape of(Agreement agreed) {
        Layout layout = agreed.layout();
        return new PartitionShape(
                new Partitioning(layout.partitions(), layout.rules()),
                readers(layout).elementSet().size() > agreed.state().layout().replicas());
    }

    /** Each node, as often as it has complete replicas. */
    static Multiset<NodeId> readers(Layout layout) {
        Multiset<NodeId> readers = TreeMultiset.create();
        IntStream.range(0, layout.partitions())
                .forEach(number -> readers.addAll(layout.readersOf(new PartitionId(number))));
        return readers;
    }

    PartitionRules rules() {
        return partitioning.rules();
    }

    /** Whether the keys of a database can be in different partitions. */
    boolean divides(int database) {
        return partitioning.partitions() > 1 && rules().of(database) != PartitionRule.DATABASE;
    }

    /** The databases whose rule puts all their keys into this partition. */
    IntStream databasesIn(int partition) {
        return IntStream.range(0, DatabaseKeys.COUNT)
                .filter(database -> !divides(database)
                        && partitioning.partitionOfDatabase(database).number() == partition);
    }
}
