package io.dotkv.replication.coordinate;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Copies rows from a quorum to the replica that is about to run a write. It reads at {@code QUORUM}, or in the own
 * region for a local write, which returns every write that was acknowledged at this level.
 *
 * <p>A read ends at once when no quorum can be reached. For a write that needs no quorum it ends after half of the
 * write's time at the latest. For any other it waits as long as the write has, because the replicas whose answers are
 * missing would be missing for the acknowledgement too.
 *
 * <p>Answers come on any thread.
 */
final class QuorumCopy {
    private final Topology topology;
    private final RequestPorts port;
    private final Consistency readLevel;
    private final boolean needsQuorum;
    private final long deadlineNanos;

    /** For a write with this level and this deadline. */
    QuorumCopy(Consistency level, boolean isSloppy, long endNanos, Topology topology, RequestPorts port) {
        this.topology = topology;
        this.port = port;
        this.readLevel = topology.isLocal(level) ? Consistency.LOCAL_QUORUM : Consistency.QUORUM;
        this.needsQuorum = !isSloppy && topology.needsQuorum(level);
        long nowNanos = port.clock().monotonicNanos();
        this.deadlineNanos = needsQuorum ? endNanos : nowNanos + (endNanos - nowNanos) / 2;
    }

    /** Whether the write cannot be acknowledged without a quorum. */
    boolean needsQuorum() {
        return needsQuorum;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Gives nothing if no quorum has answered. */
    CompletionStage<Optional<JoinedRow>> read(Key key) {
        if (!port.admission().enter(0)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return new PendingRead(new Operation.Read(key, readLevel, deadlineNanos), DotSet.EMPTY, topology, port)
                .start(Function.identity())
                .thenApply(result -> result instanceof Result.Done<JoinedRow>(JoinedRow joined)
                        ? Optional.of(joined)
                        : Optional.empty());
    }

    /** Gives whether the replica has taken the row. */
    CompletionStage<Boolean> send(Key key, Row joined, ReplicaClient replica) {
        CompletableFuture<Boolean> isTaken = new CompletableFuture<>();
        replica.apply(
                new Requests.Apply(topology.placement(), ReadCoordination.repair(key, joined), "", deadlineNanos),
                outcome -> isTaken.complete(outcome instanceof Outcome.Done));
        return isTaken;
    }
}
