package io.dotkv.replication.coordinate;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.coordinate.EarlierAttempt.NotFound;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Prepares a write that is a retry, or whose replica may lag. It reads the key at {@code QUORUM}, or in the own region
 * for a local write, which returns every write that was acknowledged at this level, and sends the result to the
 * replica. The write then replaces what the client has written before, though the replica was away. It also asks the
 * replicas that have answered for an {@link EarlierAttempt} of the write.
 *
 * <p>It ends at once when no quorum can be reached. For a write that needs no quorum it ends after half of the write's
 * time at the latest. For any other it waits as long as the write has, because the replicas whose answers are missing
 * would be missing for the acknowledgement too.
 *
 * <p>Answers come on any thread.
 */
public final class KeyCatchUp {
    private final Key key;
    private final String requestId;
    private final Topology topology;
    private final RequestPorts port;

    /** @param requestId empty if no earlier attempt is looked for */
    private KeyCatchUp(Key key, String requestId, Topology topology, RequestPorts port) {
        this.key = key;
        this.requestId = topology.supports(Feature.RANKED_ATTEMPTS) ? requestId : "";
        this.topology = topology;
        this.port = port;
    }

    /** Begins one for a write that the replica is to coordinate. */
    public static CompletionStage<EarlierAttempt> of(
            Operation.Write write, ReplicaClient replica, Topology topology, RequestPorts port) {
        return new KeyCatchUp(write.key(), write.requestId(), topology, port)
                .start(replica, write.level(), write.isSloppy(), write.deadlineNanos());
    }

    /**
     * Begins one for a command that the replica is to run.
     *
     * @param requestId that of the command; empty if it can have no earlier attempt
     */
    public static CompletionStage<EarlierAttempt> of(
            Key key,
            String requestId,
            RunCommands commands,
            ReplicaClient replica,
            Topology topology,
            RequestPorts port) {
        return new KeyCatchUp(key, requestId, topology, port)
                .start(replica, commands.level(), false, commands.deadlineNanos());
    }

    /**
     * Begins one for a write that the replica has refused, because it would delete a large collection that has expired
     * there. The expiry stands in the head and in the control row of the collection, so both rows are read.
     *
     * @return whether the write may go on: the replica has each expiry that a quorum had, or the level needs no quorum
     */
    public static CompletionStage<Boolean> ofExpiry(
            Key key,
            Consistency level,
            boolean isSloppy,
            long endNanos,
            ReplicaClient replica,
            Topology topology,
            RequestPorts port) {
        KeyCatchUp catchUp = new KeyCatchUp(key, "", topology, port);
        boolean needsQuorum = !isSloppy && topology.needsQuorum(level);
        long deadlineNanos = catchUp.deadlineNanos(needsQuorum, endNanos);
        Function<Key, CompletionStage<Optional<Row>>> copy = row -> catchUp.read(row, level, deadlineNanos)
                .thenCompose(joined -> joined.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : catchUp.send(row, joined.get().row(), replica, deadlineNanos)
                                .thenApply(isTaken -> joined.map(JoinedRow::row).filter(_ -> isTaken)));
        return copy.apply(key).thenCompose(owner -> {
            CompletionStage<Boolean> hasAll = CompletableFuture.completedFuture(owner.isPresent());
            for (Kind kind : ElementRows.kinds()) {
                if (!LargeCollections.heads(owner.orElse(Row.EMPTY), kind).isEmpty()) {
                    hasAll = hasAll.thenCombine(
                            copy.apply(new ElementRows(key, kind).control()),
                            (others, control) -> others && control.isPresent());
                }
            }
            return hasAll.thenApply(isDone -> isDone || !needsQuorum);
        });
    }

