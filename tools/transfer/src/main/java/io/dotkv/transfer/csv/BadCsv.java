package io.dotkv.transfer.csv;

/** A file that can be read in several ways or in none, a row without an entry, or an entry that no row can hold. */
public final class BadCsv extends Exception {
    BadCsv(String why) {
        super(why, null, false, false);
    }

    /** Why, as half a sentence. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
