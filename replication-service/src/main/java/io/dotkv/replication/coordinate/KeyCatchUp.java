package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.coordinate.EarlierAttempt.NotFound;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Prepares a write that is a retry, or whose replica may lag. The catch-up
 * {@linkplain QuorumCopy copies the key from a quorum} to the replica. The write then replaces what the client has
 * written before, even if the replica was away at that time. The catch-up also asks the replicas that have answered for
 * an {@link EarlierAttempt} of the write.
 *
 * <p>Answers come on any thread.
 */
public final class KeyCatchUp {
    private final Key key;
    private final String requestId;
    private final QuorumCopy copy;
    private final Topology topology;
    private final RequestPorts port;

    /** @param isCopied whether the replica has taken the row of a quorum */
    public record Ended(EarlierAttempt earlier, boolean isCopied) {}

    /** @param requestId empty if no earlier attempt is looked for */
    private KeyCatchUp(Key key, String requestId, QuorumCopy copy, Topology topology, RequestPorts port) {
        this.key = key;
        this.requestId = requestId;
        this.copy = copy;
        this.topology = topology;
        this.port = port;
    }

    /** Begins a catch-up for a write that the replica is to coordinate. */
    public static CompletionStage<EarlierAttempt> of(
            Operation.Write write, ReplicaClient replica, Topology topology, RequestPorts port) {
        QuorumCopy copy = new QuorumCopy(write.level(), write.isSloppy(), write.deadlineNanos(), topology, port);
        return new KeyCatchUp(write.key(), write.requestId(), copy, topology, port)
                .start(replica)
                .thenApply(Ended::earlier);
    }

    /**
     * Begins a catch-up for a command that the replica is to run.
     *
     * @param requestId the id of the command; empty if the command can have no earlier attempt
     */
    public static CompletionStage<Ended> of(
            Key key,
            String requestId,
            RunCommands commands,
            ReplicaClient replica,
            Topology topology,
            RequestPorts port) {
        QuorumCopy copy = new QuorumCopy(commands.level(), false, commands.deadlineNanos(), topology, port);
        return new KeyCatchUp(key, requestId, copy, topology, port).start(replica);
    }

    private CompletionStage<Ended> start(ReplicaClient replica) {
        EarlierAttempt unanswered =
                copy.needsQuorum() && !requestId.isEmpty() ? NotFound.UNANSWERED : NotFound.UNCHECKED;
        return copy.read(key).thenCompose(joined -> {
            if (joined.isEmpty()) {
                return CompletableFuture.completedFuture(new Ended(unanswered, false));
            }
            CompletionStage<EarlierAttempt> found = ask(joined.get().answeredBy(), replica.node())
                    .thenApply(earlier -> earlier == NotFound.UNANSWERED ? unanswered : earlier);
            return copy.send(key, joined.get().row(), replica)
                    .thenCombine(found, (isCopied, earlier) -> new Ended(earlier, isCopied));
        });
    }

    /**
     * Asks the replicas of a quorum for an earlier attempt.
     *
     * @param preferred the node to name if several nodes have an attempt. This node is asked even if it is not in the
     *     quorum, because only the replica that has run a command has the command's reply
     */
    private CompletionStage<EarlierAttempt> ask(List<NodeId> quorum, NodeId preferred) {
        if (requestId.isEmpty()) {
            return CompletableFuture.completedFuture(NotFound.UNCHECKED);
        }
        CompletionStage<EarlierAttempt> all = quorum.contains(preferred)
                ? CompletableFuture.completedFuture(NotFound.BY_QUORUM)
                : ask(preferred).thenApply(one -> one == NotFound.UNANSWERED ? NotFound.BY_QUORUM : one);
        for (NodeId node : quorum) {
            all = all.thenCombine(ask(node), (others, one) -> switch (one) {
                case EarlierAttempt.At _ ->
                    others instanceof EarlierAttempt.At && !node.equals(preferred) ? others : one;
                case NotFound _ -> others == NotFound.BY_QUORUM ? one : others;
            });
        }
        return all;
    }

    /**
     * Asks one node, which is looked up in the newest topology. The quorum read may have begun again under a newer
     * layout, with nodes that the topology of this catch-up lacks.
     */
    private CompletionStage<EarlierAttempt> ask(NodeId node) {
        CompletableFuture<EarlierAttempt> answer = new CompletableFuture<>();
        Topology newest = Objects.requireNonNullElse(port.topology().get(), topology);
        newest.find(node)
                .ifPresentOrElse(
                        replica -> replica.findWrite(
                                new Requests.FindWrite(newest.placement(), key, requestId, copy.deadlineNanos()),
                                outcome -> answer.complete(
                                        outcome instanceof Outcome.Done<Boolean>(Boolean isKnown)
                                                ? isKnown ? new EarlierAttempt.At(node) : NotFound.BY_QUORUM
                                                : NotFound.UNANSWERED)),
                        () -> answer.complete(NotFound.UNANSWERED));
        return answer;
    }
}
