package io.dotkv.transfer.csv;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * How the rows of one file are read.
 *
 * @param delimiter what stands between cells
 * @param columns where keys and values are
 * @param above all text above the data, as Latin-1: titles, a {@code sep=} line, the header
 * @param firstLine the number of the first line below that
 * @param isVerbatim whether an apostrophe in front of a formula stays
 * @param notices sentences that tell what was concluded from the content
 */
public record CsvLayout(
        byte delimiter, Columns columns, String above, long firstLine, boolean isVerbatim, List<String> notices) {
    private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF";

    /**
     * The columns of a table, which count from 0.
     *
     * @param width how many there are
     */
    record Columns(Optional<CsvRow> header, int key, int value, int width) {}

    /** How many bytes are above the data. */
    public int headBytes() {
        return above.length();
    }

    /** The bytes above the data. */
    public byte[] head(boolean withByteOrderMark) {
        return ((withByteOrderMark ? BYTE_ORDER_MARK : "") + above).getBytes(StandardCharsets.ISO_8859_1);
    }
}
