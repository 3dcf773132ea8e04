package io.dotkv.transfer.csv;

import io.dotkv.transfer.csv.CsvLayout.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the header and the columns of keys and values in the first rows of a file. What the options and the names of
 * columns do not settle is concluded only from clear signs, and then told; all else is refused.
 */
final class CsvTable {
    private static final int MOST_TITLES = 20;
    private static final int SHOWN_COLUMNS = 12;
    private static final int SHOWN_CHARACTERS = 30;
    private static final int LONGEST_NAME = 64;
    private static final Pattern WORDS = Pattern.compile("\\p{L}[\\p{L}\\p{M} _.()%#'-]*");
    private static final Pattern NUMBER = Pattern.compile("[-+]?[0-9][0-9.,: /-]*");

    private final List<CsvRow> rows;
    private final CsvReadOptions options;
    private final List<String> notices = new ArrayList<>();

    /** @param rows none of them blank */
    CsvTable(List<CsvRow> rows, CsvReadOptions options) {
        this.rows = rows;
        this.options = options;
    }

    /** What {@link #columns} has concluded or left out, as sentences. */
    List<String> notices() {
        return List.copyOf(notices);
    }

    /** The first row that names the columns: as the options do, or else "key" and "value". */
    Optional<CsvRow> namedHeader() {
        List<String> names = options.names().isEmpty() ? List.of("key", "value") : options.names();
        return rows.stream()
                .limit(options.header().orElse(true) ? MOST_TITLES + 1 : 0)
                .filter(row -> row.isSplit()
                        && names.stream().allMatch(name -> !named(row, name).isEmpty()))
                .findFirst();
    }

    Columns columns() throws BadCsv {
        if (rows.isEmpty()) {
            return new Columns(Optional.empty(), 0, 1, 2);
        }
        Optional<CsvRow> named = namedHeader();
        CsvRow first = named.isPresent() ? belowTitles(named.get()) : firstOfTable();
        return columns(first, named.isPresent() || options.header().orElse(false));
    }

    private Columns columns(CsvRow first, boolean hasNames) throws BadCsv {
        List<CsvRow> table = rows.subList(rows.indexOf(first), rows.size());
        List<Integer> used = IntStream.range(0, first.width())
                .filter(column ->
                        table.stream().anyMatch(row -> !row.text(column).isEmpty()))
                .boxed()
                .toList();
        Optional<Integer> key = column(options.keyColumn(), "key", first, hasNames);
        Optional<Integer> value = column(options.valueColumn(), "value", first, hasNames);
        if ((key.isEmpty() || value.isEmpty()) && used.size() > 2) {
            throw new BadCsv("line " + first.line() + " has " + used.size() + " columns: " + listed(first) + ". Give "
                    + (key.isEmpty() ? "--key-column" : "") + (key.isEmpty() && value.isEmpty() ? " and " : "")
                    + (value.isEmpty() ? "--value-column" : "") + ", by name or number");
        }
        List<Integer> two = used.size() == 2 ? used : List.of(0, 1);
        int keys = key.orElseGet(() -> other(two, value.orElse(two.getLast())));
        int values = value.orElseGet(() -> other(two, keys));
        if (keys == values
                && (options.keyColumn().isEmpty() || options.valueColumn().isEmpty())) {
            throw new BadCsv(
                    "keys and values would both be column " + (keys + 1) + ". Give --key-column and --value-column");
        }
        if (used.size() > 2
                && (options.keyColumn().isEmpty() || options.valueColumn().isEmpty())) {
            notices.add(
                    "only the columns " + (keys + 1) + " and " + (values + 1) + " of " + used.size() + " are loaded.");
        }
        if (!hasNames && options.header().isEmpty() && isHeader(table, keys, values)) {
            // One of its two columns may be named key or value.
            return columns(first, true);
        }
        return new Columns(hasNames ? Optional.of(first) : Optional.empty(), keys, values, first.width());
    }

    private static int other(List<Integer> two, int one) {
        return two.getFirst() == one ? two.getLast() : two.getFirst();
    }

    /** A title fills only the first cell of its row. */
    private CsvRow belowTitles(CsvRow header) throws BadCsv {
        List<CsvRow> above = rows.subList(0, rows.indexOf(header));
        if (above.stream().anyMatch(row -> row.filled() > 1)) {
            throw new BadCsv(
                    "line " + header.line() + " looks like the header, but rows with several cells are above it."
                            + " Give --skip-lines " + (header.line() - 1) + ", or --no-header if all rows are data");
        } else if (!above.isEmpty()) {
            notices.add("line " + header.line() + " is the header; the lines above it are skipped.");
        }
        return header;
    }

