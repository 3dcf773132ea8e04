package io.dotkv.cli.format;

import java.util.concurrent.TimeUnit;

/** Shows a growing number of keys on standard error: in place on a terminal, and every five seconds otherwise. */
public final class KeyProgress implements AutoCloseable {
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Console console;
    private final String verb;
    private boolean isDrawn;
    private long shownAt = System.nanoTime();

    /** @param verb what was done with the keys, such as "counted" */
    public KeyProgress(Console console, String verb) {
        this.console = console;
        this.verb = verb;
    }

    public void show(long keys) {
        String text = DisplayText.count(keys, "key", "keys") + " " + verb + " so far";
        if (console.terminal()) {
            console.redraw(text);
            isDrawn = true;
        } else if (System.nanoTime() - shownAt >= LINE_NANOS) {
            shownAt = System.nanoTime();
            console.say(text);
        }
    }

    @Override
    public void close() {
        if (isDrawn) {
            console.redraw("");
        }
    }
}
