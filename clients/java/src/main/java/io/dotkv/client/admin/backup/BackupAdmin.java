package io.dotkv.client.admin.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Backs up a running cluster into files, and restores them. The files are those of {@code dotkv backup}. Immutable.
 *
 * <pre>{@code
 * db.admin().backups().create(Path.of("backups"), BackupOptions.DEFAULT.incremental());
 * other.admin().backups().restore(Path.of("backups"));
 * }</pre>
 *
 * <p>A backup that is missing or damaged, or a place that is in use, is a {@link BackupException}.
 */
public final class BackupAdmin {
    private final AsyncBackupAdmin async;

    /** No part of the API. */
    public BackupAdmin(AsyncBackupAdmin async) {
        this.async = async;
    }

    /** The same calls without blocking. */
    public AsyncBackupAdmin async() {
        return async;
    }

    /** At most so many bytes of rows per second, before compression. Default: 64 MiB. */
    public BackupAdmin withRate(long bytesPerSecond) {
        return new BackupAdmin(async.withRate(bytesPerSecond));
    }

    /** How long a failing call is retried. Each attempt has the timeout of the client. Default: 2 minutes. */
    public BackupAdmin withPatience(Duration patience) {
        return new BackupAdmin(async.withPatience(patience));
    }

    public BackupAdmin withListener(BackupListener listener) {
        return new BackupAdmin(async.withListener(listener));
    }

    public Backup create(Path path) throws IOException {
        return create(path, BackupOptions.DEFAULT);
    }

    /**
     * Backs up all keys, strict keys, sequences, users and roles. The backup has the Redis commands of the node's
     * region up to one instant. After a failure, {@link BackupOptions#resuming} continues it.
     *
     * @param path a folder, to which the backup is added, or a new file that ends with {@code .tar}
     */
    public Backup create(Path path, BackupOptions options) throws IOException {
        return new BackupWriter(async.transfer(), options).to(path);
    }

    /**
     * Writes a full backup as a {@link BackupStream}, without a local copy, and leaves the output open. After a
     * failure, the stream lacks its end.
     */
    public Backup create(OutputStream out, BackupOptions options) throws IOException {
        return new BackupWriter(async.transfer(), options).to(out);
    }

    /**
     * Has the homes keep the rows of this instant, for a program that converts them to another format. Empty if the
     * cluster can have no instant, and the {@linkplain BackupListener#withoutInstant listener} is then told why.
     *
     * @param patience for how long it tries to begin the instant
     */
    public Optional<RowsOfInstant> beginInstant(Duration patience) {
        return RowsOfInstant.begin(async.withPatience(patience).transfer(), async.transfer());
    }

    /** Restores the newest complete backup of a folder or a tar file. */
    public RestoreResult restore(Path path) throws IOException {
        return restore(BackupStore.open(path).chain(0), RestoreOptions.DEFAULT);
    }

    /**
     * Checks a backup, and writes it into a cluster of any size whose replicas are all up.
     *
     * @throws io.dotkv.client.call.UnknownOutcomeException if some keys may be restored. Its cause is the failure, and
     *     the same call continues the restore
     */
    public RestoreResult restore(BackupChain chain, RestoreOptions options) throws IOException {
        return BackupRestorer.restore(async.transfer(), chain, options);
    }

    /**
     * The same for a stream, of which each part is checked before it is written. So a stream that is damaged or cut off
     * leaves the restore incomplete, and a whole copy of the stream continues it.
     */
    public RestoreResult restore(BackupStream stream, RestoreOptions options) throws IOException {
        return BackupRestorer.restore(async.transfer(), stream, options);
    }
}
