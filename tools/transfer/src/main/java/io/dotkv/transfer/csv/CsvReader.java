package io.dotkv.transfer.csv;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/**
 * Splits a stream into rows of limited size. A line feed, a carriage return, or both end a row, except within quotes. A
 * quote has a meaning only at the beginning of a cell. A row that breaks the rules says so, and the next is read as
 * usual. Not thread-safe.
 */
public final class CsvReader {
    /** As in Excel and LibreOffice. */
    static final int MAX_COLUMNS = 16_384;

    private static final int BUFFER_BYTES = 1 << 16;

    private enum Place {
        START,
        PLAIN,
        QUOTED,
        AFTER_QUOTE
    }

    private final InputStream in;
    private final byte delimiter;
    private final int maxBytes;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private long readBytes;
    private long line;

    private final int[] ends = new int[MAX_COLUMNS];
    private byte[] row = new byte[256];
    private int length;
    private int cells;
    private boolean isCut;
    private String defect = "";

    /** @param firstLine the number of the line with which the stream begins */
    public CsvReader(InputStream in, byte delimiter, long firstLine, int maxBytes) {
        this.in = in;
        this.delimiter = delimiter;
        this.line = firstLine;
        this.maxBytes = maxBytes;
    }

    /** The next row; nothing after the last. */
    public Optional<CsvRow> next() throws IOException {
        if (peek() < 0) {
            return Optional.empty();
        }
        long firstLine = line;
        length = 0;
        cells = 0;
        isCut = false;
        defect = "";
        Place place = Place.START;
        int next = take();
        for (; next >= 0 && (place == Place.QUOTED || (next != '\n' && next != '\r')); next = take()) {
            place = after(place, next);
            keep(next);
        }
        if (next == '\r' && peek() == '\n') {
            var _ = take();
        }
        if (place == Place.QUOTED) {
            defect = "a quote is never closed, so the row goes on to the end of the input";
        }
        endCell();
        return Optional.of(
                new CsvRow(firstLine, Arrays.copyOf(row, length), Arrays.copyOf(ends, cells), isCut, defect));
    }

    /** How many bytes the rows so far have, with their line breaks. */
    public long readBytes() {
        return readBytes;
    }

    private Place after(Place place, int next) {
        if (place == Place.QUOTED) {
            return next == '"' ? Place.AFTER_QUOTE : Place.QUOTED;
        } else if (next == delimiter) {
            endCell();
            return Place.START;
        } else if (next == '"' && place != Place.PLAIN) {
            return Place.QUOTED;
        } else if (place == Place.AFTER_QUOTE && defect.isEmpty()) {
            defect = "text follows the closing quote on line " + line + "; within quotes, a quote is written twice";
        }
        return Place.PLAIN;
    }

    private void endCell() {
        if (cells < MAX_COLUMNS) {
            ends[cells++] = length;
        } else {
            defect = "it has more than " + MAX_COLUMNS + " columns";
        }
    }

    private void keep(int next) {
        if (length == maxBytes) {
            isCut = true;
            return;
        } else if (length == row.length) {
            row = Arrays.copyOf(row, (int) Math.min(maxBytes, 2L * length));
        }
        row[length++] = (byte) next;
    }

    private int take() throws IOException {
        int next = peek();
        if (next >= 0) {
            position++;
            readBytes++;
            line += next == '\n' || (next == '\r' && peek() != '\n') ? 1 : 0;
        }
        return next;
    }

    private int peek() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, in.read(buffer));
        }
        return position < limit ? buffer[position] & 0xFF : -1;
    }
}
