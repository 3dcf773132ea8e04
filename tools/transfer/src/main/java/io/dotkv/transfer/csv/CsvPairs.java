package io.dotkv.transfer.csv;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import io.dotkv.transfer.csv.CsvLayout.Columns;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Takes the key and the value out of the rows of one file, and warns once of each kind of doubt. Not thread-safe. */
public final class CsvPairs {
    private static final Pattern PADDED = Pattern.compile("(?s)[\\h\uFEFF].*|.*\\h");
    private static final int EDGE_BYTES = 3;

    /** A key and its value, in UTF-8. */
    @SuppressWarnings("ArrayRecordComponent") // handed on, never compared
    public record Pair(byte[] key, byte[] value) {}

    private final CsvLayout layout;
    private final Consumer<String> warn;
    private final Set<String> told = new HashSet<>();

    /** @param warn gets whole sentences */
    public CsvPairs(CsvLayout layout, Consumer<String> warn) {
        this.layout = layout;
        this.warn = warn;
    }

    /** The entry of a row that is not blank. */
    public Pair of(CsvRow row) throws BadCsv {
        Columns columns = layout.columns();
        if (row.defect().isPresent()) {
            throw new BadCsv(row.defect().get());
        } else if (row.filled() > columns.width()) {
            throw new BadCsv("it has " + row.filled() + " columns, but the table has " + columns.width()
                    + "; a cell with the delimiter in it needs quotes");
        } else if (row.width() <= Math.max(columns.key(), columns.value())) {
            throw new BadCsv("it ends before column " + (Math.max(columns.key(), columns.value()) + 1));
        } else if (columns.header()
                .filter(header -> Arrays.equals(header.bytes(), row.bytes()))
                .isPresent()) {
            throw new BadCsv("it repeats the header");
        }
        return new Pair(cell(row, columns.key()), cell(row, columns.value()));
    }

    /** Whether CSV can hold these bytes. */
    static boolean isText(byte[] bytes) {
        return Utf8.isWellFormed(bytes) && !Bytes.contains(bytes, (byte) 0);
    }

    private byte[] cell(CsvRow row, int column) throws BadCsv {
        byte[] cell = row.cell(column);
        if (!isText(cell)) {
            throw new BadCsv("it is not text in UTF-8; --encoding names another encoding");
        } else if (!row.isQuoted(column) && isPadded(cell)) {
            tell(row, "has a cell that begins or ends with a space or a byte order mark, which is loaded with it");
        }
        byte[] meant = layout.isVerbatim() ? cell : Formulas.unescaped(cell);
        if (meant.length < cell.length) {
            tell(
                    row,
                    "has an apostrophe that escapes a formula, as dump writes it. It is left out; --verbatim keeps it");
        }
        return meant;
    }

    /** Whether a space or a byte order mark is at an end. */
    static boolean isPadded(byte[] cell) {
        int edge = Math.min(EDGE_BYTES, cell.length);
        String ends = new String(cell, 0, edge, StandardCharsets.UTF_8)
                + new String(cell, cell.length - edge, edge, StandardCharsets.UTF_8);
        return PADDED.matcher(ends).matches();
    }

    private void tell(CsvRow row, String doubt) {
        if (told.add(doubt)) {
            warn.accept("warning: line " + row.line() + " " + doubt + ".");
        }
    }
}
