package io.dotkv.transfer;

import io.dotkv.cli.api.CheckedOutput;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.OutputLost;
import io.dotkv.cli.format.Progress;
import io.dotkv.client.data.Bytes;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;

/**
 * Shows the progress of a load: a progress bar on a terminal, and a line every few seconds otherwise. Says what failed,
 * the first lines of it, and writes every failed line to a file when there is one. Thread-safe.
 */
final class ProgressLine {

    private static final int FAILURES_SHOWN = 10;

    private final Progress progress;
    private final long totalBytes;
    private final Optional<CheckedOutput> failedLines;
    private final byte[] head;
    private final long start = System.nanoTime();

    private long failures;
    private boolean keptAll = true;

    /**
     * @param totalBytes 0 when the size of the input is not known
     * @param head what is written in front of the first failed line
     */
    ProgressLine(Console console, long totalBytes, Optional<CheckedOutput> failedLines, byte[] head) {
        this.head = head;
        this.progress = new Progress(console);
        this.totalBytes = totalBytes;
        this.failedLines = failedLines;
    }

    synchronized void failed(long lineNumber, Bytes line, String why) {
        failures++;
        if (failures <= FAILURES_SHOWN) {
            progress.say("line " + lineNumber + " was not loaded: " + why);
        } else if (failures == FAILURES_SHOWN + 1) {
            progress.say("further failing lines are counted, not shown; --failed FILE saves them.");
        }
        failedLines.filter(_ -> keptAll).ifPresent(file -> keep(file, line));
    }

    synchronized void warn(String sentence) {
        progress.say(sentence);
    }

    /** A load goes on when its failed lines cannot be kept: what can be loaded is loaded. */
    private void keep(CheckedOutput file, Bytes line) {
        try {
            file.write(head, 0, failures == 1 ? head.length : 0);
            file.write(line.toByteArray());
            file.write('\n');
        } catch (OutputLost lost) {
            notKept(lost);
        } catch (IOException impossible) {
            throw new IllegalStateException("the stream throws another exception", impossible);
        }
    }

    private void notKept(OutputLost lost) {
        keptAll = false;
        progress.say("the file for failed lines is not complete, it " + lost.reason()
                + ". Lines that fail are no longer kept.");
    }

    /** Writes what is left of the failed lines; whether all of them are kept. */
    synchronized boolean finish() {
        progress.close();
        Optional<OutputLost> lost = failedLines.flatMap(CheckedOutput::flushed);
        if (keptAll && lost.isPresent()) {
            notKept(lost.get());
        }
        return keptAll;
    }

    synchronized void progress(long loaded, long readBytes) {
        if (!progress.isDue()) {
            return;
        }
        String text =
                String.format(Locale.ROOT, "%,d loaded, %,.0f/s", loaded, loaded * 1e9 / (System.nanoTime() - start))
                        + (failures == 0 ? "" : String.format(Locale.ROOT, ", %,d failed", failures));
        progress.show(readBytes, totalBytes, TransferReport.percent(readBytes, totalBytes) + text);
    }
}
