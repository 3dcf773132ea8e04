package io.dotkv.replication.backup.grpc;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.BeginInstantRequest;
import io.dotkv.proto.backup.v1.BeginInstantResponse;
import io.dotkv.proto.backup.v1.BeginRestoreRequest;
import io.dotkv.proto.backup.v1.BeginRestoreResponse;
import io.dotkv.proto.backup.v1.DescribeSourceRequest;
import io.dotkv.proto.backup.v1.DescribeSourceResponse;
import io.dotkv.proto.backup.v1.KeepInstantRequest;
import io.dotkv.proto.backup.v1.KeepInstantResponse;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotResponse;
import io.dotkv.proto.backup.v1.RecordBackupRequest;
import io.dotkv.proto.backup.v1.RecordBackupResponse;
import io.dotkv.proto.backup.v1.RestoreRowsRequest;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.replication.grpc.stream.AnswerStream;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.wire.AlgebraCodec;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Offers backups and restores over gRPC. */
public record BackupGrpcService(Rpcs rpcs) implements BindableService {

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(BackupServiceGrpc.getServiceDescriptor())
                .addMethod(BackupServiceGrpc.getDescribeSourceMethod(), rpcs.unary(this::describeSource))
                .addMethod(BackupServiceGrpc.getBeginInstantMethod(), rpcs.unary(this::beginInstant))
                .addMethod(BackupServiceGrpc.getKeepInstantMethod(), rpcs.unary(this::keepInstant))
                .addMethod(BackupServiceGrpc.getReadSnapshotMethod(), rpcs.streaming(this::readSnapshot))
                .addMethod(BackupServiceGrpc.getRecordBackupMethod(), rpcs.unary(this::recordBackup))
                .addMethod(BackupServiceGrpc.getBeginRestoreMethod(), rpcs.unary(this::beginRestore))
                .addMethod(BackupServiceGrpc.getRestoreRowsMethod(), rpcs.unary(this::restoreRows))
                .build();
    }

    private Decoded<?, DescribeSourceResponse> describeSource(DescribeSourceRequest request, long deadlineNanos) {
        return Decoded.read(new BackupOperation.DescribeSource(deadlineNanos), BackupCodec::encode);
    }

    private Decoded<?, BeginInstantResponse> beginInstant(BeginInstantRequest request, long deadlineNanos) {
        return Decoded.read(
                new BackupOperation.BeginInstant(request.getClusterId(), deadlineNanos), BackupCodec::encode);
    }

    private Decoded<?, KeepInstantResponse> keepInstant(KeepInstantRequest request, long deadlineNanos) {
        Operation<BackupOperation.InstantState> keep;
        try {
            keep = BackupCodec.decode(request, deadlineNanos);
        } catch (MalformedException e) {
            keep = BackupCodec.invalid(e, Access.Role.OPERATE);
        }
        return Decoded.read(
                keep,
                state -> KeepInstantResponse.newBuilder()
                        .setKept(state == BackupOperation.InstantState.KEPT)
                        .setLost(state == BackupOperation.InstantState.LOST)
                        .build());
    }

    private Decoded<?, ReadSnapshotResponse> readSnapshot(
            ReadSnapshotRequest request, AnswerStream<ReadSnapshotResponse> out) {
        Operation<BackupOperation.Snapshot> read;
        try {
            DotSet since = AlgebraCodec.decode(request.getSince());
            read = new BackupOperation.ReadSnapshot(
                    request.getClusterId(),
                    request.getPartition(),
                    request.getAttempt(),
                    request.getInstant() == 0
                            ? null
                            : new BackupOperation.Pinned(request.getInstant(), new NodeId(request.getNode())),
                    rows -> send(out, BackupCodec.encode(rows, since)));
        } catch (MalformedException | IllegalArgumentException e) {
            read = BackupCodec.invalid(e, Access.Role.OPERATE);
        }
        return Decoded.read(read, end -> BackupCodec.encode(end, request.getMaxFormat()));
    }

    /** Completes with whether further rows can be sent. The storage limits each wait. */
    private static CompletionStage<Boolean> send(AnswerStream<ReadSnapshotResponse> out, ReadSnapshotResponse rows) {
        return out.space()
                .reserve(rows.getSerializedSize())
                .thenCompose(isGranted -> {
                    if (!isGranted) {
                        out.giveUp(AnswerSpace.refusal("The snapshot"));
                    }
                    return out.send(rows);
                })
                .thenApply(isOpen -> {
                    if (isOpen) {
                        out.space().release();
                    }
                    return isOpen;
                });
    }

    private Decoded<?, RecordBackupResponse> recordBackup(RecordBackupRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The record of the backup");
        long startedMillis = TimeCodec.millis("started", request.getStarted(), check);
        return Decoded.read(
                check.passed(new BackupOperation.RecordBackup(request.getClusterId(), startedMillis, deadlineNanos)),
                _ -> RecordBackupResponse.getDefaultInstance());
    }

    private Decoded<?, BeginRestoreResponse> beginRestore(BeginRestoreRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The restore");
        RestoreJob job = BackupCodec.decode(request.getRestore(), check);
        return Decoded.read(
                check.passed(new BackupOperation.BeginRestore(job, deadlineNanos)),
                target -> BeginRestoreResponse.newBuilder()
                        .setClusterId(target.clusterId())
                        .setMaxFormat(target.maxFormat())
                        .build());
    }

    private Decoded<?, RestoreRowsResponse> restoreRows(RestoreRowsRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The restore");
        RestoreJob job = BackupCodec.decode(request.getRestore(), check);
        Operation<BackupOperation.Restored> restore;
        try {
            List<KeyedRow> rows = check.isValid() ? BackupCodec.decode(request.getRowsList()) : List.of();
            restore = check.passed(new BackupOperation.RestoreRows(
                    job, request.getClusterId(), request.getPartition(), rows, request.getLast(), deadlineNanos));
        } catch (MalformedException | IllegalArgumentException e) {
            restore = BackupCodec.invalid(e, Access.Role.ADMIN);
        }
        return Decoded.read(restore, BackupCodec::encode);
    }
}
