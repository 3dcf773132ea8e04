package io.dotkv.replication.explain;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The shell of one {@link Explanation}. It reads the row of every replica, also of one that does not vote. */
public final class PendingExplanation {
    /** So long a replica that can be reached is waited for. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Key key;
    private final PartitionId partition;
    private final Topology topology;
    private final long deadlineNanos;

    /** A row as a replica exports it. */
    private record Shown(Row row, boolean isVoting) {}

    public PendingExplanation(Key key, Topology topology, long nowNanos) {
        this.key = key;
        this.partition = topology.partitioning().partitionOf(key);
        this.topology = topology;
        this.deadlineNanos = nowNanos + PATIENCE_NANOS;
    }

    public CompletionStage<KeyExplanation> start(Scheduler scheduler) {
        List<NodeId> nodes = topology.layout().holdersOf(partition);
        List<ReplicaClient> replicas = topology.all().stream()
                .filter(replica -> nodes.contains(replica.node()))
                .toList();
        Explanation explanation = new Explanation(partition, nodes, this::nameOf);
        CompletableFuture<KeyExplanation> result = new CompletableFuture<>();
        GatheredAnswers.askWithin(PATIENCE_NANOS, replicas, scheduler, this::read, answers -> {
            answers.forEach((replica, outcome) -> {
                if (outcome instanceof Outcome.Done<Shown>(Shown shown)) {
                    explanation.has(replica.node(), shown.row(), shown.isVoting());
                } else {
                    explanation.isUnknown(replica.node(), outcome.trouble());
                }
            });
            result.complete(explanation.result());
        });
        return result;
    }

    private String nameOf(int number) {
        return topology.agreement().nodes().stream()
                .filter(node -> topology.agreement().numberOf(node).equals(OptionalInt.of(number)))
                .findFirst()
                .map(NodeId::name)
                .orElse("the former node " + number);
    }

    private void read(ReplicaClient replica, Consumer<Outcome<Shown>> taker) {
        if (!replica.isReachable()) {
            taker.accept(Outcome.unknown("it cannot be reached from here"));
            return;
        }
        Requests.Read read = new Requests.Read(topology.placement(), key, deadlineNanos);
        ReplicaClient.onEnd(replica.storage().call(read), outcome -> {
            if (outcome instanceof Outcome.Refused<Row>(Refusal refusal)
                    && refusal.reason() == Refusal.Reason.NOT_VOTING) {
                Requests.Scan look =
                        new Requests.Scan(0, Bytes.EMPTY, key.bytes(), 1, Set.of(partition), deadlineNanos);
                ReplicaClient.onEnd(
                        replica.storage().call(look),
                        page -> taker.accept(page.map(rows -> new Shown(rowIn(rows), false))));
            } else {
                taker.accept(outcome.map(row -> new Shown(row, true)));
            }
        });
    }

    /** The first key with the key as its prefix is the key itself, if it is there. */
    private Row rowIn(RowPage page) {
        return page.rows().stream()
                .filter(keyed -> keyed.key().equals(key))
                .findFirst()
                .map(RowPage.KeyedRow::row)
                .orElseGet(() -> new Row(List.of(), page.covered().getOrDefault(partition, DotSet.EMPTY)));
    }
}
