package io.dotkv.replication.grpc;

import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

/** A client API that answers when the test says so. Any thread. */
final class ScriptedReplication implements ClientApi {

    final BlockingQueue<Operation<?>> asked = new LinkedBlockingQueue<>();
    final List<ScrubReport> scrubReports = new ArrayList<>();
    final CompletableFuture<Result<ScrubReport>> scrub = new CompletableFuture<>();
    final CompletableFuture<Result<ConvergenceReport>> convergence = new CompletableFuture<>();
    final CompletableFuture<Result<KeyExplanation>> explanation = new CompletableFuture<>();
    final CompletableFuture<Result<Boolean>> session = new CompletableFuture<>();
    final BlockingQueue<ScrubJob> scrubs = new LinkedBlockingQueue<>();
    final BlockingQueue<Optional<ConvergenceGoal>> goals = new LinkedBlockingQueue<>();
    private final Map<String, CompletableFuture<Result<AppliedWrite>>> writes = new ConcurrentHashMap<>();

    /** Where the answer to the write with that request id is put. */
    CompletableFuture<Result<AppliedWrite>> writeOf(String requestId) {
        return writes.computeIfAbsent(requestId, id -> new CompletableFuture<>());
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        return (CompletionStage<Result<R>>) answer(operation);
    }

    private CompletionStage<?> answer(Operation<?> operation) {
        return switch (operation) {
            case Operation.Invalid<?> invalid -> Result.refused(invalid.failure());
            case Operation.Session _ -> session;
            case Operation.Explain _ -> explanation;
            case AdminOperation.PullNow _ -> Result.done(true);
            case AdminOperation.Converge(var goal) -> {
                goals.add(goal);
                yield convergence;
            }
            case AdminOperation.Scrub(ScrubJob job, var progress) -> {
                scrubs.add(job);
                scrubReports.forEach(progress);
                yield scrub;
            }
            default -> {
                asked.add(operation);
                yield writeOf(operation.requestId());
            }
        };
    }
}
