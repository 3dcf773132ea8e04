package io.dotkv.simulation.machine;

import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.simulation.history.AnsweredRequest;
import io.dotkv.simulation.history.TraceText;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The replication layer of a node as clients use it. It records times. */
final class ObservedReplication implements Replication {
    private static final long MOMENT_NANOS = SimulationContext.SECOND;

    private final Replication replication;
    private final SimulatedNode node;
    private final NodeProcess process;
    private final SimulationContext context;

    ObservedReplication(Replication replication, SimulatedNode node, NodeProcess process, SimulationContext context) {
        this.replication = replication;
        this.node = node;
        this.process = process;
        this.context = context;
    }

    private <T> CompletionStage<Result<T>> timed(
            Operation.Coordinated operation, String what, CompletionStage<Result<T>> result) {
        long beganNanos = context.time().monotonicNanos();
        boolean[] ended = {false};
        var _ = result.whenComplete((any, failure) -> {
            ended[0] = true;
            if (any != null) {
                context.answered(new AnsweredRequest(
                        what + " through " + node.id(),
                        node.region(),
                        operation,
                        context.time().monotonicNanos() - beganNanos,
                        any));
            }
            if (failure != null && !(failure instanceof CancellationException)) {
                context.defect(what + " through " + node.id() + " failed by a defect: " + failure);
            }
        });
        if (!ended[0]) {
            long leftNanos = operation.deadlineNanos() - process.clock().monotonicNanos();
            // A task of the process itself, so that a pause puts this off as it does the answer.
            process.scheduler()
                    .schedule(
                            () -> {
                                if (!ended[0] && !process.wasPausedWithin(2 * MOMENT_NANOS)) {
                                    context.late(what + " through " + node.id() + " has not ended");
                                }
                            },
                            Math.max(0, leftNanos) + MOMENT_NANOS);
        }
        return result;
    }

    @Override
    public CompletionStage<Result<AppliedWrite>> write(Operation.Write write) {
        Consumer<Result<AppliedWrite>> observer = context.received(node, write);
        CompletionStage<Result<AppliedWrite>> result = replication.write(write);
        var _ = result.thenAccept(observer);
        return timed(write, "write " + write.requestId(), result);
    }

    @Override
    public CompletionStage<Result<PlainValues>> read(Operation.Read read) {
        return timed(read, "a read of " + TraceText.of(read.key()), replication.read(read));
    }

    @Override
    public CompletionStage<Result<KeyContent>> content(Operation.Read read) {
        return timed(read, "a read of all of " + TraceText.of(read.key()), replication.content(read));
    }

    @Override
    public CompletionStage<Result<ScanPage>> scan(Operation.Scan scan) {
        return timed(scan, "a scan", replication.scan(scan));
    }

    @Override
    public CompletionStage<Result<ScrubReport>> scrub(ScrubJob order, ScrubListener watcher) {
        return replication.scrub(order, watcher);
    }
}
