package io.dotkv.replication.command;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.StorageClocks;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.PartitionClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tells whether the replica that is to run a command may lack acknowledged writes. The key is then read at a quorum
 * first.
 *
 * <p>A node knows that of its own replica. Another one is doubted for half a minute after a replica of the partition
 * was lost or has returned. A check ends that earlier: it fetches the clocks of the others, and waits until the doubted
 * storage has all their events.
 *
 * <p>Any thread.
 */
public final class LagCheck {

    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** After so long all coordinators send their writes to a replica that has returned. */
    private static final long NOTICED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int LOOKS = 8;
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Tells whether the own replica of a partition may lack acknowledged writes. */
    public interface OwnLag {
        boolean mayLag(Topology topology, PartitionId partition, ReplicaClient own, Consistency level);
    }

    private final RequestPorts port;
    private final OwnLag own;

    /** When the last check began that was passed. */
    private final Map<Check, Long> passedNanos = new ConcurrentHashMap<>();

    private final Set<Check> running = ConcurrentHashMap.newKeySet();

    /** When a program was last given up at a replica. */
    private final Map<NodeId, Long> givenUpNanos = new ConcurrentHashMap<>();

    /** @param isLocal whether the node is compared with the others of its region only */
    private record Check(NodeId node, boolean isLocal) {}

    public LagCheck(RequestPorts port, OwnLag own) {
        this.port = port;
        this.own = own;
    }

    /** A replica could not run a program to its end, as when it lacks elements. The next programs begin at others. */
    void avoid(NodeId node) {
        givenUpNanos.put(node, port.clock().monotonicNanos());
    }

    boolean avoids(NodeId node) {
        Long givenUp = givenUpNanos.get(node);
        return givenUp != null && port.clock().monotonicNanos() - givenUp < AVOIDED_NANOS;
    }

    boolean mayLag(Topology topology, PartitionId partition, ReplicaClient replica, Consistency level) {
        if (replica.isOwn()) {
            return own.mayLag(topology, partition, replica, level);
        } else if (!topology.all().getFirst().isOwn()) {
            // Only a node with a storage follows who is lost and returns.
            return false;
        }
        long nowNanos = port.clock().monotonicNanos();
        long quietNanos = DOUBT_NANOS;
        for (ReplicaClient each : topology.ranked(partition, level)) {
            quietNanos = Math.min(quietNanos, each.isAsNoted() ? each.unchangedForNanos(nowNanos) : 0);
        }
        if (quietNanos >= DOUBT_NANOS) {
            return false;
        }
        Check check = new Check(replica.node(), topology.isLocal(level));
        Long passed = passedNanos.get(check);
        if (passed != null && quietNanos - (nowNanos - passed) >= NOTICED_NANOS) {
            return false;
        }
        if (quietNanos >= NOTICED_NANOS && running.add(check)) {
            run(check, topology, nowNanos);
        }
        return true;
    }

    private void run(Check check, Topology topology, long beganNanos) {
        ReplicaClient doubted = topology.replica(check.node);
        CompletionStage<Optional<List<PartitionClock>>> all = CompletableFuture.completedFuture(Optional.of(List.of()));
        for (ReplicaClient other : topology.all()) {
            if (!other.equals(doubted)
                    && other.responds()
                    && (!check.isLocal || other.region().equals(doubted.region()))) {
                all = all.thenCombine(
                        StorageClocks.of(other),
                        (some, more) -> some.flatMap(first -> more.map(second ->
                                Stream.concat(first.stream(), second.stream()).toList())));
            }
        }
        var _ = all.thenAccept(wanted ->
                wanted.ifPresentOrElse(clocks -> compare(check, doubted, clocks, beganNanos, LOOKS), () -> end(check)));
    }

    private void compare(Check check, ReplicaClient doubted, List<PartitionClock> wanted, long beganNanos, int looks) {
        var _ = StorageClocks.hasAll(doubted, wanted).thenAccept(hasAll -> {
            if (hasAll) {
                passedNanos.put(check, beganNanos);
                end(check);
            } else if (looks > 1 && !port.admission().isClosed()) {
                port.timers().run(() -> compare(check, doubted, wanted, beganNanos, looks - 1), AGAIN_NANOS);
            } else {
                end(check);
            }
        });
    }

    private void end(Check check) {
        port.timers().run(() -> running.remove(check), AGAIN_NANOS);
    }
}
