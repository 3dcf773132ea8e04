package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.CounterChange;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceBlockingStub;
import io.dotkv.proto.replication.v1.SetChange;
import io.dotkv.proto.replication.v1.UpdateRequest;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Clients repeat each write under its request id, through any node, until it is acknowledged. Each counts once.
 */
final class RetriedWrites implements Workload {
    private static final int COUNTERS = 8;
    private static final int WRITES_OF_SET = 1_000;

    private final Faults faults;
    private final AtomicLong writes = new AtomicLong();

    /** By key, the sum of a counter or the size of a set. */
    private final Map<String, Long> amounts = new ConcurrentHashMap<>();

    private final Map<String, String> lastValues = new ConcurrentHashMap<>();

    RetriedWrites(Faults faults) {
        this.faults = faults;
    }

    /** A write is an addition, an element, or a value that replaces what this client wrote before. */
    @Override
    public BooleanSupplier client(int number, Random random) {
        AtomicReference<String> context = new AtomicReference<>("");

        return () -> {
            long write = writes.incrementAndGet();
            String id = "write-" + write;

            UpdateRequest.Builder update = UpdateRequest.newBuilder().setRequestId(id);
            if (write % 3 == 0) {
                update.setKey("count-" + write % COUNTERS)
                        .setCounter(CounterChange.newBuilder().setAdd(1));
            } else if (write % 3 == 1) {
                update.setKey("set-" + write / WRITES_OF_SET)
                        .setSet(SetChange.newBuilder().addAdd(id));
            } else {
                PutRequest put = PutRequest.newBuilder()
                        .setKey("value-" + number)
                        .setValue(id)
                        .setContext(context.get())
                        .setRequestId(id)
                        .build();
                PutResponse answer = again(random, stub -> stub.put(put));
                context.set(answer.getContext());

                lastValues.put(put.getKey(), id);
                return true;
            }

            again(random, stub -> stub.update(update.build()));

            amounts.merge(update.getKey(), 1L, Long::sum);
            return true;
        };
    }

    /** The first deadline is short, so that outcomes are often unknown. Later ones suit a slow machine. */
    private <T> T again(Random random, Function<ReplicationServiceBlockingStub, T> call) {
        AtomicLong tries = new AtomicLong();
        return Calls.answered(
                "a write is acknowledged",
                () -> call.apply(faults.anyNode(random)
                        .replication()
                        .withDeadlineAfter(Math.min(200 * tries.incrementAndGet(), 5_000), TimeUnit.MILLISECONDS)));
    }

    /** Reads can see two attempts of a write until the replicas have settled them, which takes some seconds. */
    @Override
    public void check() {
        for (RunningNode node : faults.nodes()) {
            amounts.forEach((key, amount) -> Calls.await(key + " is " + amount + " through " + node.name(), () -> {
                Content found = Calls.read(node, key, Consistency.ALL);
                long surplus = found.getCounter().getValue() + found.getSet().getElementsCount() - amount;
                assertThat(surplus).as("the surplus of %s", key).isNotNegative();
                return surplus == 0;
            }));
            lastValues.forEach((key, value) -> Calls.await(key + " is " + value + " through " + node.name(), () -> {
                List<String> found = Calls.values(Calls.get(node, key, Consistency.ALL));
                assertThat(found).as("the values of %s", key).contains(value);

                return found.stream().allMatch(value::equals);
            }));
        }
    }
}