    private CompletionStage<EarlierAttempt> start(
            ReplicaClient replica, Consistency level, boolean isSloppy, long endNanos) {
        boolean needsQuorum = !isSloppy && topology.needsQuorum(level);
        long deadlineNanos = deadlineNanos(needsQuorum, endNanos);
        EarlierAttempt unanswered = needsQuorum && !requestId.isEmpty() ? NotFound.UNANSWERED : NotFound.UNCHECKED;
        return read(key, level, deadlineNanos).thenCompose(joined -> {
            if (joined.isEmpty()) {
                return CompletableFuture.completedFuture(unanswered);
            }
            CompletionStage<EarlierAttempt> found = ask(joined.get().answeredBy(), replica.node(), deadlineNanos)
                    .thenApply(earlier -> earlier == NotFound.UNANSWERED ? unanswered : earlier);
            return send(key, joined.get().row(), replica, deadlineNanos).thenCompose(_ -> found);
        });
    }

    private long deadlineNanos(boolean needsQuorum, long endNanos) {
        long nowNanos = port.clock().monotonicNanos();
        return needsQuorum ? endNanos : nowNanos + (endNanos - nowNanos) / 2;
    }

    /** Gives nothing if no quorum has answered. */
    private CompletionStage<Optional<JoinedRow>> read(Key row, Consistency level, long deadlineNanos) {
        if (!port.admission().enter(0)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Operation.Read read = new Operation.Read(
                row, topology.isLocal(level) ? Consistency.LOCAL_QUORUM : Consistency.QUORUM, deadlineNanos);
        return new PendingRead(read, DotSet.EMPTY, topology, port)
                .start(Function.identity())
                .thenApply(result -> result instanceof Result.Done<JoinedRow>(JoinedRow joined)
                        ? Optional.of(joined)
                        : Optional.empty());
    }

    /** Gives whether the replica has taken the row. */
    private CompletionStage<Boolean> send(Key row, Row joined, ReplicaClient replica, long deadlineNanos) {
        CompletableFuture<Boolean> isTaken = new CompletableFuture<>();
        replica.apply(
                new Requests.Apply(topology.placement(), ReadCoordination.repair(row, joined), "", deadlineNanos),
                outcome -> isTaken.complete(outcome instanceof Outcome.Done));
        return isTaken;
    }

    /**
     * @param preferred the node that is named if several have an attempt. It is asked also if it is not in the quorum,
     *     because only the replica that has run a command has its reply
     */
    private CompletionStage<EarlierAttempt> ask(List<NodeId> quorum, NodeId preferred, long deadlineNanos) {
        if (requestId.isEmpty()) {
            return CompletableFuture.completedFuture(NotFound.UNCHECKED);
        }
        CompletionStage<EarlierAttempt> all = quorum.contains(preferred)
                ? CompletableFuture.completedFuture(NotFound.BY_QUORUM)
                : ask(preferred, deadlineNanos).thenApply(one -> one == NotFound.UNANSWERED ? NotFound.BY_QUORUM : one);
        for (NodeId node : quorum) {
            all = all.thenCombine(ask(node, deadlineNanos), (others, one) -> switch (one) {
                case EarlierAttempt.At _ ->
                    others instanceof EarlierAttempt.At && !node.equals(preferred) ? others : one;
                case NotFound _ -> others == NotFound.BY_QUORUM ? one : others;
            });
        }
        return all;
    }

    /** The read may have begun again under a newer layout, with nodes that this one lacks. */
    private CompletionStage<EarlierAttempt> ask(NodeId node, long deadlineNanos) {
        CompletableFuture<EarlierAttempt> answer = new CompletableFuture<>();
        Topology newest = Objects.requireNonNullElse(port.topology().get(), topology);
        newest.find(node)
                .ifPresentOrElse(
                        replica -> replica.findWrite(
                                new Requests.FindWrite(newest.placement(), key, requestId, deadlineNanos),
                                outcome -> answer.complete(
                                        outcome instanceof Outcome.Done<Boolean>(Boolean isKnown)
                                                ? isKnown ? new EarlierAttempt.At(node) : NotFound.BY_QUORUM
                                                : NotFound.UNANSWERED)),
                        () -> answer.complete(NotFound.UNANSWERED));
        return answer;
    }
}
