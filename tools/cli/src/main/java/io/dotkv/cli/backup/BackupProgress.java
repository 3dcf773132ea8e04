package io.dotkv.cli.backup;

import io.dotkv.cli.format.Console;
import io.dotkv.cli.format.DisplayText;
import io.dotkv.cli.transfer.ProgressLine;
import io.dotkv.client.CallFailed;
import java.util.concurrent.TimeUnit;

/** Shows a progress bar on a terminal, and a line every five seconds otherwise. Any thread. */
final class BackupProgress implements BackupClient.Watcher, AutoCloseable {
    private static final long REDRAW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Console console;
    private long shownAt = System.nanoTime();
    private long warnedAt = shownAt - LINE_NANOS;
    private long rows;
    private int done;
    private int total;

    BackupProgress(Console console) {
        this.console = console;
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
    public synchronized void retrying(CallFailed failure) {
        if (System.nanoTime() - warnedAt >= LINE_NANOS) {
            warnedAt = System.nanoTime();
            console.redraw("");
            console.say("retrying: " + failure.sentence());
        }
    }

    private void show() {
        if (System.nanoTime() - shownAt < (console.terminal() ? REDRAW_NANOS : LINE_NANOS)) {
            return;
        }
        shownAt = System.nanoTime();
        String text = done + " of " + total + " partitions, " + DisplayText.count(rows, "row", "rows");
        if (console.terminal()) {
            console.redraw(ProgressLine.bar(done, total) + text);
        } else {
            console.say(text);
        }
    }

    @Override
    public synchronized void close() {
        console.redraw("");
    }
}
