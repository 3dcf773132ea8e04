package io.dotkv.client.admin.backup;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.Retry;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Call;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.DescribeSourceResponse;
import io.dotkv.proto.backup.v1.PartitionManifest;
import io.dotkv.proto.backup.v1.RecordBackupRequest;
import io.dotkv.proto.security.v1.ExportPolicyRequest;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates a backup. Each finished partition is recorded in a small file, so that the backup can be resumed. The
 * manifest is written last and replaces these files. One thread.
 */
final class BackupWriter {
    private static final String PROGRESS = "progress";
    private static final String STARTED = "started.json";
    private static final int PARTITIONS_AT_ONCE = 2;
    private static final int MAX_INSTANTS = 5;

    private final BackupTransfer calls;
    private final boolean isIncremental;
    private final boolean resumes;
    private final boolean wantsInstant;

    BackupWriter(BackupTransfer calls, BackupOptions options) {
        this.calls = calls;
        this.isIncremental = options.isIncremental();
        this.resumes = options.resumes();
        this.wantsInstant = options.wantsInstant();
    }

    Backup to(Path path) throws IOException {
        boolean isTar = path.toString().endsWith(".tar");
        if (isTar && isIncremental) {
            throw new IllegalArgumentException("an incremental backup needs a folder; a tar file gets one full backup");
        }
        return announce(isTar ? toTar(path) : toFolder(path));
    }

    /** Writes a full backup as a {@link BackupStream}. What is written cannot be replaced, so it has one instant. */
    Backup to(OutputStream out) throws IOException {
        if (isIncremental || resumes) {
            throw new IllegalArgumentException("a stream gets one full backup, and cannot be resumed");
        }
        BackupManifest.Builder manifest = newManifest(calls.describe());
        policy().ifPresent(manifest::setPolicy);
        try (BackupInstant instant =
                BackupInstant.begin(calls, manifest.getSource().getClusterId(), wantsInstant)) {
            instant.noteIn(manifest);
            BackupManifest.Builder head = manifest.clone().setFormat(BackupStore.LATEST_FORMAT);
            head.getSourceBuilder().clearRulesVersion();
            StreamWriter stream = new StreamWriter(calls, instant, out);
            manifest.addAllPartitions(stream.write(head.build()));
            stream.end(finish(manifest));
        } catch (BackupInstant.LostException lost) {
            throw lost.toFailure();
        }
        return announce(new StoredBackup(1, manifest.build()));
    }

    private Backup announce(StoredBackup backup) {
        backup.manifest().getPartitionsList().stream()
                .map(partition -> partition.getSnapshot().getRegion())
                .filter(region -> !region.isEmpty())
                .distinct()
                .forEach(calls.listener()::ofOneRegion);
        record(backup.manifest());
        return backup.summary();
    }

    /** Tells the cluster of a complete backup. Nodes that know no such call have no metric of it either. */
    private void record(BackupManifest manifest) {
        RecordBackupRequest request = RecordBackupRequest.newBuilder()
                .setClusterId(manifest.getSource().getClusterId())
                .setStarted(manifest.getStarted())
                .build();
        try {
            Blocking.await(calls.caller()
                    .withRetry(Retry.ROUNDS)
                    .call(Call.read(BackupServiceGrpc.getRecordBackupMethod(), request)));
        } catch (DotKvException failure) {
            if (failure.code() != ErrorCode.UNIMPLEMENTED) {
                calls.listener().notRecorded(failure);
            }
        }
    }

    /** Adds a backup to a folder. */
    @SuppressWarnings("try")
    private StoredBackup toFolder(Path folder) throws IOException {
        try (FolderLock unused = FolderLock.of(folder)) {
            return create(folder);
        }
    }

    /** Creates a backup in a folder beside a new tar file, packs it, and deletes the folder. */
    @SuppressWarnings("try")
    private StoredBackup toTar(Path tar) throws IOException {
        if (Files.exists(tar)) {
            throw new BackupException(tar + " exists. Choose another name.");
        }
        Path folder = tar.resolveSibling(tar.getFileName() + ".partial");
        try (FolderLock unused = FolderLock.of(folder);
                PendingFile file = new PendingFile(tar)) {
            BackupStore store = BackupStore.open(folder);
            StoredBackup backup = resumes && store.isComplete(store.last()) ? store.read(0) : create(folder);
            List<String> names = Stream.concat(
                            Stream.of(BackupStore.MANIFEST, BackupStore.CHECKSUM),
                            IntStream.range(0, backup.manifest().getPartitionsCount())
                                    .mapToObj(BackupStore::partitionFile))
                    .map(name -> BackupStore.nameOf(backup.number(), name))
                    .toList();
            TarFile.write(folder, names, file.out());
            file.commit();
            delete(folder);
            return backup;
        }
    }

    private StoredBackup create(Path root) throws IOException {
        DescribeSourceResponse source = calls.describe();
        BackupStore store = BackupStore.open(root);
        // An incomplete backup must not stay above a new one: resumed later, its old rows would pass as the newest.
        int number = Math.max(store.newest() + 1, store.last());
        Path folder = root.resolve(BackupStore.nameOf(number, ""));
        BackupManifest.Builder manifest = BackupManifest.newBuilder();
        if (!resumes || !read(folder.resolve(PROGRESS).resolve(STARTED), manifest)) {
            manifest = begin(store, number, folder, source);
        }
        requireSameCluster(manifest.getSource(), source);
        BackupChain parents = manifest.getParentId().isEmpty() ? null : BackupChain.of(store, number - 1);
        copyPartitions(manifest, folder, parents);
        policy().ifPresent(manifest::setPolicy);
        String json = json(finish(manifest));
        PendingFile.write(folder.resolve(BackupStore.CHECKSUM), BackupStore.checksumOf(json));
        PendingFile.write(folder.resolve(BackupStore.MANIFEST), json);
        delete(folder.resolve(PROGRESS));
        return new StoredBackup(number, manifest.build());
    }

