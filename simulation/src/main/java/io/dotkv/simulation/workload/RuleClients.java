package io.dotkv.simulation.workload;

import io.dotkv.cluster.admin.DatabaseAdmin;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An operator who changes the rule of one database again and again, and a client whose writes race with those changes.
 * The client deletes its keys, so that the database becomes empty. A row that a change has left in a wrong partition
 * cannot be deleted, and is found at the end.
 */
public final class RuleClients implements CheckedClients {
    /** No other clients use it. */
    static final int DATABASE = 10;

    private static final long CALL_NANOS = 5_000 * ClientPorts.MILLI;

    private final ClientPorts ports;
    private final RedisSessions sessions;
    private int keys;
    private boolean isOver;

    public RuleClients(ClientPorts ports) {
        this.ports = ports;
        this.sessions = new RedisSessions(ports);
    }

    public static PartitionRule anyRule(RandomSource random) {
        List<PartitionRule> rules = List.of(PartitionRule.values());
        return rules.get(random.nextInt(rules.size()));
    }

    @Override
    public void begin() {
        ports.within(8_000, () -> {
            if (!isOver) {
                changeRule();
                if (ports.random().nextInt(3) == 0) {
                    ports.within(1_000, this::write);
                }
                begin();
            }
        });
    }

    private void changeRule() {
        PartitionRule rule = anyRule(ports.random());
        ports.call(
                "partition by " + rule,
                CALL_NANOS,
                (node, _) -> new DatabaseAdmin(node.endpoint().services().members()).setRule(DATABASE, rule),
                _ -> {});
    }

    private void write() {
        keys++;
        String name = "k" + keys;
        ports.history().commanded(DatabaseKeys.stored(DATABASE, Key.of(name)));
        send("SET " + name + " v", () -> ports.within(2_000, () -> send("FLUSHDB", () -> {})));
    }

    private void send(String line, Runnable then) {
        if (!isOver) {
            sessions.send(ports, new Pipeline(DATABASE, List.of(line), _ -> {}), _ -> then.run());
        }
    }

    @Override
    public void end() {
        isOver = true;
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        return CompletableFuture.allOf(ports.nodes().stream()
                .filter(node -> node.isUp() && rest.views().containsKey(node.id()))
                .map(node -> misplacedAt(node)
                        .thenAccept(rows -> rows.forEach(row -> ports.violated(
                                "RowsStayInTheirPartitions",
                                "Each row is in the partition that the rule of its database names.",
                                node.id() + " has " + row))))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Describes the rows of the database that a node has in other partitions than their own. */
    CompletableFuture<List<String>> misplacedAt(SimulatedNode node) {
        List<String> found = new ArrayList<>();
        CompletableFuture<?> scanned = CompletableFuture.completedFuture(true);
        for (int number = 0; number < ports.world().profile().partitions(); number++) {
            PartitionId partition = new PartitionId(number);
            scanned = scanned.thenCompose(_ -> keysIn(partition, node))
                    .thenAccept(all -> all.stream()
                            .filter(key -> !ports.history().partitionOf(key).equals(partition))
                            .forEach(key -> found.add(DatabaseKeys.nameOf(key) + " in partition " + partition)));
        }
        return scanned.thenApply(_ -> found);
    }

    private static CompletionStage<List<Key>> keysIn(PartitionId partition, SimulatedNode node) {
        long deadlineNanos = node.clock().monotonicNanos() + CALL_NANOS;
        return node.storage()
                .call(new Requests.Scan(
                        0, Bytes.EMPTY, DatabaseKeys.prefix(DATABASE), 1_000, Set.of(partition), deadlineNanos))
                .thenApply(outcome -> outcome instanceof Outcome.Done<RowPage>(RowPage page)
                        ? page.rows().stream().map(RowPage.KeyedRow::key).toList()
                        : List.of());
    }
}
