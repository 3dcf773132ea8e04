package io.dotkv.transfer.csv;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/** A row as it stands in its file. Columns count from 0. */
public final class CsvRow {
    /** Ends a file of DOS. */
    private static final int CTRL_Z = 0x1A;

    private final long line;
    private final byte[] bytes;
    private final int[] ends;
    private final boolean isCut;
    private final String defect;

    /** @param ends where each cell ends within the bytes */
    CsvRow(long line, byte[] bytes, int[] ends, boolean isCut, String defect) {
        this.line = line;
        this.bytes = bytes;
        this.ends = ends;
        this.isCut = isCut;
        this.defect = defect;
    }

    /** The number of its first line. */
    public long line() {
        return line;
    }

    /** The row with its quotes and delimiters, without its line break. Not a copy. */
    public byte[] bytes() {
        return bytes;
    }

    /** Whether it was too long, so that these are only its first bytes. */
    public boolean isCut() {
        return isCut;
    }

    /** Whether no cell holds anything. */
    public boolean isBlank() {
        return defect.isEmpty() && filled() == 0;
    }

    /** The same as the beginning of a longer row, whose quotes may still be closed. */
    CsvRow cutOff() {
        return new CsvRow(line, bytes, ends, true, "");
    }

    /** Which rule it breaks, as half a sentence. */
    Optional<String> defect() {
        return defect.isEmpty() ? Optional.empty() : Optional.of(defect);
    }

    int width() {
        return ends.length;
    }

    /** The width without the empty cells at the end. */
    int filled() {
        int filled = width();
        while (filled > 0 && isEmpty(filled - 1)) {
            filled--;
        }
        return filled;
    }

    /** Whether it keeps the rules and has several cells. */
    boolean isSplit() {
        return defect.isEmpty() && width() > 1;
    }

    boolean isQuoted(int column) {
        return start(column) < ends[column] && bytes[start(column)] == '"';
    }

    /** The content of a cell, without its quoting. */
    byte[] cell(int column) {
        if (!isQuoted(column)) {
            return Arrays.copyOfRange(bytes, start(column), ends[column]);
        }
        byte[] cell = new byte[ends[column] - start(column)];
        int length = 0;
        for (int at = start(column) + 1; at < ends[column] - 1; at += bytes[at] == '"' ? 2 : 1) {
            cell[length++] = bytes[at];
        }
        return Arrays.copyOf(cell, length);
    }

    /** A cell as a person reads it, without spaces around it; empty beyond the last. */
    String text(int column) {
        return column < width()
                ? new String(cell(column), StandardCharsets.UTF_8)
                        .replace('\u00A0', ' ')
                        .strip()
                : "";
    }

    /** Whether it has a tab that is not within proper quotes. */
    boolean hasBareTab() {
        return IntStream.range(0, width())
                .filter(column -> !defect.isEmpty() || !isQuoted(column))
                .flatMap(column -> IntStream.range(start(column), ends[column]))
                .anyMatch(at -> bytes[at] == '\t');
    }

    private boolean isEmpty(int column) {
        if (isQuoted(column)) {
            return ends[column] - start(column) == 2;
        }
        for (int at = start(column); at < ends[column]; at++) {
            if (bytes[at] != ' ' && bytes[at] != '\t' && bytes[at] != CTRL_Z) {
                return false;
            }
        }
        return true;
    }

    private int start(int column) {
        return column == 0 ? 0 : Math.min(ends[column - 1] + 1, ends[column]);
    }
}
