package io.dotkv.telemetry.metrics;

import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubReport;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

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
    public CompletionStage<Result<AppliedWrite>> write(Operation.Write write) {
        return measure(write.verb(), write, Replication::write);
    }

    @Override
    public CompletionStage<Result<PlainValues>> read(Operation.Read read) {
        return measure("get", read, Replication::read);
    }

    @Override
    public CompletionStage<Result<KeyContent>> content(Operation.Read read) {
        return measure("read", read, Replication::content);
    }

    @Override
    public CompletionStage<Result<ScanPage>> scan(Operation.Scan scan) {
        return measure("scan", scan, Replication::scan);
    }

    @Override
    public CompletionStage<Result<ScrubReport>> scrub(ScrubJob job, ScrubListener listener) {
        return replication.scrub(job, listener);
    }

    /** Returns the stage of the layer itself, so that a cancellation reaches it. */
    private <O extends Operation, R> CompletionStage<Result<R>> measure(
            String name, O operation, BiFunction<Replication, O, CompletionStage<Result<R>>> call) {
        long startNanos = System.nanoTime();
        CompletionStage<Result<R>> stage = call.apply(replication, operation);
        var _ = stage.whenComplete((result, error) -> {
            Series series = new Series(
                    name,
                    operation.level(),
                    switch (result) {
                        case Result.Done<R> _ -> "ok";
                        case Result.NotApplied<R> _ -> "failed";
                        case Result.Unknown<R> _ -> "unknown";
                        case null -> "cancelled";
                    });
            duration.record(Metrics.secondsSince(startNanos), labels.computeIfAbsent(series, Series::labels));
        });
        return stage;
    }
}
