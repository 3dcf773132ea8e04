package io.dotkv.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.client.internal.Channels;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutResult;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceFutureStub;
import io.grpc.Channel;
import io.grpc.Status;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Compares three ways to send a group of keys. One group is in flight at a time, and the endpoints get the groups in
 * turn. A latency is the time of a whole group. One thread.
 */
final class BatchBench {
    /** How a group is sent. */
    enum Mode {
        BATCH("one batch"),
        CONCURRENT("concurrent calls"),
        SEQUENTIAL("sequential calls");

        private final String label;

        Mode(String label) {
            this.label = label;
        }
    }

    private final BenchSettings settings;
    private final int size;
    private final List<Channel> channels;
    private final Operations operations;
    private final BooleanSupplier isCutShort;
    private final Map<Mode, BenchResult> results = new EnumMap<>(Mode.class);

    BatchBench(
            BenchSettings settings,
            int size,
            List<Channel> channels,
            Operations operations,
            BooleanSupplier isCutShort) {
        this.settings = settings;
        this.size = size;
        this.channels = channels;
        this.operations = operations;
        this.isCutShort = isCutShort;
    }

    /** Warms up all modes before it measures any, so that none profits from its position. False if a group failed. */
    boolean run() throws InterruptedException {
        for (Mode mode : Mode.values()) {
            var _ = measure(mode, settings.warmUp(), Long.MAX_VALUE);
        }
        for (Mode mode : Mode.values()) {
            results.put(mode, measure(mode, settings.duration(), Math.ceilDiv(settings.operations(), size)));
        }
        return results.values().stream().allMatch(result -> result.operations() > 0 && result.failures() == 0);
    }

    private BenchResult measure(Mode mode, Duration time, long groups) throws InterruptedException {
        Meter meter = new Meter();
        long start = System.nanoTime();
        for (long done = 0;
                done < groups && System.nanoTime() - start < time.toNanos() && !isCutShort.getAsBoolean();
                done++) {
            List<PipelineRequest.Builder> group =
                    Stream.generate(operations::next).limit(size).toList();
            long sent = System.nanoTime();
            try {
                if (send(mode, channels.get(Math.floorMod(done, channels.size())), group)) {
                    meter.succeeded(isRead(), System.nanoTime() - sent);
                } else {
                    meter.failed("KEY_FAILED");
                }
            } catch (ExecutionException failed) {
                meter.failed(Status.fromThrowable(failed).getCode().name());
            }
        }
        long nanos = Math.max(1, System.nanoTime() - start);
        return new BenchResult(
                meter.reads(), meter.writes(), meter.errors(), nanos, OptionalDouble.empty(), OptionalDouble.empty());
    }

    private boolean send(Mode mode, Channel channel, List<PipelineRequest.Builder> group)
            throws ExecutionException, InterruptedException {
        if (mode == Mode.BATCH) {
            return batch(channel, group);
        }
        List<ListenableFuture<Boolean>> calls = new ArrayList<>();
        for (PipelineRequest.Builder operation : group) {
            calls.add(single(channel, operation));
            if (mode == Mode.SEQUENTIAL) {
                var _ = calls.getLast().get();
            }
        }
        // Also after a failure, the next group waits for all calls.
        var _ = Futures.successfulAsList(calls).get();
        return !Futures.allAsList(calls).get().contains(false);
    }

    private boolean batch(Channel channel, List<PipelineRequest.Builder> group)
            throws ExecutionException, InterruptedException {
        if (isRead()) {
            GetManyRequest.Builder gets = GetManyRequest.newBuilder().setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES);
            group.forEach(operation -> gets.addGets(operation.getGet()));
            return stub(channel).getMany(gets.build()).get().getResultsList().stream()
                    .allMatch(result -> isFound(result.getGet()));
        }
        PutManyRequest.Builder puts = PutManyRequest.newBuilder();
        group.forEach(operation -> puts.addPuts(operation.getPut()));
        return stub(channel).putMany(puts.build()).get().getResultsList().stream()
                .allMatch(PutResult::hasPut);
    }

    private ListenableFuture<Boolean> single(Channel channel, PipelineRequest.Builder operation) {
        if (isRead()) {
            return Futures.transform(
                    stub(channel).get(operation.getGet()), BatchBench::isFound, MoreExecutors.directExecutor());
        }
        return Futures.transform(stub(channel).put(operation.getPut()), done -> true, MoreExecutors.directExecutor());
    }

    private ReplicationServiceFutureStub stub(Channel channel) {
        return ReplicationServiceGrpc.newFutureStub(channel)
                .withDeadlineAfter(settings.timeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    private boolean isRead() {
        return settings.workload() == Workload.GET;
    }

    private static boolean isFound(GetResponse response) {
        return response.getPresence() == Presence.FOUND;
    }

    void print(BenchReport.Form form, PrintStream out) {
        switch (form) {
            case JSON -> out.println(Json.of(toMap()));
            case TABLE -> table().printTo(out);
        }
        out.flush();
    }

    private Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("workload", settings.workload());
        map.put("batchKeys", size);
        map.put("valueBytes", settings.valueBytes());
        results.forEach((mode, result) -> {
            Map<String, Object> figures = result.toMap();
            figures.put("keysPerSecond", result.perSecond() * size);
            map.put(mode.name().toLowerCase(Locale.ROOT), figures);
        });
        return map;
    }

    private Table table() {
        Table table = new Table()
                .row(settings.workload() + " of " + size + " keys", "keys/s", "p50 ms", "p99 ms", "failed groups");
        results.forEach((mode, result) -> table.row(
                mode.label,
                String.format(Locale.ROOT, "%,.0f", result.perSecond() * size),
                String.format(Locale.ROOT, "%,.2f", BenchResult.millis(result.all(), 50)),
                String.format(Locale.ROOT, "%,.2f", BenchResult.millis(result.all(), 99)),
                result.errors().isEmpty() ? "0" : result.errors().toString()));
        return table;
    }
}
