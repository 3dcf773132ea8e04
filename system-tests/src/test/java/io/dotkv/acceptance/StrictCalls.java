package io.dotkv.acceptance;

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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Clients use strict keys. Their history is linearizable. */
final class StrictCalls implements Workload {
    private static final int CALLS_OF_GROUP = 200;

    /** A request id is recognised for a minute. A call that is not answered by then has an unknown outcome. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(45);

    private final Faults faults;
    private final Queue<ObservedOperation<Long, Call, List<Long>>> history = new ConcurrentLinkedQueue<>();
    private final AtomicLong calls = new AtomicLong();

    StrictCalls(Faults faults) {
        this.faults = faults;
    }

    @Override
    public BooleanSupplier client(int client, Random random) {
        AtomicLong expected = new AtomicLong();
        return () -> {
            long number = calls.incrementAndGet();
            Call call =
                    new Call(StrictModel.VERBS.get(random.nextInt(StrictModel.VERBS.size())), expected.get(), number);
            long group = number / CALLS_OF_GROUP * 2 + number % 2;
            BatchRequest request = request("{" + group + "}", call)
                    .setRequestId(client + "#" + number)
                    .build();
            long sinceNanos = System.nanoTime();
            Optional<List<Long>> answer = send(request, random).map(response -> answer(call, response));
            history.add(
                    answer.isPresent()
                            ? ObservedOperation.answered(group, call, answer.get(), sinceNanos, System.nanoTime())
                            : ObservedOperation.unknown(group, call, sinceNanos));
            expected.set(answer.orElse(List.of()).stream().findFirst().orElse(0L));
            return answer.isPresent();
        };
    }

    @Override
    public void check() {
        assertThat(Linearizability.check(new StrictModel(), List.copyOf(history)))
                .isInstanceOf(LinearizabilityResult.Linearizable.class);
    }

    /** Through random nodes until one answers. The victim of a fault is given little time. */
    private Optional<BatchResponse> send(BatchRequest request, Random random) {
        for (long sinceNanos = System.nanoTime(); System.nanoTime() - sinceNanos < RETRY_NANOS; ) {
            RunningNode node = faults.anyNode(random);
            try {
                return Optional.of(StrictServiceGrpc.newBlockingStub(node.channel())
                        .withDeadlineAfter(faults.isVictim(node) ? 100 : 5_000, TimeUnit.MILLISECONDS)
                        .batch(request));
            } catch (StatusRuntimeException failure) {
                Until.pause(Duration.ofMillis(20));
            }
        }
        return Optional.empty();
    }

    private static List<Long> answer(Call call, BatchResponse response) {
        return switch (call.verb()) {
            case READ ->
                response.getCurrentList().stream()
                        .map(entry -> Long.parseLong("0" + entry.getValue()))
                        .toList();
            case COMPARE_AND_SET -> response.getResult() == Result.APPLIED ? List.of(call.value()) : List.of();
            case PUT, INCREMENT, DELETE -> List.copyOf(response.getNumbersList());
        };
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
