package io.dotkv.cli.format;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import java.util.concurrent.TimeUnit;

/** Shows how far a command is on standard error: in place on a terminal, and every five seconds otherwise. */
public final class Progress implements AutoCloseable {
    private static final long REDRAW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int BAR_WIDTH = 30;

    private final Console console;
    private long shownNanos = System.nanoTime();
    private boolean isDrawn;

    public Progress(Console console) {
        this.console = console;
    }

    /** Whether it is time to show something new. */
    public boolean isDue() {
        return System.nanoTime() - shownNanos >= (console.terminal() ? REDRAW_NANOS : LINE_NANOS);
    }

    /** A terminal gets a bar before the text, unless the total is 0. */
    public void show(long done, long total, String text) {
        shownNanos = System.nanoTime();
        if (console.terminal()) {
            console.redraw(DisplayText.bar(BAR_WIDTH, done, total) + text);
            isDrawn = true;
        } else {
            console.say(text);
        }
    }

    /** @param verb what was done with the keys, such as "counted" */
    public void keys(long keys, String verb) {
        if (console.terminal() || isDue()) {
            show(0, 0, DisplayText.count(keys, "key", "keys") + " " + verb + " so far");
        }
    }

    /** Says a sentence on a clean line. */
    public void say(String sentence) {
        close();
        console.say(sentence);
    }

    /** Takes away what is drawn. */
    @Override
    public void close() {
        if (isDrawn) {
            console.redraw("");
            isDrawn = false;
        }
    }
}
