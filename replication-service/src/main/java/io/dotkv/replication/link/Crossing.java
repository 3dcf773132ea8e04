package io.dotkv.replication.link;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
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

    /** While the partition moves, its other set of replicas in the region, which may answer reads next. */
    private final long others;

    private long unanswered;
    private long confirmed;
    private long direct;

    /**
     * @param replicas all of the region
     * @param targets those that are to get the delta. The others have it
     */
    Crossing(FarWrite write, long replicas, long targets, long nowNanos) {
        Layout layout = write.topology().layout();
        Placement placement = layout.placementOf(write.partition());
        this.write = write;
        this.beganNanos = nowNanos;
        this.sizeBytes = OVERHEAD_BYTES + write.apply().delta().weightBytes();
        this.readers = among(replicas, layout.readersOf(write.partition()));
        this.others = placement.isMoving()
                ? among(replicas, layout.named(placement.isReadAtNext() ? placement.current() : placement.next()))
                : 0;
        this.unanswered = targets;
        this.confirmed = replicas & ~targets;
    }

    private long among(long replicas, List<NodeId> nodes) {
        long found = 0;
        for (long left = replicas; left != 0; left &= left - 1) {
            int replica = Long.numberOfTrailingZeros(left);
            found |= nodes.contains(write.replicas().get(replica).node()) ? 1L << replica : 0;
        }
        return found;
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
        return isConfirmedIn(readers) && (others == 0 || isConfirmedIn(others));
    }

    private boolean isConfirmedIn(long set) {
        return 2 * Long.bitCount(confirmed & set) > Long.bitCount(set);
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