    /** The first row, unless it is a title. */
    private CsvRow firstOfTable() throws BadCsv {
        CsvRow first = rows.getFirst();
        Optional<CsvRow> full = rows.stream().filter(row -> row.filled() > 1).findFirst();
        if (first.defect().isPresent()) {
            throw new BadCsv(
                    "line " + first.line() + " is not CSV: " + first.defect().get());
        } else if (!options.names().isEmpty()) {
            CsvRow likely = full.orElse(first);
            throw new BadCsv("no header has a column \"" + String.join("\" and a column \"", options.names())
                    + "\". Line " + likely.line() + " has " + listed(likely));
        } else if (full.isEmpty() && first.width() == 1) {
            throw new BadCsv(
                    "line " + first.line() + " has one column, but keys and values need two. Check --delimiter");
        }
        boolean isSaidToBeData = first.width() > 1 && !options.header().orElse(true);
        if (first.filled() == 1 && full.isPresent() && !isSaidToBeData) {
            throw new BadCsv("line " + first.line() + " has only its first cell, as a title has. Give --skip-lines "
                    + (full.get().line() - 1) + " if the table begins on line "
                    + full.get().line()
                    + (first.width() > 1 ? ", or --no-header if this is a key with an empty value" : ""));
        }
        return first;
    }

    /** The column that an option chooses, or else the one with the usual name. */
    private static Optional<Integer> column(Optional<String> chosen, String usual, CsvRow first, boolean isHeader)
            throws BadCsv {
        Optional<Integer> number = chosen.flatMap(CsvReadOptions::number);
        if (number.isPresent()) {
            if (number.get() > first.width()) {
                throw new BadCsv(
                        "there is no column " + number.get() + ". Line " + first.line() + " has " + listed(first));
            }
            return Optional.of(number.get() - 1);
        }
        List<Integer> found = isHeader ? named(first, chosen.orElse(usual)) : List.of();
        if (found.size() > 1) {
            throw new BadCsv("several columns are named \"" + chosen.orElse(usual) + "\": " + listed(first)
                    + ". Give --" + usual + "-column with a number");
        }
        return found.stream().findFirst();
    }

    private static List<Integer> named(CsvRow row, String name) {
        return IntStream.range(0, row.width())
                .filter(column -> row.text(column).equalsIgnoreCase(name.strip()))
                .boxed()
                .toList();
    }

    /** A header has words above keys that are none. A row of data has a key or a number like those below it. */
    private boolean isHeader(List<CsvRow> table, int key, int value) throws BadCsv {
        CsvRow first = table.getFirst();
        List<CsvRow> below = table.subList(1, table.size());
        boolean standsOut = standsOut(table, key) || standsOut(table, value);
        if (below.size() > 1 && standsOut(table, key) && is(WORDS, first, value)) {
            notices.add("line " + first.line() + " is taken as the header. If it is data, give --no-header.");
            return true;
        }
        boolean isLikeKeys = first.text(key).matches("(?s)\\S*[0-9/:@]\\S*")
                && below.stream().noneMatch(row -> is(WORDS, row, key));
        if (!standsOut && !first.text(key).isEmpty() && (isLikeKeys || is(NUMBER, first, value))) {
            notices.add("line " + first.line() + " is taken as data. If it is a header, give --header.");
            return false;
        }
        throw new BadCsv("line " + first.line() + " may be a header or data: " + listed(first)
                + ". Give --header or --no-header");
    }

    /** Whether the first cell of a column is the only one with words. Empty cells tell nothing. */
    private static boolean standsOut(List<CsvRow> table, int column) {
        return table.stream().skip(1).anyMatch(row -> !row.text(column).isEmpty())
                && is(WORDS, table.getFirst(), column)
                && table.stream().skip(1).noneMatch(row -> is(WORDS, row, column));
    }

    private static boolean is(Pattern form, CsvRow row, int column) {
        String text = row.text(column);
        return text.length() <= LONGEST_NAME && form.matcher(text).matches();
    }

    private static String listed(CsvRow row) {
        return IntStream.range(0, Math.min(row.width(), SHOWN_COLUMNS))
                        .mapToObj(column -> (column + 1) + " \"" + shortened(row.text(column)) + "\"")
                        .collect(Collectors.joining(", "))
                + (row.width() > SHOWN_COLUMNS ? ", …" : "");
    }

    private static String shortened(String text) {
        String line = text.replaceAll("\\s+", " ");
        return line.codePointCount(0, line.length()) > SHOWN_CHARACTERS
                ? line.substring(0, line.offsetByCodePoints(0, SHOWN_CHARACTERS)) + "…"
                : line;
    }
}
