package io.dotkv.transfer.csv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The beginning of a file, from which its layout is concluded. */
public final class CsvSample {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_ROWS = 1000;
    private static final Pattern LINE_BREAK = Pattern.compile("\r\n|\r|\n");
    private static final Pattern USUAL_HEADER = Pattern.compile("(?i)key[,;]value[\r\n]");
    private static final Pattern SEP_LINE = Pattern.compile(
            "(?i)(?:sep=([\t\\p{Punct}&&[^\"]])[,;\t]*|\"sep=([\t\\p{Punct}&&[^\"]])\")(?:\r\n|\r|\n|\\z)");

    private final byte[] bytes;

    /** The same bytes, each as one character. */
    private final String text;

    private CsvSample(byte[] bytes) {
        this.bytes = bytes;
        this.text = new String(bytes, ISO_8859_1);
    }

    /** The stream is left where it was. */
    public static CsvSample of(BufferedInputStream in) throws IOException {
        in.mark(MAX_BYTES);
        byte[] bytes = in.readNBytes(MAX_BYTES);
        in.reset();
        return new CsvSample(bytes);
    }

    /**
     * Whether it is CSV rather than tsv or JSON with some bad lines.
     *
     * @param isNamed whether the name of the file says so
     */
    public boolean looksLikeCsv(boolean isNamed) throws IOException {
        if (USUAL_HEADER.matcher(text).lookingAt()) {
            return true;
        }
        boolean saysSo = isNamed || SEP_LINE.matcher(text).lookingAt();
        for (byte delimiter : new byte[] {',', ';'}) {
            List<CsvRow> rows = rows(0, delimiter);
            long foreign = count(
                    rows,
                    row -> row.hasBareTab() || (!row.isQuoted(0) && row.text(0).startsWith("{\"")));
            if (2 * foreign < rows.size() && (saysSo || 2 * count(rows, CsvRow::isSplit) >= rows.size())) {
                return true;
            }
        }
        return false;
    }

    /** @throws BadCsv when neither the options nor the content settle it */
    public CsvLayout layout(CsvReadOptions options) throws IOException, BadCsv {
        int start = offsetOf(options.skippedLines() + 1L);
        Optional<Byte> declared = Optional.empty();
        Matcher sepLine = SEP_LINE.matcher(text).region(start, text.length());
        if (sepLine.lookingAt()) {
            declared = Optional.of(bytes[Math.max(sepLine.start(1), sepLine.start(2))]);
            start = sepLine.end();
        }
        Optional<Byte> known = options.delimiter().isPresent() ? options.delimiter() : declared;
        byte delimiter = known.isPresent() ? known.get() : delimiter(start, options);
        List<CsvRow> rows = rows(start, delimiter);
        if (rows.isEmpty() && isPartial()) {
            throw new BadCsv("the input has no row within its first " + MAX_BYTES + " bytes");
        }
        if (rows.isEmpty() && options.skippedLines() > 0) {
            throw new BadCsv("the input has no row below line " + options.skippedLines() + ". Check --skip-lines");
        }
        checkEncoding(rows);
        CsvTable table = new CsvTable(rows, options);
        CsvLayout.Columns columns = table.columns();
        if (columns.header().isPresent()) {
            CsvRow header = columns.header().get();
            Matcher end = LINE_BREAK.matcher(text);
            start = end.find(offsetOf(header.line()) + header.bytes().length) ? end.end() : text.length();
            if (start == MAX_BYTES) {
                throw new BadCsv("the header does not end within the first " + MAX_BYTES + " bytes");
            }
        }
        return new CsvLayout(
                delimiter, columns, text.substring(0, start), lineAt(start), options.isVerbatim(), table.notices());
    }

    /** The one that shows the header, or else the one that splits more rows than any other. */
    private byte delimiter(int start, CsvReadOptions options) throws IOException, BadCsv {
        List<Byte> best = new ArrayList<>();
        long most = 1;
        for (byte delimiter : new byte[] {',', ';', '\t', '|'}) {
            List<CsvRow> rows = rows(start, delimiter);
            if (rows.isEmpty() || new CsvTable(rows, options).namedHeader().isPresent()) {
                return delimiter;
            }
            // The first row may be a title, in which a comma means nothing.
            boolean skipsFirst = rows.size() > 1 && !options.header().orElse(false);
            long split = count(rows.subList(skipsFirst ? 1 : 0, rows.size()), CsvRow::isSplit);
            if (split >= most && (delimiter != '|' || best.isEmpty())) {
                best.subList(0, split > most ? best.size() : 0).clear();
                best.add(delimiter);
                most = split;
            }
        }
        if (best.equals(List.of((byte) ',')) && 2 * count(rows(start, (byte) ','), CsvSample::mayBeDecimal) > most) {
            best.add((byte) ';');
        }
        if (best.size() > 1) {
            throw new BadCsv("the rows can be split at "
                    + best.stream().map(Delimiter::name).collect(Collectors.joining(" or at "))
                    + ". Give "
                    + best.stream()
                            .map(each -> "--delimiter " + Delimiter.name(each))
                            .collect(Collectors.joining(" or ")));
        } else if (best.isEmpty()) {
            throw new BadCsv("the rows are not split by commas, semicolons or tabs outside of quotes. CSV needs a"
                    + " column of keys and one of values; give --delimiter if another character is between them");
        }
        return best.getFirst();
    }

    /** Whether the first comma of a row stands between digits, behind a semicolon. */
    private static boolean mayBeDecimal(CsvRow row) {
        return row.text(0).matches("(?s).*;[^;]*[0-9]") && row.text(1).matches("(?s)[0-9].*");
    }

    private void checkEncoding(List<CsvRow> rows) throws BadCsv {
        for (CsvRow row : rows) {
            if (!row.isCut() && !CsvPairs.isText(row.bytes())) {
                throw new BadCsv("line " + row.line() + " is not text in UTF-8. Save the file as \"CSV UTF-8\", or name"
                        + " its encoding, such as --encoding windows-1252");
            }
        }
    }

    /** The rows that hold something. One that the end of the sample cuts off counts only if it is the first. */
    private List<CsvRow> rows(int start, byte delimiter) throws IOException {
        CsvReader reader = new CsvReader(
                new ByteArrayInputStream(bytes, start, bytes.length - start), delimiter, lineAt(start), MAX_BYTES);
        List<CsvRow> rows = new ArrayList<>();
        for (Optional<CsvRow> row = reader.next(); row.isPresent() && rows.size() < MAX_ROWS; row = reader.next()) {
            boolean isCutOff = isPartial() && start + reader.readBytes() == bytes.length;
            if (!row.get().isBlank() && (!isCutOff || rows.isEmpty())) {
                rows.add(isCutOff ? row.get().cutOff() : row.get());
            }
        }
        return rows;
    }

    private boolean isPartial() {
        return bytes.length == MAX_BYTES;
    }

    private long lineAt(int offset) {
        return 1 + LINE_BREAK.matcher(text).region(0, offset).results().count();
    }

    /** Where a line begins; the end of the sample for one beyond it. */
    private int offsetOf(long line) {
        return Stream.concat(Stream.of(0), LINE_BREAK.matcher(text).results().map(each -> each.end()))
                .skip(line - 1)
                .findFirst()
                .orElse(text.length());
    }

    private static long count(List<CsvRow> rows, Predicate<CsvRow> test) {
        return rows.stream().filter(test).count();
    }
}
