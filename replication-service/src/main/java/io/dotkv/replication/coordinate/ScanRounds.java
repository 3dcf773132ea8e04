package io.dotkv.replication.coordinate;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.RowPage;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the rounds of a {@link ScanCoordination} read, and how their answers become a page. One thread at a time. */
interface ScanRounds {
    /** Begins a round, and returns its partitions. */
    List<PartitionId> begin();

    /** What a node is asked for its share of them. */
    ScanEffect.Fetch fetch(int number, int node, Set<PartitionId> share);

    void add(ScanEffect.Fetch fetch, RowPage page);

    /** Each partition has enough answers. Returns the page, or nothing if another round is needed. */
    Optional<ScanEffect.Answer> end();
}
