package io.dotkv.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All workloads run at once, through gRPC and the Redis port, while nodes are killed, paused and cut off. Each is
 * checked at the end. All connections have TLS, and each node has several shards, whatever the machine has. A round has
 * every fault once; {@code -Ddotkv.drill.rounds} sets their number, and {@code -Ddotkv.seed} the schedule.
 */
@Tag("acceptance")
@Nodes(6)
@Tag("drill")
@Order(1)
final class DrillTest {
    private static final int ROUNDS = Integer.getInteger("dotkv.drill.rounds", Program.SOAK ? 20 : 1);

    /** The nodes need a Redis port. */
    static List<Workload> workloads(Faults faults, long seed) {
        return List.of(
                new SiblingPuts(faults),
                new RetriedWrites(faults),
                new StrictCalls(faults),
                RedisCalls.merging(faults, seed),
                RedisCalls.strict(faults, seed));
    }

    static IntStream sizes() {
        return Program.SOAK ? IntStream.of(3, 5) : IntStream.of(3);
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void everyWorkloadKeepsItsPromisesThroughKillsPausesAndCuts(int size, @TempDir Path folder) throws Exception {
        Consumer<RunningNode> start = withTlsAndRedis(folder.resolve("certs"), size);
        if (OS.LINUX.isCurrentOs()) {
            try (CutNetwork network = new CutNetwork(folder, size, start)) {
                drill(network.nodes(), network);
            }
        } else {
            // Loopback has one address here, which is too few for cuts.
            try (RunningCluster cluster = new RunningCluster(size, start)) {
                drill(cluster.nodes(), null);
            }
        }
    }

    private static Consumer<RunningNode> withTlsAndRedis(Path certs, int size) {
        // Each restart compiles anew, and the optimizing compilers of five nodes leave two cores little time for calls.
        boolean optimizes = size <= 3;
        TestCredentials authority = new TestCredentials(certs);
        // A request id belongs to its user, so a retry through another node must come with the same certificate.
        authority.node("clients");
        return node -> {
            authority.node(node.name());
            node.secured(certs.resolve(node.name()), certs.resolve("clients"))
                    .withRedis()
                    .withDefaultDeadline()
                    .withProcessors(node.name().equals("n2") ? 6 : 4, optimizes)
                    .with("--redis-redeliver", "--redis-cluster", "--metrics", "localhost:0")
                    .start();
        };
    }

    private void drill(List<RunningNode> nodes, @Nullable CutNetwork network) throws Exception {
        long seed = Program.SEED;
        System.out.println("The drill of " + nodes.size() + " nodes has -Ddotkv.seed=" + seed);
        Random random = new Random(seed);
        Faults faults = new Faults(nodes, random);
        List<Workload> workloads = new ArrayList<>(workloads(faults, seed));
        workloads.add(new PoppedJobs(faults));
        workloads.add(new WritesAcrossShards(faults));
        workloads.add(new DrawnTickets(faults));
        try (Clients clients = new Clients(workloads, random)) {
            clients.awaitProgress();
            ClusterProbes.awaitOnly(nodes);
            ClusterProbes.checkGreeting(nodes.getFirst());
            for (int round = 0; round < ROUNDS; round++) {
                faults.killOne(() -> {
                    clients.awaitProgress();
                    ClusterProbes.awaitOnly(nodes.stream()
                            .filter(node -> !faults.isVictim(node))
                            .toList());
                });
                clients.awaitProgress();
                faults.pauseOne();
                clients.awaitProgress();
                if (network != null) {
                    faults.cutOne(network, ClusterProbes::awaitRedirection);
                    clients.awaitProgress();
                }
                faults.killAtOnce(round == 0 ? nodes.size() : 1 + random.nextInt(nodes.size()));
                clients.awaitProgress();
            }
        }
        workloads.forEach(Workload::check);
    }
}
