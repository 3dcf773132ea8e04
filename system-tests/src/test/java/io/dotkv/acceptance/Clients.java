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

/** The clients of workloads, each on a thread of its own, which work until this is closed. */
final class Clients implements AutoCloseable {
    private static final int CLIENTS_OF_WORKLOAD = Program.SOAK ? 6 : 3;
    private static final Duration THINKING = Duration.ofMillis(Program.SOAK ? 0 : 30);

    /** Before, between and after the faults, each workload gets so many operations acknowledged. */
    private static final int PROGRESS = Program.SOAK ? 500 : 20;

    /**
     * The pause of a client whose workload is only waiting for the progress of others. A workload whose operations take
     * turns on the same keys would otherwise get hardly any time of a small machine.
     */
    private static final Duration YIELDING = Duration.ofMillis(Program.SOAK ? 2_000 : 30);

    /** After the clients have yielded, each workload gets so many operations acknowledged at its full speed. */
    private static final int UNDER_FULL_LOAD = Program.SOAK ? 20 : 0;

    private final List<Progress> workloads = new ArrayList<>();
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isYielding;
    private volatile boolean enough;

    /** How many operations of a workload are acknowledged, and how many are awaited. */
    private record Progress(AtomicLong acknowledged, AtomicLong awaited) {

        boolean isReached() {
            return acknowledged.get() >= awaited.get();
        }
    }

    Clients(List<Workload> workloads, Random random) {
        workloads.forEach(workload -> startClients(workload, random));
    }

    private void startClients(Workload workload, Random random) {
        Progress progress = new Progress(new AtomicLong(), new AtomicLong());
        workloads.add(progress);
        for (int number = 0; number < CLIENTS_OF_WORKLOAD; number++) {
            BooleanSupplier client = workload.client(number, new Random(random.nextLong()));
            clients.add(CompletableFuture.runAsync(
                    () -> {
                        while (!enough) {
                            progress.acknowledged().addAndGet(client.getAsBoolean() ? 1 : 0);
                            Until.pause(isYielding && progress.isReached() ? YIELDING : THINKING);
                        }
                    },
                    threads));
        }
    }

    /** Waits until every workload has further operations acknowledged. On return, all run at their full speed. */
    void awaitProgress() {
        isYielding = true;
        awaitFurther(PROGRESS);
        isYielding = false;
        awaitFurther(UNDER_FULL_LOAD);
    }

    private void awaitFurther(int operations) {
        workloads.forEach(each -> each.awaited().set(each.acknowledged().get() + operations));
        Calls.await("every workload makes progress after " + acknowledged(), () -> {
            // A client ends early only by a failure, which join throws.
            clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return workloads.stream().allMatch(Progress::isReached);
        });
    }

    private List<AtomicLong> acknowledged() {
        return workloads.stream().map(Progress::acknowledged).toList();
    }

    /** Waits for the last operations, and throws the failure of a client. */
    @Override
    public void close() {
        enough = true;
        threads.close();
        clients.forEach(CompletableFuture::join);
        System.out.println("Acknowledged operations of the workloads: " + acknowledged());
    }
}
