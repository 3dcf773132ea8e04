package io.dotkv.replication.link;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Passes the deltas of other regions on to the replicas of this one, and returns the answer of each replica.
 *
 * <p>Its calls have a budget of their own, and do not count among those of this node's requests. So a burst from
 * another region refuses no local write, and a replica that misses such a delta is not made to doubt its local state.
 *
 * <p>Any thread.
 */
final class Relay {

    /** Answers for which no client waits are collected for so long, which adds to the lag that is measured. */
    private static final long COLLECT_NANOS = 20_000_000;

    /** The budget for one replica. With the size that a call counts, it leaves half of a stream's calls to requests. */
    private static final long MAX_BYTES = 8 << 20;

    private static final long CALL_BYTES = 4 << 10;
    private static final long ANSWER_BYTES = 64;

    private final LinkPeers peers;
    private final ReplicationPorts ports;
    private final LinkBatches<LinkMessage.Answer> answers;
    private final Map<NodeId, ByteBudget> budgets = new ConcurrentSkipListMap<>();

    Relay(LinkPeers peers, ReplicationPorts ports) {
        this.peers = peers;
        this.ports = ports;
        this.answers = new LinkBatches<>(
                ports.scheduler(), COLLECT_NANOS, (node, all) -> peers.send(node, new LinkMessage.Confirmations(all)));
    }

    void pass(NodeId sender, LinkMessage.Deltas message) {
        long deadlineNanos =
                ports.clock().monotonicNanos() + ports.settings().timing().spreadNanos();
        for (LinkMessage.Relayed relayed : message.deltas()) {
            Requests.Apply apply =
                    new Requests.Apply(relayed.placement(), relayed.delta(), relayed.requestId(), deadlineNanos);
            long sizeBytes = CALL_BYTES + relayed.delta().weightBytes();
            for (NodeId node : relayed.replicas()) {
                call(
                        node,
                        apply,
                        sizeBytes,
                        outcome -> answers.add(
                                sender,
                                new LinkMessage.Answer(relayed.id(), node, outcome),
                                ANSWER_BYTES,
                                relayed.isAwaited()));
            }
        }
    }

    private void call(NodeId node, Requests.Apply apply, long sizeBytes, Consumer<Outcome<Confirmation>> taker) {
        Optional<ReplicaClient> replica = peers.topology().find(node).filter(ReplicaClient::isReachable);
        if (replica.isEmpty()) {
            // A replica that cannot be reached pulls when it returns.
            taker.accept(Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, "the relay cannot reach it")));
            return;
        }
        ByteBudget budget = budgets.computeIfAbsent(node, _ -> new ByteBudget(MAX_BYTES));
        if (!budget.tryTake(sizeBytes, 0)) {
            peers.lacks(node);
            taker.accept(Outcome.refused(
                    new Refusal(Refusal.Reason.OVERLOADED, 0, "it has not answered many calls of the relay")));
            return;
        }
        ReplicaClient.onEnd(replica.get().storage().call(apply), outcome -> {
            budget.release(sizeBytes);
            if (!(outcome instanceof Outcome.Done)) {
                peers.lacks(node);
            }
            taker.accept(outcome);
        });
    }

    void keepOnly(Collection<NodeId> nodes) {
        budgets.keySet().retainAll(nodes);
    }
}
