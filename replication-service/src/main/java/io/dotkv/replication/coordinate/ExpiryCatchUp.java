package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Prepares a write that a replica has refused, because it would delete a large collection that has expired there. The
 * replica may have missed a later expiry. That stands in the head and in the control row of the collection, so both
 * rows are {@linkplain QuorumCopy copied from a quorum}.
 *
 * <p>Answers come on any thread.
 */
public final class ExpiryCatchUp {
    private final QuorumCopy quorum;
    private final ReplicaClient replica;

    private ExpiryCatchUp(QuorumCopy quorum, ReplicaClient replica) {
        this.quorum = quorum;
        this.replica = replica;
    }

    /**
     * Gives whether the write may go on: the replica has each expiry that a quorum had, or the level needs no quorum.
     */
    public static CompletionStage<Boolean> of(
            Key key,
            Consistency level,
            boolean isSloppy,
            long endNanos,
            ReplicaClient replica,
            Topology topology,
            RequestPorts port) {
        return new ExpiryCatchUp(new QuorumCopy(level, isSloppy, endNanos, topology, port), replica).start(key);
    }

    private CompletionStage<Boolean> start(Key key) {
        return copy(key).thenCompose(owner -> {
            CompletionStage<Boolean> hasAll = CompletableFuture.completedFuture(owner.isPresent());
            for (Kind kind : ElementRows.kinds()) {
                if (!LargeCollections.heads(owner.orElse(Row.EMPTY), kind).isEmpty()) {
                    hasAll = hasAll.thenCombine(
                            copy(new ElementRows(key, kind).control()),
                            (others, control) -> others && control.isPresent());
                }
            }
            return hasAll.thenApply(isDone -> isDone || !quorum.needsQuorum());
        });
    }

    /** Gives the row of the quorum if the replica has taken it. */
    private CompletionStage<Optional<Row>> copy(Key key) {
        return quorum.read(key)
                .thenCompose(joined -> joined.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : quorum.send(key, joined.get().row(), replica)
                                .thenApply(isTaken -> joined.map(JoinedRow::row).filter(_ -> isTaken)));
    }
}
