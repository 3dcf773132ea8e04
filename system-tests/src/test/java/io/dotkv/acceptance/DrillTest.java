package io.dotkv.acceptance;

import io.dotkv.kernel.testkit.Until;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All workloads run at once while nodes are killed, paused and cut off, and each is checked at the end. A round has
 * every fault once; {@code -Ddotkv.drill.rounds} sets their number, and {@code -Ddotkv.seed} the schedule.
 */
@Tag("acceptance")
final class DrillTest {
    private static final int ROUNDS = Integer.getInteger("dotkv.drill.rounds", Program.SOAK ? 20 : 1);
    private static final int CLIENTS_OF_WORKLOAD = Program.SOAK ? 6 : 3;
    private static final Duration THINKING = Duration.ofMillis(Program.SOAK ? 0 : 30);

    /** Before, between and after the faults, each workload gets so many operations acknowledged. */
    private static final int PROGRESS = Program.SOAK ? 500 : 20;

    private final List<AtomicLong> acknowledged = new ArrayList<>();
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean enough;

    private static List<Workload> workloads(Faults faults) {
        return List.of(new SiblingPuts(faults), new RetriedWrites(faults), new StrictCalls(faults));
    }

    static IntStream sizes() {
        return Program.SOAK ? IntStream.of(3, 5) : IntStream.of(3);
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void everyWorkloadKeepsItsPromisesThroughKillsPausesAndCuts(int size, @TempDir Path folder) throws Exception {
        if (OS.LINUX.isCurrentOs()) {
            try (CutNetwork network = new CutNetwork(folder, size)) {
                drill(network.nodes(), network);
            }
        } else {
            // Loopback has one address here, which is too few for cuts.
            try (RunningCluster cluster = new RunningCluster(size, RunningNode::start)) {
                drill(cluster.nodes(), null);
            }
        }
    }

    private void drill(List<RunningNode> nodes, @Nullable CutNetwork network) throws Exception {
        long seed = Long.getLong("dotkv.seed", System.nanoTime());
        System.out.println("The drill of " + nodes.size() + " nodes has -Ddotkv.seed=" + seed);
        Random random = new Random(seed);
        Faults faults = new Faults(nodes, random);
        List<Workload> workloads = workloads(faults);
        try (ExecutorService threads = Executors.newCachedThreadPool();
                AutoCloseable _ = () -> enough = true) {
            workloads.forEach(workload -> startClients(workload, random, threads));
            awaitProgress();
            for (int round = 0; round < ROUNDS; round++) {
                faults.killOne(this::awaitProgress);
                awaitProgress();
                faults.pauseOne();
                awaitProgress();
                if (network != null) {
                    faults.cutOne(network);
                    awaitProgress();
                }
                faults.killAtOnce(round == 0 ? nodes.size() : 1 + random.nextInt(nodes.size()));
                awaitProgress();
            }
        }
        clients.forEach(CompletableFuture::join);
        System.out.println("Acknowledged operations of the workloads: " + acknowledged);
        workloads.forEach(Workload::check);
    }

    private void startClients(Workload workload, Random random, ExecutorService threads) {
        AtomicLong count = new AtomicLong();
        acknowledged.add(count);
        for (int number = 0; number < CLIENTS_OF_WORKLOAD; number++) {
            BooleanSupplier client = workload.client(number, new Random(random.nextLong()));
            clients.add(CompletableFuture.runAsync(
                    () -> {
                        while (!enough) {
                            count.addAndGet(client.getAsBoolean() ? 1 : 0);
                            Until.pause(THINKING);
                        }
                    },
                    threads));
        }
    }

    private void awaitProgress() {
        List<Long> before = acknowledged.stream().map(AtomicLong::get).toList();
        Calls.await("every workload makes progress after " + before, () -> {
            // A client ends early only by a failure, which join throws.
            clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return IntStream.range(0, before.size())
                    .allMatch(index -> acknowledged.get(index).get() >= before.get(index) + PROGRESS);
        });
    }
}
