package io.dotkv.cli.backup;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.format.Progress;
import io.dotkv.client.internal.CallFailed;
import java.util.concurrent.TimeUnit;

/** Shows the progress of a backup or restore. Any thread. */
final class BackupProgress implements AutoCloseable {
    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Progress progress;
    private long warnedAt = System.nanoTime() - WARN_NANOS;
    private long rows;
    private int done;
    private int total;

    BackupProgress(Console console) {
        this.progress = new Progress(console);
    }

    synchronized void rows(long more) {
        rows += more;
        show();
    }

    synchronized void partitions(int done, int total) {
        this.done = done;
        this.total = total;
        show();
    }

    synchronized void retrying(CallFailed failure) {
        if (System.nanoTime() - warnedAt >= WARN_NANOS) {
            warnedAt = System.nanoTime();
            progress.say("retrying: " + failure.sentence());
        }
    }

    private void show() {
        if (progress.isDue()) {
            progress.show(
                    done, total, done + " of " + total + " partitions, " + DisplayText.count(rows, "row", "rows"));
        }
    }

    @Override
    public synchronized void close() {
        progress.close();
    }
}
