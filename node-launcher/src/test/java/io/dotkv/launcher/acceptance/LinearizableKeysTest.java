package io.dotkv.launcher.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.BatchResponse;
import io.dotkv.proto.strict.v1.Condition;
import io.dotkv.proto.strict.v1.Result;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.simulation.linearizability.Linearizability;
import io.dotkv.simulation.linearizability.LinearizabilityResult;
import io.dotkv.simulation.linearizability.ObservedOperation;
import io.dotkv.simulation.workload.StrictModel;
import io.dotkv.simulation.workload.StrictModel.Call;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients use strict keys while nodes are killed, paused and cut off, one at a time. Their history is then checked. */
@Tag("acceptance")
final class LinearizableKeysTest {
    private static final boolean FULL = "full".equals(System.getProperty("dotkv.figures"));
    private static final int NODES = FULL ? 5 : 3;
    private static final int CLIENTS = 4;
    private static final int CALLS_OF_GROUP = 200;

    private final Queue<ObservedOperation<Long, Call, List<Long>>> history = new ConcurrentLinkedQueue<>();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong tries = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile int faulty;
    private volatile boolean enough;

    @Test
    void theHistoryIsLinearizable(@TempDir Path folder) throws Exception {
        try (CutNetwork network = new CutNetwork(folder, NODES);
                ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
                AutoCloseable _ = () -> enough = true) {
            var clients = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> threads.submit(() -> work(network, client)))
                    .toList();
            long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(FULL ? 10 : 0);
            int faults = 0;
            while (faults < 3 || System.nanoTime() < endNanos) {
                disturb(network, faults++ % 3);
            }
            enough = true;
            for (Future<?> client : clients) {
                client.get();
            }
            System.out.printf(
                    Locale.ROOT,
                    "%d faults, %d operations; of %d calls to healthy nodes %d failed, and the slowest took %d ms%n",
                    faults,
                    history.size(),
                    tries.get(),
                    failures.get(),
                    longestNanos.get() / 1_000_000);
        }
        assertThat(history).hasSizeGreaterThan(50);
        assertThat(Linearizability.check(new StrictModel(), List.copyOf(history)))
                .isInstanceOf(LinearizabilityResult.Linearizable.class);
    }

    private void disturb(CutNetwork network, int kind) {
        Duration time = Duration.ofSeconds(FULL ? 7 : 2);
        Until.pause(time);
        faulty = 1 + ThreadLocalRandom.current().nextInt(NODES);
        switch (kind) {
            case 0 -> {
                network.node(faulty).kill();
                Until.pause(time);
                network.restart(faulty);
            }
            case 1 -> {
                network.node(faulty).pause();
                Until.pause(time);
                network.node(faulty).resume();
            }
            default -> {
                network.cutFrom(faulty);
                network.cutTo(faulty);
                Until.pause(time);
                network.heal();
            }
        }
    }

    private void work(CutNetwork network, int client) {
        long expected = 0;
        while (!enough) {
            long number = calls.incrementAndGet();
            Call call = new Call(
                    StrictModel.VERBS.get(ThreadLocalRandom.current().nextInt(StrictModel.VERBS.size())),
                    expected,
                    number);
            long group = number / CALLS_OF_GROUP * 2 + number % 2;
            long sinceNanos = System.nanoTime();
            BatchResponse response = send(
                    network,
                    request("{" + group + "}", call)
                            .setRequestId(client + "#" + number)
                            .build());
            List<Long> answer = switch (call.verb()) {
                case READ ->
                    response.getCurrentList().stream()
                            .map(entry -> Long.parseLong("0" + entry.getValue()))
                            .toList();
                case COMPARE_AND_SET -> response.getResult() == Result.APPLIED ? List.of(number) : List.of();
                case PUT, INCREMENT, DELETE -> List.copyOf(response.getNumbersList());
            };
            history.add(ObservedOperation.answered(group, call, answer, sinceNanos, System.nanoTime()));
            expected = answer.isEmpty() ? 0 : answer.getFirst();
        }
    }

    /** Through random nodes until one answers. The node of the last fault is given little time, and is not counted. */
    private BatchResponse send(CutNetwork network, BatchRequest request) {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(55);
        while (true) {
            int node = 1 + ThreadLocalRandom.current().nextInt(NODES);
            boolean wasHealthy = node != faulty;
            long sinceNanos = System.nanoTime();
            try {
                return StrictServiceGrpc.newBlockingStub(network.node(node).channel())
                        .withDeadlineAfter(wasHealthy ? 5_000 : 100, TimeUnit.MILLISECONDS)
                        .batch(request);
            } catch (StatusRuntimeException failure) {
                failures.addAndGet(wasHealthy && node != faulty ? 1 : 0);
                assertThat(System.nanoTime()).as("%s", failure).isLessThan(endNanos);
            } finally {
                if (wasHealthy && node != faulty) {
                    tries.incrementAndGet();
                    longestNanos.accumulateAndGet(System.nanoTime() - sinceNanos, Math::max);
                }
            }
        }
    }

    private static BatchRequest.Builder request(String tag, Call call) {
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        List<String> both = List.of(tag + "a", tag + "b");
        String value = Long.toString(call.value());
        switch (call.verb()) {
            case READ ->
                both.forEach(
                        key -> batch.addOperationsBuilder().getCheckBuilder().setKey(key));
            case DELETE ->
                both.forEach(
                        key -> batch.addOperationsBuilder().getDeleteBuilder().setKey(key));
            case PUT ->
                batch.addOperationsBuilder()
                        .getPutBuilder()
                        .setKey(both.getFirst())
                        .setValue(value);
            case INCREMENT ->
                batch.addOperationsBuilder()
                        .getIncrementBuilder()
                        .setKey(both.getFirst())
                        .setAmount(call.value());
            case COMPARE_AND_SET -> {
                both.forEach(key ->
                        batch.addOperationsBuilder().getPutBuilder().setKey(key).setValue(value));
                batch.getOperationsBuilder(0)
                        .getPutBuilder()
                        .setOnlyIf(
                                call.expected() == 0
                                        ? Condition.newBuilder().setAbsent(true)
                                        : Condition.newBuilder().setValue(Long.toString(call.expected())));
            }
        }
        return batch;
    }
}
