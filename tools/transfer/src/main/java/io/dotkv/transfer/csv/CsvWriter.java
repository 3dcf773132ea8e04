package io.dotkv.transfer.csv;

import io.dotkv.cli.api.DisplayText;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Writes the rows of one dump, as its options for CSV say. Not thread-safe. */
public final class CsvWriter {
    /** What a load would take for the header, a {@code sep=} line, JSON or bzip2. */
    private static final Pattern MISLEADING = Pattern.compile("(?is)key|(sep=|[\\[{]|BZh).*");

    private static final int HEAD_BYTES = 4;

    @Option(
            names = "--delimiter",
            paramLabel = "CHARACTER",
            converter = Delimiter.class,
            description = "In csv, what is between cells: " + Delimiter.CHOICES + ". Default: comma.")
    private @Nullable Byte delimiter;

    @Option(names = "--no-header", description = "In csv, leave out the row that names the columns.")
    private boolean hasNoHeader;

    @Option(names = "--bom", description = "In csv, begin with a byte order mark, by which Excel knows UTF-8.")
    private boolean hasMark;

    @Option(
            names = "--verbatim",
            description = "In csv, put no apostrophe in front of a cell that a spreadsheet would run as a formula.")
    private boolean isVerbatim;

    private long formulas;

    /** Whether any of the options is given. */
    public boolean isGiven() {
        return delimiter != null || hasNoHeader || hasMark || isVerbatim;
    }

    /** What stands above the first row. */
    public byte[] head() {
        return ((hasMark ? "\uFEFF" : "") + (hasNoHeader ? "" : "key" + (char) delimiter() + "value\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** A row, without its line break. */
    public byte[] row(byte[] key, byte[] value) throws BadCsv {
        if (!CsvPairs.isText(key) || !CsvPairs.isText(value)) {
            throw new BadCsv("its " + (CsvPairs.isText(key) ? "value" : "key") + " is binary, and csv holds only text");
        }
        ByteArrayOutputStream row = new ByteArrayOutputStream(key.length + value.length + 1);
        write(key, row);
        row.write(delimiter());
        write(value, row);
        return row.toByteArray();
    }

    /** Sentences about the rows so far: which were escaped, and what a load must be told. */
    public List<String> notices() {
        List<String> notices = new ArrayList<>();
        if (formulas > 0) {
            notices.add(DisplayText.count(formulas, "cell begins", "cells begin") + " like a formula. Each got an"
                    + " apostrophe, so that no spreadsheet runs it; load removes it, and --verbatim writes none.");
        }
        boolean isDetected = !hasNoHeader && (delimiter() == ',' || delimiter() == ';');
        String options = (isDetected ? "" : " --delimiter " + Delimiter.name(delimiter()))
                + (hasNoHeader ? " --no-header" : "")
                + (isVerbatim ? " --verbatim" : "");
        if (!options.isEmpty()) {
            notices.add("load this dump with" + options + ".");
        }
        return notices;
    }

    private byte delimiter() {
        return delimiter == null ? (byte) ',' : delimiter;
    }

    private void write(byte[] content, ByteArrayOutputStream row) {
        byte[] cell = isVerbatim ? content : Formulas.escaped(content);
        formulas += cell.length - content.length;
        if (!needsQuotes(cell)) {
            row.writeBytes(cell);
            return;
        }
        row.write('"');
        for (byte each : cell) {
            if (each == '"') {
                row.write(each);
            }
            row.write(each);
        }
        row.write('"');
    }

    /** Also for the other usual delimiters, which a reader may try. */
    private boolean needsQuotes(byte[] cell) {
        for (byte each : cell) {
            if (each == delimiter() || each == ',' || each == ';' || each == '"' || (each >= 0 && each < ' ')) {
                return true;
            }
        }
        String head = new String(cell, 0, Math.min(HEAD_BYTES, cell.length), StandardCharsets.ISO_8859_1);
        return CsvPairs.isPadded(cell) || MISLEADING.matcher(head).matches();
    }
}
