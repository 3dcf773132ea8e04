package io.dotkv.transfer;

import io.dotkv.cli.input.BadLine;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.csv.BadCsv;
import io.dotkv.transfer.csv.CsvLayout;
import io.dotkv.transfer.csv.CsvPairs;
import io.dotkv.transfer.csv.CsvReader;
import io.dotkv.transfer.csv.CsvRow;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;

/** The entries in the rows of CSV. Not thread-safe. */
final class CsvInput implements EntryInput {
    private final CsvReader rows;
    private final CsvPairs pairs;

    /** @param in UTF-8 from its beginning, with the lines above the data */
    CsvInput(InputStream in, CsvLayout layout, Consumer<String> warn) throws IOException {
        in.skipNBytes(layout.headBytes());
        this.rows = new CsvReader(in, layout.delimiter(), layout.firstLine(), MAX_LINE_BYTES);
        this.pairs = new CsvPairs(layout, warn);
    }

    @Override
    public Optional<Item> next() throws IOException {
        return rows.next()
                .map(row ->
                        new Item(new Lines.Line(row.line(), Bytes.copyOf(row.bytes()), row.isCut()), () -> entry(row)));
    }

    private Optional<DumpEntry> entry(CsvRow row) throws BadLine {
        if (row.isBlank()) {
            return Optional.empty();
        }
        try {
            CsvPairs.Pair pair = pairs.of(row);
            return Optional.of(Format.checked(DumpEntry.plain(Bytes.copyOf(pair.key()), Bytes.copyOf(pair.value()))));
        } catch (BadCsv bad) {
            throw new BadLine(bad.why());
        }
    }

    @Override
    public long readBytes() {
        return rows.readBytes();
    }
}
