package io.dotkv.replication.api;

import io.dotkv.replication.api.ReplicationStatus.PeerStatus;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts the repairs and scrubs of this node, and the writes that need one, since it started. Any thread. */
public final class RequestCounters {
    public final LongAdder writesUnconfirmed = new LongAdder();
    public final LongAdder repairs = new LongAdder();
    public final LongAdder repairsDropped = new LongAdder();
    public final LongAdder rowsMended = new LongAdder();
    public final LongAdder partitionsScrubbed = new LongAdder();
    public final LongAdder scrubDamagedRows = new LongAdder();
    public final LongAdder scrubDifferences = new LongAdder();
    public final LongAdder scrubUndecided = new LongAdder();
    public final AtomicInteger repairing = new AtomicInteger();

    /** What the layer does and has done. */
    public ReplicationStatus status(boolean ready, boolean assigned, int inFlight, List<PeerStatus> peers) {
        return new ReplicationStatus(
                ready,
                assigned,
                inFlight,
                writesUnconfirmed.sum(),
                repairs.sum(),
                repairsDropped.sum(),
                new ReplicationStatus.Care(
                        rowsMended.sum(),
                        partitionsScrubbed.sum(),
                        scrubDamagedRows.sum(),
                        scrubDifferences.sum(),
                        scrubUndecided.sum()),
                peers);
    }
}
