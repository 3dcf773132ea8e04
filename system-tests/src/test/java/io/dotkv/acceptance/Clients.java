package io.dotkv.acceptance;

import io.dotkv.kernel.testkit.Until;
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

/** The clients of workloads, each on a thread of its own, which work until this is closed. */
final class Clients implements AutoCloseable {
    private static final int CLIENTS_OF_WORKLOAD = Program.SOAK ? 6 : 3;
    private static final Duration THINKING = Duration.ofMillis(Program.SOAK ? 0 : 30);

    /** Before, between and after the faults, each workload gets so many operations acknowledged. */
    private static final int PROGRESS = Program.SOAK ? 500 : 20;

    private final List<AtomicLong> acknowledged = new ArrayList<>();
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean enough;

    Clients(List<Workload> workloads, Random random) {
        workloads.forEach(workload -> startClients(workload, random));
    }

    private void startClients(Workload workload, Random random) {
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

    /** Waits until every workload has further operations acknowledged. */
    void awaitProgress() {
        List<Long> before = acknowledged.stream().map(AtomicLong::get).toList();
        Calls.await("every workload makes progress after " + before, () -> {
            // A client ends early only by a failure, which join throws.
            clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return IntStream.range(0, before.size())
                    .allMatch(index -> acknowledged.get(index).get() >= before.get(index) + PROGRESS);
        });
    }

    /** Waits for the last operations, and throws the failure of a client. */
    @Override
    public void close() {
        enough = true;
        threads.close();
        clients.forEach(CompletableFuture::join);
        System.out.println("Acknowledged operations of the workloads: " + acknowledged);
    }
}
