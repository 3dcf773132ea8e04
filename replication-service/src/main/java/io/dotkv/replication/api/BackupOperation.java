package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.replication.api.Access.Role;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A step of a backup, which an operator may take, or of a restore, which takes an admin. */
public sealed interface BackupOperation<R> extends Operation<R> {
    /**
     * The row whose number is the start of the newest complete backup. Backups leave it out, like restores' progress.
     */
    Key LAST_BACKUP = KeySpace.RESTORES.row(Bytes.utf8("last backup"));

    @Override
    default List<Access> access() {
        return switch (this) {
            case DescribeSource _, BeginInstant _, KeepInstant _, ReadSnapshot _, RecordBackup _ ->
                List.of(Role.OPERATE.anywhere());
            case BeginRestore _, RestoreRows _ -> List.of(Role.ADMIN.anywhere());
        };
    }

    /** Describes this cluster. */
    record DescribeSource(long deadlineNanos) implements BackupOperation<Source> {}

    /**
     * A cluster as its backups record it.
     *
     * @param tokenBound above its fencing tokens
     */
    record Source(String clusterId, int partitions, long tokenBound, long rulesVersion, PartitionRules rules) {
        /** For a restore, which works under any rules of partitioning. */
        public Source(String clusterId, int partitions, long tokenBound) {
            this(clusterId, partitions, tokenBound, 0, PartitionRules.BY_KEY);
        }
    }

    /** Has the homes of the region pause together, and keep their rows of that instant. */
    record BeginInstant(String clusterId, long deadlineNanos) implements BackupOperation<PinnedInstant> {}

    /**
     * An instant whose rows the homes keep.
     *
     * @param id 0 if this cluster can have no instant at present
     * @param whyNone the reason for that
     * @param partitions the home and the clock of each, in order. Their rows are not known yet
     */
    record PinnedInstant(long id, long wallMillis, List<Snapshot> partitions, String whyNone) {}

    /** Has some homes keep the rows of an instant for another minute, or release them. */
    record KeepInstant(long id, List<NodeId> homes, boolean releases, long deadlineNanos)
            implements BackupOperation<InstantState> {}

    /** Whether the homes have the rows of an instant. */
    enum InstantState {
        KEPT,
        /** A home has not answered. */
        UNKNOWN,
        LOST
    }

    /** The rows that a home keeps of an instant. */
    record Pinned(long id, NodeId home) {}

    /**
     * Passes all rows of a partition to a taker. They count only if the result is done.
     *
     * @param attempt selects the preferred replica
     * @param pinned null for the present rows
     * @param taker completes with true when more rows may follow, and with false when the client is gone
     */
    record ReadSnapshot(
            String clusterId,
            int partition,
            int attempt,
            @Nullable Pinned pinned,
            Function<List<KeyedRow>, CompletionStage<Boolean>> taker)
            implements BackupOperation<Snapshot> {

        @Override
        public boolean lasts() {
            return true;
        }
    }

    /**
     * A complete snapshot, which has what was acknowledged before this wall time.
     *
     * @param format of backups, the lowest that holds its rows
     * @param region the only region whose acknowledged writes it is sure to have; empty if it has those of all
     */
    record Snapshot(
            NodeId node, long wallMillis, DotSet clock, boolean hasLargeCollections, int format, String region) {}

    /** Notes a complete backup of this cluster. Returns whether it is the newest. */
    record RecordBackup(String clusterId, long startedMillis, long deadlineNanos) implements BackupOperation<Boolean> {}

    /** Registers a restore, and raises the fencing tokens above those of its source.  */
    record BeginRestore(RestoreJob job, long deadlineNanos) implements BackupOperation<RestoreTarget> {}

    /**
     * The cluster that a restore writes.
     *
     * @param maxFormat of backups, the highest that all its nodes take
     */
    record RestoreTarget(String clusterId, int maxFormat) {}

    /**
     * Restores the next rows of a partition of the backup, at least one and ascending.
     *
     * @param isLast whether the partition has no further ones
     */
    record RestoreRows(
            RestoreJob job, String clusterId, int partition, List<KeyedRow> rows, boolean isLast, long deadlineNanos)
            implements BackupOperation<Restored> {}

    /**
     * The result of restoring some rows.
     *
     * @param doneUpTo the rows up to this key need not be sent
     */
    record Restored(List<RestoreResult> rows, Bytes doneUpTo) {}
}
