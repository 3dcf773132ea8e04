package io.dotkv.replication.backup.grpc;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.BeginRestoreRequest;
import io.dotkv.proto.backup.v1.BeginRestoreResponse;
import io.dotkv.proto.backup.v1.DescribeSourceRequest;
import io.dotkv.proto.backup.v1.DescribeSourceResponse;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotResponse;
import io.dotkv.proto.backup.v1.RecordBackupRequest;
import io.dotkv.proto.backup.v1.RecordBackupResponse;
import io.dotkv.proto.backup.v1.RestoreRowsRequest;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.backup.Backups;
import io.dotkv.replication.backup.SnapshotReader;
import io.dotkv.replication.feed.AnswerSpace;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.replication.grpc.stream.AnswerStream;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.storage.grpc.codec.AlgebraCodec;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/** Offers backups and restores over gRPC. Handlers never block. */
public final class BackupGrpcService extends BackupServiceGrpc.BackupServiceImplBase {
    /** Snapshots count as pulls at the replicas, and must leave room for those of peers. */
    private static final int MAX_SNAPSHOTS = 4;

    private final Backups backups;
    private final Clock clock;
    private final StreamBudget budget;
    private final ReplicationGrpcSettings settings;
    private final Semaphore snapshots = new Semaphore(MAX_SNAPSHOTS);

    public BackupGrpcService(Backups backups, Clock clock, StreamBudget budget, ReplicationGrpcSettings settings) {
        this.budget = budget;
        this.backups = backups;
        this.clock = clock;
        this.settings = settings;
    }

    @Override
    public void describeSource(DescribeSourceRequest request, StreamObserver<DescribeSourceResponse> out) {
        Rpcs.read(out, () -> backups.describe(deadlineNanos()), BackupCodec::encode);
    }

    @Override
    public void readSnapshot(ReadSnapshotRequest request, StreamObserver<ReadSnapshotResponse> out) {
        AnswerStream<ReadSnapshotResponse> stream = new AnswerStream<>(out, budget);
        DotSet since;
        try {
            since = AlgebraCodec.decode(request.getSince());
        } catch (MalformedException e) {
            stream.fail(BackupCodec.invalid(e));
            return;
        }
        if (!snapshots.tryAcquire()) {
            stream.fail(FailureMessages.overloaded("The backup", "too many snapshots"));
            return;
        }
        var _ = backups.snapshot(
                        request.getClusterId(),
                        request.getPartition(),
                        request.getAttempt(),
                        rows -> send(stream, BackupCodec.encode(rows, since)))
                .whenComplete((result, error) -> {
                    snapshots.release();
                    switch (result) {
                        case Result.Done<SnapshotReader.End>(SnapshotReader.End end) ->
                            stream.finish(BackupCodec.encode(end));
                        case Result.Failed<SnapshotReader.End> failed -> stream.fail(failed.failure());
                        case null -> stream.fail(new Failure(Failure.Reason.INTERNAL, "The snapshot failed: " + error));
                    }
                });
    }

    /** Completes when the next rows can be sent, and fails when the stream is over. The storage limits each wait. */
    private static CompletionStage<?> send(AnswerStream<ReadSnapshotResponse> stream, ReadSnapshotResponse rows) {
        return stream.space()
                .reserve(rows.getSerializedSize())
                .thenCompose(isGranted -> {
                    if (!isGranted) {
                        stream.fail(AnswerSpace.refusal("The snapshot"));
                    }
                    return stream.send(rows);
                })
                .thenAccept(isOpen -> {
                    if (!isOpen) {
                        throw new CancellationException("the stream of the snapshot is over");
                    }
                    stream.space().release();
                });
    }

    @Override
    public void recordBackup(RecordBackupRequest request, StreamObserver<RecordBackupResponse> out) {
        Rpcs.read(
                out,
                () -> {
                    RequestCheck check = new RequestCheck("The record of the backup");
                    long startedMillis = TimeCodec.millis("started", request.getStarted(), check);
                    check.passed();
                    return backups.record(request.getClusterId(), startedMillis, deadlineNanos());
                },
                isNewest -> RecordBackupResponse.getDefaultInstance());
    }

    @Override
    public void beginRestore(BeginRestoreRequest request, StreamObserver<BeginRestoreResponse> out) {
        Rpcs.read(
                out,
                () -> backups.begin(BackupCodec.decode(request.getRestore()), deadlineNanos()),
                clusterId -> BeginRestoreResponse.newBuilder()
                        .setClusterId(clusterId)
                        .build());
    }

    @Override
    public void restoreRows(RestoreRowsRequest request, StreamObserver<RestoreRowsResponse> out) {
        Rpcs.read(
                out,
                () -> backups.restore(
                        BackupCodec.decode(request.getRestore()),
                        request.getClusterId(),
                        request.getPartition(),
                        BackupCodec.decode(request.getRowsList()),
                        deadlineNanos()),
                BackupCodec::encode);
    }

    private long deadlineNanos() {
        return Rpcs.deadlineNanos(clock, settings, 0);
    }
}
