package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.AsyncKeys;
import io.dotkv.client.types.AsyncTypes;
import io.dotkv.client.types.Types;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceStub;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The Java client against processes. */
@Tag("acceptance")
@Tag("soak")
final class JavaClientTest {
    private static final int IN_FLIGHT = 64;
    private static final int ADDITIONS = Math.min(100_000, 40_000 * Program.SCALE);
    private static final int COUNTERS = 100;
    private static final int KEYS = 20_000;
    private static final byte[] VALUE = new byte[1024];

    /** Keeps operations in flight while there are more. It ends with the first failure. */
    private static CompletableFuture<Void> load(BooleanSupplier hasMore, Supplier<CompletionStage<?>> operation) {
        List<CompletableFuture<Void>> slots =
                Stream.generate(CompletableFuture<Void>::new).limit(IN_FLIGHT).toList();
        slots.forEach(slot -> next(slot, hasMore, operation));
        return CompletableFuture.allOf(slots.toArray(CompletableFuture<?>[]::new));
    }

    private static void next(
            CompletableFuture<Void> slot, BooleanSupplier hasMore, Supplier<CompletionStage<?>> operation) {
        if (!hasMore.getAsBoolean()) {
            slot.complete(null);
            return;
        }
        var _ = operation.get().whenComplete((_, thrown) -> {
            if (thrown == null) {
                next(slot, hasMore, operation);
            } else {
                slot.completeExceptionally(thrown);
            }
        });
    }

    @Test
    void everyAdditionCountsOnceWhileNodesAreKilledAndPaused() {
        try (RunningCluster cluster = new RunningCluster();
                DotKv db = DotKv.connect(cluster.node(1).endpoint())) {
            Calls.await("the nodes are found", () -> db.endpoints().size() == 3);
            AtomicInteger allowed = new AtomicInteger(ADDITIONS);
            AtomicInteger begun = new AtomicInteger();
            AsyncTypes<String, String> types = db.types().async();
            CompletableFuture<Void> load = load(
                    () -> allowed.getAndDecrement() > 0, () -> types.add("n" + begun.getAndIncrement() % COUNTERS, 1));
            int faults = 0;
            for (; !load.isDone(); faults++) {
                RunningNode node = cluster.node(1 + faults % 3);
                if (faults % 2 == 0) {
                    node.kill();
                } else {
                    node.pause();
                }
                int until = begun.get() + ADDITIONS / 50;
                Calls.await("the additions go on", () -> load.isDone() || begun.get() > until);
                cluster.repair();
            }
            load.join();
            System.out.println(ADDITIONS + " additions through " + faults + " kills and pauses");
            Types<String, String> all = db.types().withConsistency(Consistency.ALL);
            Calls.await(
                    "each addition counts once",
                    () -> IntStream.range(0, COUNTERS)
                            .allMatch(counter -> all.counter("n" + counter) == ADDITIONS / COUNTERS));
            assertThat(faults).isGreaterThan(1);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "dotkv.figures", matches = "full")
    void theLibraryAgainstGeneratedStubs() {
        new Random(1).nextBytes(VALUE);
        try (RunningCluster cluster = new RunningCluster(5, RunningNode::start);
                DotKv db = DotKv.connect(cluster.node(1).endpoint())) {
            AsyncKeys<String, byte[]> keys = db.keys(Codec.bytes()).async();
            List<ReplicationServiceStub> stubs = cluster.nodes().stream()
                    .map(node -> ReplicationServiceGrpc.newStub(node.channel()))
                    .toList();
            compare(
                    "put",
                    () -> keys.put(anyKey(), VALUE),
                    () -> call(stubs, (stub, answer) -> stub.put(put(), observer(answer))));
            compare(
                    "get",
                    () -> keys.get(anyKey()),
                    () -> call(stubs, (stub, answer) -> stub.get(get(), observer(answer))));
        }
    }

    /** The first rounds are the warm-up. */
    private static void compare(String name, Supplier<CompletionStage<?>> library, Supplier<CompletionStage<?>> stubs) {
        for (int round = 1; round <= Integer.getInteger("dotkv.figures.rounds", 12); round++) {
            double ofLibrary = perSecond(library);
            double ofStubs = perSecond(stubs);
            System.out.printf(
                    Locale.ROOT,
                    "%s %d: library %.0f/s, stubs %.0f/s, ratio %.2f%n",
                    name,
                    round,
                    ofLibrary,
                    ofStubs,
                    ofLibrary / ofStubs);
            assertThat(Math.min(ofLibrary, ofStubs)).isPositive();
        }
    }

    private static double perSecond(Supplier<CompletionStage<?>> operation) {
        long start = System.nanoTime();
        LongAdder count = new LongAdder();
        load(() -> System.nanoTime() - start < TimeUnit.SECONDS.toNanos(5), () -> {
                    count.increment();
                    return operation.get();
                })
                .join();
        return count.sum() * 1e9 / (System.nanoTime() - start);
    }

    private static String anyKey() {
        return "key:" + ThreadLocalRandom.current().nextInt(KEYS);
    }

    private static PutRequest put() {
        return PutRequest.newBuilder()
                .setKey(anyKey())
                .setRawValue(ByteString.copyFrom(VALUE))
                .setRequestId(UUID.randomUUID().toString())
                .build();
    }

    private static GetRequest get() {
        return GetRequest.newBuilder().setKey(anyKey()).setForm(Form.RAW).build();
    }

    private static CompletionStage<?> call(
            List<ReplicationServiceStub> stubs, BiConsumer<ReplicationServiceStub, CompletableFuture<Object>> call) {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        ReplicationServiceStub any = stubs.get(ThreadLocalRandom.current().nextInt(stubs.size()));
        call.accept(any.withDeadlineAfter(Duration.ofSeconds(20)).withExecutor(Runnable::run), answer);
        return answer;
    }

    private static <T> StreamObserver<T> observer(CompletableFuture<Object> answer) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T value) {}

            @Override
            public void onError(Throwable thrown) {
                answer.completeExceptionally(thrown);
            }

            @Override
            public void onCompleted() {
                answer.complete(true);
            }
        };
    }
}
