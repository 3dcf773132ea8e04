package io.dotkv.transfer;

import io.dotkv.cli.input.BadLine;
import java.io.IOException;
import java.util.Optional;

/** The entries of the input of a load, in its order. Not thread-safe. */
interface EntryInput {
    /** The most bytes of one entry in any format: the largest value with the longest escapes. */
    int MAX_LINE_BYTES = 48 << 20;

    /** A line, or a row of CSV with the number of its first line, and how to get its entry. */
    record Item(Lines.Line line, Parser parser) {}

    /** Called at most once, and not for lines that are skipped or too long. */
    interface Parser {
        /** Nothing for an empty line. */
        Optional<DumpEntry> entry() throws BadLine;
    }

    /** Nothing after the last. */
    Optional<Item> next() throws IOException;

    /** How many bytes were taken from the input. */
    long readBytes();
}