    /** If a home loses the instant, the partitions that have changed are copied again from a new one. */
    private void copyPartitions(BackupManifest.Builder manifest, Path folder, @Nullable BackupChain parents)
            throws IOException {
        DescribeSourceResponse source = manifest.getSource();
        for (int instants = 1; ; instants++) {
            try (BackupInstant instant = BackupInstant.begin(calls, source.getClusterId(), wantsInstant)) {
                SnapshotWriter snapshots = new SnapshotWriter(calls, instant, parents);
                manifest.addAllPartitions(calls.forEach(
                        source.getPartitions(),
                        PARTITIONS_AT_ONCE,
                        partition -> partition(snapshots, instant, folder, partition)));
                instant.noteIn(manifest);
                return;
            } catch (BackupInstant.LostException lost) {
                if (instants == MAX_INSTANTS) {
                    throw lost.toFailure();
                }
                calls.listener().retrying(lost.toFailure());
            }
        }
    }

    /** Completes a manifest that has all partitions. */
    private BackupManifest finish(BackupManifest.Builder manifest) throws BackupException {
        if (calls.describe().getRulesVersion() != manifest.getSource().getRulesVersion()) {
            throw new BackupException(
                    "a database has got another rule of partitioning since the backup began. Create a new backup, without --resume.");
        }
        // Older releases would not read a manifest with this field.
        manifest.getSourceBuilder().clearRulesVersion();
        return manifest.setFormat(formatOf(manifest))
                .setFinished(Timestamps.now())
                .build();
    }

    /** The lowest that holds the backup, so that as many versions as possible restore it. */
    private static int formatOf(BackupManifest.Builder manifest) {
        boolean namesDatabases = manifest.getPolicy().getUsersList().stream()
                .flatMap(user -> user.getGrantsList().stream())
                .anyMatch(grant -> grant.getDatabasesCount() > 0);
        return manifest.getPartitionsList().stream()
                .map(PartitionManifest::getSnapshot)
                .mapToInt(end ->
                        Math.max(end.getFormat(), end.getHasLargeCollections() ? BackupStore.FORMAT_OF_COLLECTIONS : 0))
                .reduce(namesDatabases ? BackupStore.FORMAT_OF_REDIS_FAMILIES : BackupStore.FORMAT, Math::max);
    }

    /** Empty if no endpoint offers it. */
    private Optional<Policy> policy() {
        try {
            return Optional.of(
                    calls.call(SecurityServiceGrpc.getExportPolicyMethod(), ExportPolicyRequest.getDefaultInstance())
                            .getPolicy());
        } catch (DotKvException failure) {
            if (failure.code() != ErrorCode.UNIMPLEMENTED) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    private static BackupManifest.Builder newManifest(DescribeSourceResponse source) {
        return BackupManifest.newBuilder()
                .setFormat(BackupStore.FORMAT)
                .setId(UUID.randomUUID().toString())
                .setSource(source)
                .setStarted(Timestamps.now());
    }

    private BackupManifest.Builder begin(BackupStore store, int number, Path folder, DescribeSourceResponse source)
            throws IOException {
        BackupManifest.Builder manifest = newManifest(source);
        if (isIncremental && store.isComplete(number - 1)) {
            BackupManifest parent = store.read(0).manifest();
            requireSameCluster(parent.getSource(), source);
            manifest.setParentId(parent.getId());
        }
        Path started = folder.resolve(PROGRESS).resolve(STARTED);
        // First, so that a partly deleted backup is never resumed.
        Files.deleteIfExists(started);
        delete(folder);
        PendingFile.createFolders(folder.resolve(PROGRESS));
        PendingFile.syncName(folder);
        PendingFile.write(started, json(manifest));
        return manifest;
    }

    /** Another cluster has other writes under the same dots, also if its nodes have the same names. */
    private static void requireSameCluster(DescribeSourceResponse earlier, DescribeSourceResponse now)
            throws BackupException {
        if (!earlier.getClusterId().equals(now.getClusterId())) {
            throw new BackupException(
                    "the last backup is of cluster " + earlier.getClusterId() + ", and this is cluster "
                            + now.getClusterId() + ". Create a full backup, without --incremental and --resume.");
        }
    }

    private static PartitionManifest partition(
            SnapshotWriter snapshots, BackupInstant instant, Path folder, int partition) throws IOException {
        Path done = folder.resolve(PROGRESS).resolve(partition + ".json");
        Path file = folder.resolve(BackupStore.partitionFile(partition));
        PartitionManifest.Builder earlier = PartitionManifest.newBuilder();
        if (read(done, earlier)
                && instant.admits(partition, earlier.getSnapshot())
                && Files.exists(file)
                && MoreFiles.asByteSource(file)
                        .hash(Hashing.sha256())
                        .toString()
                        .equals(earlier.getSha256())) {
            return earlier.setSnapshot(instant.finished(partition, earlier.getSnapshot()))
                    .build();
        }
        PartitionManifest written = snapshots.write(partition, file);
        PendingFile.write(done, json(written));
        return written.toBuilder()
                .setSnapshot(instant.finished(partition, written.getSnapshot()))
                .build();
    }

    private static boolean read(Path file, Message.Builder into) throws IOException {
        if (Files.notExists(file)) {
            return false;
        }
        JsonFormat.parser().merge(Files.readString(file), into);
        return true;
    }

    private static String json(MessageOrBuilder message) throws IOException {
        return JsonFormat.printer().omittingInsignificantWhitespace().print(message) + "\n";
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
