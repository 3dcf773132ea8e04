package io.dotkv.transfer.csv;

import static io.dotkv.cli.api.UsageException.refuse;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code load} for CSV. Each of them implies that format. */
public final class CsvReadOptions {
    @Option(
            names = "--delimiter",
            paramLabel = "CHARACTER",
            converter = Delimiter.class,
            description = "In csv, what is between cells: " + Delimiter.CHOICES + ". Default: by the content.")
    private @Nullable Byte delimiter;

    @Option(names = "--header", description = "In csv, the first row names the columns.")
    private boolean hasHeader;

    @Option(names = "--no-header", description = "In csv, the first row is data.")
    private boolean hasNoHeader;

    @Option(
            names = "--key-column",
            paramLabel = "COLUMN",
            description = "In csv, the column of the keys: its name, or its number from 1. Default: the one named key,"
                    + " or the first of two.")
    private @Nullable String keyColumn;

    @Option(
            names = "--value-column",
            paramLabel = "COLUMN",
            description = "In csv, the column of the values. Default: the one named value, or the other of two.")
    private @Nullable String valueColumn;

    @Option(
            names = "--skip-lines",
            paramLabel = "COUNT",
            description = "In csv, the number of lines above the table, such as titles.")
    private @Nullable Integer skippedLines;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            converter = Encoding.class,
            description = "In csv, the encoding of a file without a byte order mark, such as windows-1252. Default:"
                    + " UTF-8.")
    private @Nullable Charset encoding;

    @Option(names = "--verbatim", description = "In csv, keep an apostrophe in front of =, +, - or @.")
    private boolean isVerbatim;

    /** Whether any of them is given. */
    public boolean isGiven() {
        return hasHeader
                || hasNoHeader
                || isVerbatim
                || delimiter != null
                || keyColumn != null
                || valueColumn != null
                || skippedLines != null
                || encoding != null;
    }

    /** Refuses options that contradict each other. */
    public void check() {
        refuse(hasHeader && hasNoHeader, "give --header or --no-header, not both");
        refuse(hasNoHeader && !names().isEmpty(), "with --no-header, columns are chosen by number");
        refuse(skippedLines() < 0, "--skip-lines is at least 0, not " + skippedLines);
        refuse(
                chosen().anyMatch(column -> column.isBlank() || number(column).orElse(1) < 1),
                "a column is a name, or a number from 1");
    }

    public Optional<Charset> encoding() {
        return Optional.ofNullable(encoding);
    }

    Optional<Byte> delimiter() {
        return Optional.ofNullable(delimiter);
    }

    /** Whether there is a header, if that was said. */
    Optional<Boolean> header() {
        return hasHeader || hasNoHeader ? Optional.of(hasHeader) : Optional.empty();
    }

    Optional<String> keyColumn() {
        return Optional.ofNullable(keyColumn);
    }

    Optional<String> valueColumn() {
        return Optional.ofNullable(valueColumn);
    }

    /** The columns that are chosen by name. */
    List<String> names() {
        return chosen().filter(column -> number(column).isEmpty()).toList();
    }

    int skippedLines() {
        return skippedLines == null ? 0 : skippedLines;
    }

    boolean isVerbatim() {
        return isVerbatim;
    }

    /** The number of a column, unless this is a name. */
    static Optional<Integer> number(String column) {
        return column.matches("-?[0-9]{1,9}") ? Optional.of(Integer.parseInt(column)) : Optional.empty();
    }

    private Stream<String> chosen() {
        return Stream.concat(keyColumn().stream(), valueColumn().stream());
    }

    static final class Encoding implements ITypeConverter<Charset> {
        @Override
        public Charset convert(String name) {
            try {
                return Charset.forName(name);
            } catch (IllegalArgumentException unknown) {
                throw new TypeConversionException("'" + name + "' is no known encoding, as UTF-8 or windows-1252 are");
            }
        }
    }
}
