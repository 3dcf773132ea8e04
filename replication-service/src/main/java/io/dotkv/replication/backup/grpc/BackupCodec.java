package io.dotkv.replication.backup.grpc;

import com.google.protobuf.Timestamp;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.BeginInstantResponse;
import io.dotkv.proto.backup.v1.DescribeSourceResponse;
import io.dotkv.proto.backup.v1.KeepInstantRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotResponse;
import io.dotkv.proto.backup.v1.RestoreMode;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.proto.backup.v1.RestoreSpec;
import io.dotkv.proto.backup.v1.SnapshotEnd;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RestoreResult;
import io.dotkv.replication.backup.BackupFormat;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Converts the messages of backups and restores. Invalid ones are refused with an explanation. */
final class BackupCodec {
    private static final int MAX_ROWS = 256;
    private static final int MAX_HOMES = 65_536;
    private static final int MAX_TEXT_BYTES = 1024;

    private BackupCodec() {}

    static DescribeSourceResponse encode(BackupOperation.Source source) {
        DescribeSourceResponse.Builder message = DescribeSourceResponse.newBuilder();
        for (int database = 0; database < DatabaseKeys.COUNT; database++) {
            if (source.rules().of(database) != PartitionRule.KEY) {
                message.putPartitionBy(database, source.rules().of(database).toString());
            }
        }
        return message.setClusterId(source.clusterId())
                .setPartitions(source.partitions())
                .setTokenBound(source.tokenBound())
                .setRulesVersion(source.rulesVersion())
                .build();
    }

    static ReadSnapshotResponse encode(List<KeyedRow> rows, DotSet since) {
        ReadSnapshotResponse.Builder message = ReadSnapshotResponse.newBuilder();
        for (KeyedRow keyed : rows) {
            boolean isKnown = keyed.row().leaves().stream().allMatch(leaf -> leaf.isWithin(since))
                    && since.containsAll(keyed.row().context());
            BackupRow.Builder row = BackupRow.newBuilder()
                    .setKey(AlgebraCodec.encode(keyed.key().bytes()))
                    .setAbridged(isKnown);
            for (Leaf leaf : keyed.row().leaves()) {
                row.addLeaves(AlgebraCodec.encode(
                        isKnown ? new Leaf(leaf.dot(), Bytes.EMPTY, leaf.time(), Bytes.EMPTY) : leaf));
            }
            if (!keyed.row().context().isEmpty()) {
                row.setContext(AlgebraCodec.encode(keyed.row().context()));
            }
            message.addRows(row);
        }
        return message.build();
    }

    /** A client that does not know the format of the rows would write a lower one into its manifest. */
    static ReadSnapshotResponse encode(BackupOperation.Snapshot end, int maxFormat) throws FailureException {
        int format = end.format() > BackupFormat.COLLECTIONS ? end.format() : 0;
        if (Integer.compareUnsigned(format, maxFormat) > 0) {
            throw new FailureException(new Failure(
                    Failure.Reason.CHANGE_IMPOSSIBLE,
                    "The backup is incomplete: the cluster has data, such as streams or further databases, that needs backup format "
                            + format + ". Create the backup with the version of DotKV that the nodes run."));
        }
        return ReadSnapshotResponse.newBuilder()
                .setEnd(encode(end).setFormat(format))
                .build();
    }

    private static SnapshotEnd.Builder encode(BackupOperation.Snapshot end) {
        SnapshotEnd.Builder message = end.region().isEmpty()
                ? SnapshotEnd.newBuilder()
                : SnapshotEnd.newBuilder().setRegion(end.region());
        return message.setNode(end.node().name())
                .setTime(timeOf(end.wallMillis()))
                .setClock(AlgebraCodec.encode(end.clock()))
                .setHasLargeCollections(end.hasLargeCollections());
    }

