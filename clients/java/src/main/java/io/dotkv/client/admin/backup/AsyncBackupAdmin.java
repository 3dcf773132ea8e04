package io.dotkv.client.admin.backup;

import io.dotkv.client.internal.Caller;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;

/**
 * {@link BackupAdmin} with stages in place of blocking. The work reads and writes files, so it takes a thread of the
 * client, on which its stage completes. Cancelling the stage interrupts it. Immutable.
 */
public final class AsyncBackupAdmin {
    private final Caller caller;
    private final Duration patience;
    private final long bytesPerSecond;
    private final BackupListener listener;

    /** No part of the API. */
    public AsyncBackupAdmin(Caller caller) {
        this(caller, Duration.ofMinutes(2), 64 << 20, BackupListener.NONE);
    }

    private AsyncBackupAdmin(Caller caller, Duration patience, long bytesPerSecond, BackupListener listener) {
        this.caller = caller;
        this.patience = patience;
        this.bytesPerSecond = bytesPerSecond;
        this.listener = listener;
    }

    /** See {@link BackupAdmin#withRate}. */
    public AsyncBackupAdmin withRate(long bytesPerSecond) {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException("a rate must be positive, not " + bytesPerSecond);
        }
        return new AsyncBackupAdmin(caller, patience, bytesPerSecond, listener);
    }

    /** See {@link BackupAdmin#withPatience}. */
    public AsyncBackupAdmin withPatience(Duration patience) {
        return new AsyncBackupAdmin(caller, patience, bytesPerSecond, listener);
    }

    public AsyncBackupAdmin withListener(BackupListener listener) {
        return new AsyncBackupAdmin(caller, patience, bytesPerSecond, listener);
    }

    public CompletionStage<Backup> create(Path path) {
        return create(path, BackupOptions.DEFAULT);
    }

    /** See {@link BackupAdmin#create(Path, BackupOptions)}. */
    public CompletionStage<Backup> create(Path path, BackupOptions options) {
        return onThread(() -> new BackupAdmin(this).create(path, options));
    }

    /** See {@link BackupAdmin#create(OutputStream, BackupOptions)}. */
    public CompletionStage<Backup> create(OutputStream out, BackupOptions options) {
        return onThread(() -> new BackupAdmin(this).create(out, options));
    }

    /** See {@link BackupAdmin#restore(BackupStream, RestoreOptions)}. */
    public CompletionStage<RestoreResult> restore(BackupStream stream, RestoreOptions options) {
        return onThread(() -> new BackupAdmin(this).restore(stream, options));
    }

    /** See {@link BackupAdmin#restore(Path)}. */
    public CompletionStage<RestoreResult> restore(Path path) {
        return onThread(() -> new BackupAdmin(this).restore(path));
    }

    /** See {@link BackupAdmin#restore(BackupChain, RestoreOptions)}. */
    public CompletionStage<RestoreResult> restore(BackupChain chain, RestoreOptions options) {
        return onThread(() -> new BackupAdmin(this).restore(chain, options));
    }

    /** See {@link BackupAdmin#beginInstant}. */
    public CompletionStage<Optional<RowsOfInstant>> beginInstant(Duration patience) {
        return onThread(() -> new BackupAdmin(this).beginInstant(patience));
    }

    BackupTransfer transfer() {
        return new BackupTransfer(caller, patience, bytesPerSecond, listener);
    }

    private <T> CompletionStage<T> onThread(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        FutureTask<Boolean> task = new FutureTask<>(() -> result.complete(work.call())) {
            @Override
            protected void setException(Throwable thrown) {
                super.setException(thrown);
                result.completeExceptionally(thrown);
            }
        };
        var unused = result.whenComplete((value, thrown) -> {
            if (result.isCancelled()) {
                task.cancel(true);
            }
        });
        caller.executor().execute(task);
        return result;
    }
}
