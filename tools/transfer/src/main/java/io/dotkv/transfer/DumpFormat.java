package io.dotkv.transfer;

import java.util.Locale;

/** What {@code --format} of a dump names: a format that a load reads, or the one that an import reads. */
enum DumpFormat {
    JSONL,
    TSV,
    CSV,
    RDB;

    /** The format of each line. Not for CSV and RDB. */
    Format ofLines() {
        return Format.valueOf(name());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
