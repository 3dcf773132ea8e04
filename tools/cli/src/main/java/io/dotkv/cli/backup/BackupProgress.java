package io.dotkv.cli.backup;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.format.Progress;
import io.dotkv.client.admin.backup.BackupListener;
import io.dotkv.client.call.DotKvException;
import java.util.concurrent.TimeUnit;

/** Shows the progress of a backup or restore. Any thread. */
class BackupProgress implements BackupListener, AutoCloseable {
    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Progress progress;
    private long warnedAt = System.nanoTime() - WARN_NANOS;
    private long rows;
    private int done;
    private int total;

    BackupProgress(Console console) {
        this.progress = new Progress(console);
    }

    @Override
    public synchronized void rows(long more) {
        rows += more;
        show();
    }

    @Override
    public synchronized void partitions(int done, int total) {
        this.done = done;
        this.total = total;
        show();
    }

    @Override
    public synchronized void retrying(DotKvException failure) {
        if (System.nanoTime() - warnedAt >= WARN_NANOS) {
            warnedAt = System.nanoTime();
            progress.say("retrying: " + failure.getMessage());
        }
    }

    @Override
    public synchronized void notRecorded(DotKvException failure) {
        progress.say("the backup is complete, but the cluster's metrics do not know of it: " + failure.getMessage());
    }

    @Override
    public synchronized void withoutInstant(String why) {
        progress.say("the backup has no instant, because " + DisplayText.line(why)
                + ". It can tear Redis transactions and scripts that run meanwhile.");
    }

    @Override
    public synchronized void ofOneRegion(String region) {
        progress.say("the backup has what the region " + DisplayText.line(region)
                + " has acknowledged. Other regions could not be asked, so it may lack their newest writes.");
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
