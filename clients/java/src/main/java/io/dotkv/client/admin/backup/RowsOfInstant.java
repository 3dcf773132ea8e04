package io.dotkv.client.admin.backup;

import io.dotkv.client.admin.storage.StoredRow;
import io.dotkv.client.internal.LeafMaker;
import io.dotkv.client.internal.Messages;
import io.dotkv.proto.backup.v1.DescribeSourceResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** The rows that a backup would save, which the homes keep until this is closed. One thread; calls block. */
public final class RowsOfInstant implements AutoCloseable {
    private final BackupInstant instant;
    private final int partitions;

    private RowsOfInstant(BackupInstant instant, int partitions) {
        this.instant = instant;
        this.partitions = partitions;
    }

    static Optional<RowsOfInstant> begin(BackupTransfer asker, BackupTransfer calls) {
        DescribeSourceResponse source = asker.describe();
        BackupInstant instant = BackupInstant.begin(asker, calls, source.getClusterId(), true);
        if (!instant.exists()) {
            instant.close();
            return Optional.empty();
        }
        return Optional.of(new RowsOfInstant(instant, source.getPartitions()));
    }

    /** By the clock of a node. */
    public Instant time() {
        return instant.time();
    }

    /**
     * Passes on the rows of one partition after the other, in the form and order of {@code BackupRow} in {@code
     * backup.proto}. Call it once.
     *
     * @throws io.dotkv.client.call.NotAppliedException if a home has lost the instant, as by a restart
     */
    public void read(Consumer<StoredRow> taker) throws IOException {
        try {
            for (int partition = 0; partition < partitions; partition++) {
                instant.readOnce(partition, row -> {
                    taker.accept(new StoredRow(
                            Messages.bytes(row.getKey()), LeafMaker.leaves(row.getLeavesList(), StoredRow.Leaf::new)));
                    return true;
                });
            }
        } catch (BackupInstant.LostException lost) {
            throw lost.toFailure();
        }
    }

    @Override
    public void close() {
        instant.close();
    }
}
