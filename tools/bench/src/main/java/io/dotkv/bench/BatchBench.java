package io.dotkv.bench;

import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.client.call.DotKvException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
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
    private final List<Target> targets;
    private final Operations operations;
    private final BooleanSupplier isCutShort;
    private final Map<Mode, BenchResult> results = new EnumMap<>(Mode.class);

    BatchBench(
            BenchSettings settings, int size, List<Target> targets, Operations operations, BooleanSupplier isCutShort) {
        this.settings = settings;
        this.size = size;
        this.targets = targets;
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
            List<BenchOperation> group =
                    Stream.generate(operations::next).limit(size).toList();
            long sent = System.nanoTime();
            try {
                if (send(mode, targets.get(Math.floorMod(done, targets.size())), group)) {
                    meter.succeeded(isRead(), System.nanoTime() - sent);
                } else {
                    meter.failed("KEY_FAILED");
                }
            } catch (ExecutionException failed) {
                meter.failed(
                        failed.getCause() instanceof DotKvException failure
                                ? failure.code().name()
                                : "UNKNOWN");
            }
        }
        long nanos = Math.max(1, System.nanoTime() - start);
        return new BenchResult(
                meter.reads(), meter.writes(), meter.errors(), nanos, OptionalDouble.empty(), OptionalDouble.empty());
    }

    private static boolean send(Mode mode, Target target, List<BenchOperation> group)
            throws ExecutionException, InterruptedException {
        if (mode == Mode.BATCH) {
            return target.sendBatch(group).toCompletableFuture().get();
        }
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (BenchOperation operation : group) {
            calls.add(target.send(operation).toCompletableFuture());
            if (mode == Mode.SEQUENTIAL) {
                var _ = calls.getLast().get();
            }
        }
        // Also after a failure, the next group waits for all calls.
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).get();
        return calls.stream().allMatch(CompletableFuture::join);
    }

    private boolean isRead() {
        return settings.workload() == Workload.GET;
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
