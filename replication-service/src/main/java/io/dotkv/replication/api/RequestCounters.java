package io.dotkv.replication.api;

import io.dotkv.replication.api.ReplicationStatus.PeerStatus;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that this node has coordinated since it started. Any thread. */
public final class RequestCounters {
    public final LongAdder writesApplied = new LongAdder();
    public final LongAdder writesNotApplied = new LongAdder();
    public final LongAdder writesUnknown = new LongAdder();
    public final LongAdder writesUnconfirmed = new LongAdder();
    public final LongAdder reads = new LongAdder();
    public final LongAdder readsFailed = new LongAdder();
    public final LongAdder repairs = new LongAdder();
    public final LongAdder repairsDropped = new LongAdder();
    public final LongAdder shed = new LongAdder();
    public final LongAdder rowsMended = new LongAdder();
    public final LongAdder partitionsScrubbed = new LongAdder();
    public final LongAdder scrubDamagedRows = new LongAdder();
    public final LongAdder scrubDifferences = new LongAdder();
    public final LongAdder scrubUndecided = new LongAdder();
    public final AtomicInteger repairing = new AtomicInteger();

    public void count(Result<AppliedWrite> result) {
        switch (result) {
            case Result.Done<AppliedWrite>(AppliedWrite applied) -> writesApplied.increment();
            case Result.NotApplied<AppliedWrite> notApplied -> writesNotApplied.increment();
            case Result.Unknown<AppliedWrite> unknown -> writesUnknown.increment();
        }
    }

    /** What the layer does and has done. */
    public ReplicationStatus status(boolean ready, boolean assigned, int inFlight, List<PeerStatus> peers) {
        return new ReplicationStatus(
                ready,
                assigned,
                inFlight,
                writesApplied.sum(),
                writesNotApplied.sum(),
                writesUnknown.sum(),
                writesUnconfirmed.sum(),
                reads.sum(),
                readsFailed.sum(),
                repairs.sum(),
                repairsDropped.sum(),
                shed.sum(),
                new ReplicationStatus.Care(
                        rowsMended.sum(),
                        partitionsScrubbed.sum(),
                        scrubDamagedRows.sum(),
                        scrubDifferences.sum(),
                        scrubUndecided.sum()),
                peers);
    }
}
