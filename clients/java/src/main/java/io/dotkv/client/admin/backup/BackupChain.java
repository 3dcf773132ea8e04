package io.dotkv.client.admin.backup;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.BackupRow;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.ZipException;

/**
 * A backup and those that it continues, with the checksums of all files checked. It holds the whole manifest of the
 * newest one only. Any thread.
 */
public final class BackupChain {
    private final BackupStore store;
    private final StoredBackup newest;
    private final List<Backup> summaries;

    /** What a partition has. */
    record Contents(long rows, int largestRowBytes) {}

    private BackupChain(BackupStore store, StoredBackup newest, List<Backup> summaries) {
        this.store = store;
        this.newest = newest;
        this.summaries = summaries;
    }

    /** The chain that ends with a backup; with 0, with the newest. Reads all of its files once. */
    static BackupChain of(BackupStore store, int number) throws IOException {
        StoredBackup newest = store.read(number);
        List<Backup> summaries = new ArrayList<>();
        for (StoredBackup backup = newest; ; backup = store.parentOf(backup)) {
            check(store, backup);
            summaries.add(backup.summary());
            if (backup.manifest().getParentId().isEmpty()) {
                return new BackupChain(store, newest, List.copyOf(summaries));
            }
        }
    }

    private static void check(BackupStore store, StoredBackup backup) throws IOException {
        for (int partition = 0; partition < backup.manifest().getPartitionsCount(); partition++) {
            String name = BackupStore.partitionFile(partition);
            String sha256 =
                    store.file(backup.number(), name).hash(Hashing.sha256()).toString();
            if (!sha256.equals(backup.manifest().getPartitions(partition).getSha256())) {
                throw store.damaged(backup.number(), name, "its checksum is wrong");
            }
        }
    }

    /** The backup that a restore of this chain brings back. */
    public Backup newest() {
        return summaries.get(0);
    }

    /** All its backups, the newest first. */
    public List<Backup> backups() {
        return summaries;
    }

    StoredBackup stored() {
        return newest;
    }

    BackupManifest manifest() {
        return newest.manifest();
    }

    /**
     * Reads all rows as a restore does, and checks their order and number.
     *
     * @throws BackupException if the backup is damaged
     */
    public void verify() throws IOException {
        verify(RowVerifier.NONE, BackupListener.NONE);
    }

    /** The same with a further check of each row. */
    public void verify(RowVerifier check, BackupListener listener) throws IOException {
        int partitions = manifest().getPartitionsCount();
        for (int partition = 0; partition < partitions; partition++) {
            listener.partitions(partition, partitions);
            listener.rows(verify(partition, check, key -> true).rows());
        }
    }

    /** @param isChecked which keys the check gets */
    Contents verify(int partition, RowVerifier check, Predicate<ByteString> isChecked) throws IOException {
        long count = 0;
        int largestBytes = 0;
        try (BackupCursor rows = rows(partition)) {
            for (BackupRow row = rows.next(); row != null; row = rows.next()) {
                Optional<String> refusal =
                        isChecked.test(row.getKey()) ? check.refusalOf(row.toByteArray()) : Optional.empty();
                if (refusal.isPresent()) {
                    throw damaged(partition, "it, or a file that it continues, has " + refusal.get());
                }
                count++;
                largestBytes = Math.max(largestBytes, row.getSerializedSize());
            }
        } catch (InvalidProtocolBufferException | ZipException | EOFException e) {
            throw damaged(partition, "it, or a file that it continues, cannot be decoded (" + e.getMessage() + ")");
        }
        if (count != newest.manifest().getPartitions(partition).getRows()) {
            throw damaged(partition, "it has a wrong number of rows");
        }
        return new Contents(count, largestBytes);
    }

    /** The rows of a partition at the newest backup. */
    BackupCursor rows(int partition) throws IOException {
        List<ByteSource> files = new ArrayList<>();
        for (Backup backup : summaries) {
            files.add(store.file(backup.number(), BackupStore.partitionFile(partition)));
        }
        return new BackupCursor(files);
    }

    private BackupException damaged(int partition, String why) {
        return store.damaged(newest.number(), BackupStore.partitionFile(partition), why);
    }
}
