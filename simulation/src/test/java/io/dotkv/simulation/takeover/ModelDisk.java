package io.dotkv.simulation.takeover;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.TermState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a storage has synced. Immutable. */
record ModelDisk(SortedMap<PartitionId, Rows> replicas, List<TermState> terms, List<CommandBatch> batches) {
    static final ModelDisk EMPTY = new ModelDisk(ImmutableSortedMap.of(), List.of(), List.of());

    /** @param clock stands for the rows too, because a write only adds its event */
    record Rows(DotSet clock, long placement, boolean votes) {}

    boolean votesIn(PartitionId partition) {
        Rows rows = replicas.get(partition);
        return rows != null && rows.votes;
    }

    /** The disk as a storage opens it that has found it to be an old copy. */
    ModelDisk withoutVotes() {
        return new ModelDisk(
                new TreeMap<>(Maps.transformValues(replicas, rows -> new Rows(rows.clock, rows.placement, false))),
                terms,
                batches);
    }
}
