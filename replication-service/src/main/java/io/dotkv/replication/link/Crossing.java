package io.dotkv.replication.link;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.storage.api.Requests;
import java.util.ArrayList;
import java.util.List;

/**
 * One delta on its way to the replicas of one other region. In its sets, bit i stands for replica i of the write. The
 * lock of its {@link Outbox} guards it.
 */
final class Crossing {

    /** About what the coordination of a write takes, which stays in memory as long as its crossing. */
    private static final long OVERHEAD_BYTES = 1024;

    final FarWrite write;
    final long beganNanos;
    final long sizeBytes;

    /** The replicas of the region that answer reads. A majority of them confirms the write. */
    private final long readers;

    private long unanswered;
    private long confirmed;
    private long direct;

    /**
     * @param replicas all of the region
     * @param targets those that are to get the delta. The others have it
     */
    Crossing(FarWrite write, long replicas, long targets, long nowNanos) {
        List<NodeId> reading = write.topology().layout().readersOf(write.partition());
        long found = 0;
        for (long left = replicas; left != 0; left &= left - 1) {
            int replica = Long.numberOfTrailingZeros(left);
            found |= reading.contains(write.replicas().get(replica).node()) ? 1L << replica : 0;
        }
        this.write = write;
        this.beganNanos = nowNanos;
        this.sizeBytes = OVERHEAD_BYTES + write.apply().delta().weightBytes();
        this.readers = found;
        this.unanswered = targets;
        this.confirmed = replicas & ~targets;
    }

    long unanswered() {
        return unanswered;
    }

    /** The replicas whose answers are to come through the relay. */
    long relayed() {
        return unanswered & ~direct;
    }

    /** These replicas are called without the relay from now on. */
    void goDirect(long replicas) {
        direct |= replicas;
    }

    void answered(int replica, boolean isConfirmed) {
        unanswered &= ~(1L << replica);
        confirmed |= isConfirmed ? 1L << replica : 0;
    }

    /** Whether a majority of the region has the write. */
    boolean isConfirmed() {
        return 2 * Long.bitCount(confirmed & readers) > Long.bitCount(readers);
    }

    /** The index of a node among the replicas that have not answered; -1 if it is none of them. */
    int indexOf(NodeId node) {
        for (long left = unanswered; left != 0; left &= left - 1) {
            int replica = Long.numberOfTrailingZeros(left);
            if (write.replicas().get(replica).node().equals(node)) {
                return replica;
            }
        }
        return -1;
    }

    LinkMessage.Relayed message(long id, boolean isAwaited) {
        List<NodeId> nodes = new ArrayList<>(Long.bitCount(unanswered));
        for (long left = unanswered; left != 0; left &= left - 1) {
            nodes.add(write.replicas().get(Long.numberOfTrailingZeros(left)).node());
        }
        Requests.Apply apply = write.apply();
        return new LinkMessage.Relayed(id, apply.placement(), apply.delta(), apply.requestId(), nodes, isAwaited);
    }
}
