package io.dotkv.transfer;

import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.input.TextInput;
import io.dotkv.transfer.aof.RedisFiles;
import io.dotkv.transfer.csv.BadCsv;
import io.dotkv.transfer.csv.CsvLayout;
import io.dotkv.transfer.csv.CsvReadOptions;
import io.dotkv.transfer.csv.CsvSample;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The input of a load, whose format is settled before anything is written. */
sealed interface LoadInput {
    /** Begins to read the entries. */
    EntryInput entries(boolean keepsReturns, Consumer<String> warn) throws IOException;

    /** What a file of failed lines must begin with, to be read as this input is. */
    byte[] head();

    /** An entry on each line. */
    record OfLines(BufferedInputStream in, Format format) implements LoadInput {
        @Override
        public EntryInput entries(boolean keepsReturns, Consumer<String> warn) {
            return new EntryReader(in, format, keepsReturns, warn);
        }

        @Override
        public byte[] head() {
            return new byte[0];
        }
    }

    /** @param isConverted whether the file has another encoding than the stream, which is UTF-8 */
    record OfCsv(BufferedInputStream in, CsvLayout layout, boolean isConverted) implements LoadInput {
        @Override
        public EntryInput entries(boolean keepsReturns, Consumer<String> warn) throws IOException {
            layout.notices().forEach(warn);
            return new CsvInput(in, layout, warn);
        }

        /** Failed rows are in UTF-8, and a byte order mark overrides {@code --encoding}. */
        @Override
        public byte[] head() {
            return layout.head(isConverted);
        }
    }

    /**
     * Looks at the beginning of an input.
     *
     * @param format none to tell it by the content
     * @throws BadLine when it holds no entries, or can be read in several ways
     */
    static LoadInput of(InputStream raw, Path file, @Nullable FileFormat format, CsvReadOptions csv)
            throws IOException, BadLine {
        TextInput text = TextInput.unpacked(raw);
        Optional<String> ofRedis = RedisFiles.kindOf(text.asUtf8(Optional.empty()));
        if (ofRedis.isPresent()) {
            throw new BadLine("the input is " + ofRedis.get() + " of Redis. Give it to dotkv import");
        }
        if (format == null || format == FileFormat.CSV) {
            Optional<Charset> encoding = text.markedEncoding().or(csv::encoding);
            try {
                BufferedInputStream in = text.asUtf8(encoding);
                boolean isNamed = file.toString().toLowerCase(Locale.ROOT).matches("(?s).*\\.csv(\\.gz)?");
                if (format == FileFormat.CSV || csv.isGiven() || (isNamed && text.isUtf16()) || isCsv(in, isNamed)) {
                    return new OfCsv(in, CsvSample.of(in).layout(csv), encoding.isPresent());
                }
            } catch (CharacterCodingException malformed) {
                throw new BadLine("the input is not valid " + encoding.orElseThrow());
            } catch (BadCsv unclear) {
                throw new BadLine(unclear.why());
            }
        }
        BufferedInputStream in = text.lines();
        return new OfLines(in, format == null ? Format.of(file, in) : format.ofLines());
    }

    /** What begins as tsv or JSON is never CSV, and is not waited for beyond its first line. */
    private static boolean isCsv(BufferedInputStream in, boolean isNamed) throws IOException {
        return !Format.beginsEntries(in) && CsvSample.of(in).looksLikeCsv(isNamed);
    }
}
