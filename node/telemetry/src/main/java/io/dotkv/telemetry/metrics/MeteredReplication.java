package io.dotkv.telemetry.metrics;

import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContentResult;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReadResult;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.ScanResult;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubResult;
import io.dotkv.replication.api.WriteResult;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Measures each operation on a key, whether it came as a call, in a pipeline or in a batch. */
final class MeteredReplication implements Replication {
    private final Replication replication;
    private final DoubleHistogram duration;
    private final Map<Series, Attributes> labels = new ConcurrentHashMap<>();

    private record Series(String operation, Consistency level, String outcome) {
        Attributes labels() {
            return Metrics.labels(
                    Metrics.label("operation", operation),
                    Metrics.label("level", level),
                    Metrics.label("outcome", outcome));
        }
    }

    MeteredReplication(Replication replication, Metrics metrics) {
        this.replication = replication;
        this.duration = metrics.histogram(
                "dotkv.request.duration",
                "s",
                "Time to coordinate an operation, also one in a pipeline or batch.",
                Metrics.SECONDS);
    }

    @Override
    public CompletionStage<WriteResult> write(Operation.Write write) {
        return measure(write.verb(), write, Replication::write, result -> switch (result) {
            case WriteResult.Applied _ -> "ok";
            case WriteResult.NotApplied _ -> "failed";
            case WriteResult.Unknown _ -> "unknown";
        });
    }

    @Override
    public CompletionStage<ReadResult> read(Operation.Read read) {
        return measure("get", read, Replication::read, result -> result instanceof ReadResult.Failed ? "failed" : "ok");
    }

    @Override
    public CompletionStage<ContentResult> content(Operation.Read read) {
        return measure(
                "read", read, Replication::content, result -> result instanceof ContentResult.Failed ? "failed" : "ok");
    }

    @Override
    public CompletionStage<ScanResult> scan(Operation.Scan scan) {
        return measure(
                "scan", scan, Replication::scan, result -> result instanceof ScanResult.Failed ? "failed" : "ok");
    }

    @Override
    public CompletionStage<ScrubResult> scrub(ScrubJob job, ScrubListener listener) {
        return replication.scrub(job, listener);
    }

    /** Returns the stage of the layer itself, so that a cancellation reaches it. */
    private <O extends Operation, R> CompletionStage<R> measure(
            String name,
            O operation,
            BiFunction<Replication, O, CompletionStage<R>> call,
            Function<R, String> outcome) {
        long startNanos = System.nanoTime();
        CompletionStage<R> stage = call.apply(replication, operation);
        var _ = stage.whenComplete((result, error) -> {
            Series series = new Series(name, operation.level(), error == null ? outcome.apply(result) : "cancelled");
            duration.record(Metrics.secondsSince(startNanos), labels.computeIfAbsent(series, Series::labels));
        });
        return stage;
    }
}
