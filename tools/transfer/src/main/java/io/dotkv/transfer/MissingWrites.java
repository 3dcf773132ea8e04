package io.dotkv.transfer;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ReplicaClocks;
import io.dotkv.client.admin.storage.StoredRow;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the keys of a node's storage with a value that none of some other replicas had. */
record MissingWrites(ReplicaClocks clocks) {
    private static final int PAGE_ROWS = 1_000;

    /** Reads the file that {@code dotkv cluster give-up} has written. */
    static MissingWrites read(Path file) {
        try {
            return new MissingWrites(ReplicaClocks.parse(Files.readString(file)));
        } catch (IOException unreadable) {
            throw new UsageException("--missing-from: " + file + " does not exist, or cannot be read as text");
        } catch (IllegalArgumentException malformed) {
            throw new UsageException("--missing-from: " + file + " is not a file of \"dotkv cluster give-up\": "
                    + malformed.getMessage());
        }
    }

    /** With the rules of partitioning under which a node has stored its rows. A node without that call has no rules. */
    MissingWrites at(DotKv db) {
        try {
            return new MissingWrites(clocks.partitionedAs(db.admin().cluster().databases()));
        } catch (DotKvException failure) {
            if (failure.code() != ErrorCode.UNIMPLEMENTED) {
                throw failure;
            }
            return this;
        }
    }

    /** Whether the row of a key, or an element of its large collection, has such a value. */
    boolean isIn(StoredRow row, boolean hasLargeCollection, LocalScan scan) {
        if (isIn(row.key(), row)) {
            return true;
        }
        if (!hasLargeCollection) {
            return false;
        }
        Key owner = new Key(io.dotkv.kernel.Bytes.wrap(row.key().toByteArray()));
        PageCursor<StoredRow> pages = scan.rows(LocalScan.bytes(ElementRows.prefixOf(owner)), PAGE_ROWS);
        while (pages.hasNext()) {
            if (pages.next().stream().anyMatch(element -> isIn(row.key(), element))) {
                return true;
            }
        }
        return false;
    }

    private boolean isIn(Bytes key, StoredRow row) {
        return row.leaves().stream().anyMatch(leaf -> !clocks.contains(key, leaf));
    }
}
