package io.dotkv.cli.input;

/**
 * A line that holds no entry, an entry that no line of the format can hold, or an input without any lines of entries;
 * the message says why.
 */
public final class BadLine extends Exception {
    public BadLine(String why) {
        super(why, null, false, false);
    }

    /** Why, as half a sentence. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
