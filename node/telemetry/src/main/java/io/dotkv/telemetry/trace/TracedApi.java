package io.dotkv.telemetry.trace;

import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.opentelemetry.api.trace.SpanContext;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Gives each operation its span, and logs those that were slow. It reads the request id and the consistency level, and
 * nothing else of an operation. Streams are left out. Any thread.
 */
record TracedApi(NodeTracer tracer, SlowRequestLog slow, UnaryOperator<Consistency> levels, ClientApi next)
        implements ClientApi {

    @Override
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        if (operation.lasts() && !(operation instanceof LockOperation.Lock)) {
            return next.execute(context, operation);
        }
        // The others wait on purpose, or are for operators and nodes. They are traced only at the caller's wish.
        boolean isRoutine =
                !(operation.lasts() || operation instanceof AdminOperation || operation instanceof BackupOperation);
        long startNanos = slow.nowNanos();
        Span span = tracer.begin(context.name(), context.trace(), isRoutine);
        CompletionStage<Result<R>> running;
        try (var _ = span.enter()) {
            running = next.execute(context, operation);
        }
        CompletionStage<Result<R>> ended = running.whenComplete((result, error) -> {
            LoggingEventBuilder line = isRoutine ? slow.lineFor(startNanos) : null;
            if (line != null || span.isRecording()) {
                Result<?> summary = operation instanceof RunCommands ? RunCommands.summaryOf(result) : result;
                end(context, operation, Result.statusOf(summary, error), span, line);
            }
        });
        // The span ends before the answer, so that a client which asks for the trace at once finds it.
        return span.isRecording() ? Result.cancelling(running, ended.thenApply(Function.identity())) : running;
    }

    private void end(
            RequestContext context,
            Operation<?> operation,
            String status,
            Span span,
            @Nullable LoggingEventBuilder line) {
        String level = levelOf(operation);
        if (span instanceof RecordedSpan recorded) {
            recorded.set("dotkv.request_id", operation.requestId());
            recorded.set("dotkv.consistency", level);
            recorded.end(status);
        }
        if (line != null) {
            SpanContext trace = NodeTracer.parse(span.isRecording() ? span.context() : context.trace());
            line.addKeyValue("rpc", context.name())
                    .addKeyValue("status", status)
                    .addKeyValue("consistency", level)
                    .addKeyValue("request_id", operation.requestId())
                    .addKeyValue("peer", context.peer().get())
                    .addKeyValue("trace_id", trace.isValid() ? trace.getTraceId() : "")
                    .log();
        }
    }

    private String levelOf(Operation<?> operation) {
        return switch (operation) {
            case RunCommands commands -> levels.apply(commands.level()).name();
            case Operation.Coordinated onKeys -> levels.apply(onKeys.level()).name();
            case Operation.ReadContent(Operation.Read read, var _, var _) ->
                levels.apply(read.level()).name();
            case BatchOperation.CombineSets sets
            when !sets.sets().isEmpty() -> levelOf(sets.parts().getFirst());
            default -> "";
        };
    }
}
