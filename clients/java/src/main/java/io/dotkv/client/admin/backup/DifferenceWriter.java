package io.dotkv.client.admin.backup;

import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.PartitionManifest;
import io.dotkv.proto.storage.v1.Leaf;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the difference between a snapshot and the previous backup of its partition. One thread. */
final class DifferenceWriter {
    private final BackupCursor previous;
    private final OutputStream out;
    private final PartitionManifest.Builder counts = PartitionManifest.newBuilder();
    private @Nullable BackupRow old;

    DifferenceWriter(BackupCursor previous, OutputStream out) throws IOException {
        this.previous = previous;
        this.out = out;
        this.old = previous.next();
    }

    /**
     * Takes the next row of the snapshot. Returns false if it is abridged and the previous backup lacks one of its
     * leaves. That happens when the previous snapshot had a delete that was never acknowledged and is lost.
     */
    boolean add(BackupRow row) throws IOException {
        while (old != null && BackupCursor.ORDER.compare(old.getKey(), row.getKey()) < 0) {
            delete(old);
        }
        List<Leaf> before = List.of();
        if (old != null && old.getKey().equals(row.getKey())) {
            before = old.getLeavesList();
            old = previous.next();
        }
        List<Leaf> leaves = row.getAbridged() ? select(before, row) : row.getLeavesList();
        if (leaves.size() < row.getLeavesCount()) {
            return false;
        }
        counts.setRows(counts.getRows() + 1);
        if (!leaves.equals(before)) {
            row.toBuilder()
                    .clearAbridged()
                    .clearLeaves()
                    .addAllLeaves(leaves)
                    .build()
                    .writeDelimitedTo(out);
            counts.setStored(counts.getStored() + 1);
        }
        return true;
    }

    /** The leaves that an abridged row names. Both ascend by dot. */
    private static List<Leaf> select(List<Leaf> before, BackupRow abridged) {
        List<Leaf> found = new ArrayList<>();
        for (int index = 0; index < before.size() && found.size() < abridged.getLeavesCount(); index++) {
            Leaf leaf = before.get(index);
            Leaf wanted = abridged.getLeaves(found.size());
            if (leaf.getDot().equals(wanted.getDot()) && leaf.getTime() == wanted.getTime()) {
                found.add(leaf);
            }
        }
        return found;
    }

    /** The snapshot is complete. Returns the numbers of rows. */
    PartitionManifest.Builder finish() throws IOException {
        while (old != null) {
            delete(old);
        }
        return counts;
    }

    private void delete(BackupRow gone) throws IOException {
        BackupRow.newBuilder().setKey(gone.getKey()).build().writeDelimitedTo(out);
        counts.setDeleted(counts.getDeleted() + 1);
        old = previous.next();
    }
}
