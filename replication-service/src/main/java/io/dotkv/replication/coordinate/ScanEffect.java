package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.route.ScanTargets;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.ScanMode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An effect of a scan that the shell carries out. Nodes are indexes of its {@link ScanTargets}. */
sealed interface ScanEffect {
    /**
     * Ask a storage for its rows after a key, of these partitions, and report the answer under the number of the fetch.
     */
    record Fetch(int number, int node, Set<PartitionId> partitions, Bytes after, int limit, ScanMode mode)
            implements ScanEffect, RunningCoordination.Call {
        Fetch(int number, int node, Set<PartitionId> partitions, Bytes after, int limit) {
            this(number, node, partitions, after, limit, ScanMode.MERGE);
        }
    }

    /**
     * Answer.
     *
     * @param rows each with a leaf, in the order of the scan
     * @param after where the next page begins; empty after the last page
     */
    record Answer(List<KeyedRow> rows, Optional<Key> after) implements ScanEffect, RunningCoordination.Reply {}

    /** Answer that nothing was read. */
    record Fail(Failure failure) implements ScanEffect, RunningCoordination.Reply {}
}