    private static Timestamp.Builder timeOf(long wallMillis) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(wallMillis, 1000))
                .setNanos(Math.floorMod(wallMillis, 1000) * 1_000_000);
    }

    static BeginInstantResponse encode(BackupOperation.PinnedInstant instant) {
        BeginInstantResponse.Builder message =
                BeginInstantResponse.newBuilder().setInstant(instant.id()).setWhyNone(instant.whyNone());
        instant.partitions().forEach(partition -> message.addPartitions(encode(partition)));
        return (instant.id() == 0 ? message : message.setTime(timeOf(instant.wallMillis()))).build();
    }

    static BackupOperation.KeepInstant decode(KeepInstantRequest request, long deadlineNanos)
            throws MalformedException {
        if (request.getInstant() == 0 || request.getNodesCount() > MAX_HOMES) {
            throw new MalformedException("it names an instant, and at most " + MAX_HOMES + " nodes");
        }
        try {
            return new BackupOperation.KeepInstant(
                    request.getInstant(),
                    request.getNodesList().stream().distinct().map(NodeId::new).toList(),
                    request.getRelease(),
                    deadlineNanos);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    static RestoreRowsResponse encode(BackupOperation.Restored restored) {
        List<RestoreResult> rows = restored.rows();
        return RestoreRowsResponse.newBuilder()
                .setWritten(Collections.frequency(rows, RestoreResult.WRITTEN))
                .setEqual(Collections.frequency(rows, RestoreResult.EQUAL))
                .setKept(Collections.frequency(rows, RestoreResult.KEPT))
                .setExpired(Collections.frequency(rows, RestoreResult.EXPIRED))
                .setDoneBefore(Collections.frequency(rows, RestoreResult.DONE_BEFORE))
                .setSequences(Collections.frequency(rows, RestoreResult.SEQUENCE))
                .setSessions(Collections.frequency(rows, RestoreResult.SESSION))
                .setDoneUpTo(AlgebraCodec.encode(restored.doneUpTo()))
                .build();
    }

    static RestoreJob decode(RestoreSpec spec, RequestCheck check) {
        DescribeSourceResponse source = spec.getSource();
        check.name("backup_id", spec.getBackupId());
        check.name("source.cluster_id", source.getClusterId());
        Bytes prefix = check.value("prefix", spec.getPrefixBytes(), MAX_TEXT_BYTES);
        Bytes target = check.value("target", spec.getTargetBytes(), MAX_TEXT_BYTES);
        if (spec.getMode() == RestoreMode.RESTORE_MODE_UNSPECIFIED || spec.getMode() == RestoreMode.UNRECOGNIZED) {
            check.wrong("mode", "is ONCE, MISSING or OVERWRITE");
        }
        if (spec.getSequenceGap() < 0) {
            check.wrong("sequence_gap", "is below 2^63");
        }
        if (source.getTokenBound() >>> 62 != 0) {
            check.wrong("source.token_bound", "is below 2^62");
        }

        return new RestoreJob(
                spec.getBackupId(),
                new BackupOperation.Source(source.getClusterId(), source.getPartitions(), source.getTokenBound()),
                prefix,
                target,
                check.isValid() ? RestoreJob.Mode.valueOf(spec.getMode().name()) : RestoreJob.Mode.ONCE,
                spec.getSequenceGap());
    }

    static List<KeyedRow> decode(List<BackupRow> messages) throws MalformedException {
        if (messages.isEmpty() || messages.size() > MAX_ROWS) {
            throw new MalformedException("it has 1 to " + MAX_ROWS + " rows, not " + messages.size());
        }
        List<KeyedRow> rows = new ArrayList<>();
        for (BackupRow message : messages) {
            KeyedRow row = RestorableRows.decode(message);
            if (!rows.isEmpty() && rows.getLast().key().compareTo(row.key()) >= 0) {
                throw new MalformedException("its rows do not ascend by key");
            }
            rows.add(row);
        }
        return rows;
    }

    static <R> Operation<R> invalid(Exception cause, Access.Role role) {
        return new Operation.Invalid<>(
                new Failure(
                        Failure.Reason.INVALID_REQUEST,
                        "The request was refused and nothing was done: " + cause.getMessage() + "."),
                List.of(role.anywhere()));
    }
}
