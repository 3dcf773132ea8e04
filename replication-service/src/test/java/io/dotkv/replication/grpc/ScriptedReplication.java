package io.dotkv.replication.grpc;

import io.dotkv.kernel.Key;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.ReplicationAdmin;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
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

/** A replication layer that answers when the test says so. Any thread. */
public final class ScriptedReplication implements Replication, ReplicationAdmin {
    public final BlockingQueue<Operation> asked = new LinkedBlockingQueue<>();
    final Map<String, CompletableFuture<Result<AppliedWrite>>> writes = new ConcurrentHashMap<>();
    public final CompletableFuture<Result<PlainValues>> read = new CompletableFuture<>();
    final CompletableFuture<Result<KeyContent>> content = new CompletableFuture<>();
    public final CompletableFuture<Result<ScanPage>> scan = new CompletableFuture<>();

    public final BlockingQueue<ScrubJob> scrubs = new LinkedBlockingQueue<>();
    public final List<ScrubReport> scrubReports = new ArrayList<>();
    public final CompletableFuture<Result<ScrubReport>> scrub = new CompletableFuture<>();

    final BlockingQueue<Optional<ConvergenceGoal>> goals = new LinkedBlockingQueue<>();
    final CompletableFuture<Void> pulled = new CompletableFuture<>();
    final CompletableFuture<Result<ConvergenceReport>> convergence = new CompletableFuture<>();
    final CompletableFuture<Result<KeyExplanation>> explanation = new CompletableFuture<>();

    /** Where the answer to the write with that request id is put. */
    public CompletableFuture<Result<AppliedWrite>> writeOf(String requestId) {
        return writes.computeIfAbsent(requestId, id -> new CompletableFuture<>());
    }

    @Override
    public CompletionStage<Result<AppliedWrite>> write(Operation.Write write) {
        asked.add(write);
        return writeOf(write.requestId());
    }

    @Override
    public CompletionStage<Result<PlainValues>> read(Operation.Read read) {
        asked.add(read);
        return this.read;
    }

    @Override
    public CompletionStage<Result<KeyContent>> content(Operation.Read read) {
        asked.add(read);
        return content;
    }

    @Override
    public CompletionStage<Result<ScanPage>> scan(Operation.Scan scan) {
        asked.add(scan);
        return this.scan;
    }

    @Override
    public CompletionStage<Result<ScrubReport>> scrub(ScrubJob order, ScrubListener watcher) {
        scrubs.add(order);
        scrubReports.forEach(watcher::heard);
        return scrub;
    }

    @Override
    public CompletionStage<Result<KeyExplanation>> explain(Key key) {
        return explanation;
    }

    @Override
    public List<ReplicationStatus.PeerStatus> pulls() {
        return List.of();
    }

    @Override
    public CompletionStage<Void> pullNow() {
        return pulled;
    }

    @Override
    public CompletionStage<Result<ConvergenceReport>> converge(Optional<ConvergenceGoal> goal) {
        goals.add(goal);
        return convergence;
    }
}
