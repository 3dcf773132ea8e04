package io.dotkv.transfer;

import java.util.Locale;

/** What {@code --format} of a load names: a {@link Format} of lines, or CSV, whose rows may span lines. */
enum FileFormat {
    JSONL,
    TSV,
    CSV;

    /** The format of each line. Not for CSV. */
    Format ofLines() {
        return Format.valueOf(name());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
