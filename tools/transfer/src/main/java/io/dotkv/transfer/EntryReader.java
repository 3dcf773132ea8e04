package io.dotkv.transfer;

import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.input.TextInput;
import io.dotkv.cli.input.TsvWarnings;
import io.dotkv.client.data.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the entries on the lines of one input, and warns of what may be meant otherwise. Not thread-safe. */
final class EntryReader implements EntryInput {
    private static final Bytes RETURN = Bytes.of("\r");

    private final Lines lines;
    private final Format format;
    private final boolean keepsReturns;
    private final Consumer<String> warn;
    private final TsvWarnings warnings;
    private boolean toldReturn;

    /** @param keepsReturns whether a carriage return at the end of a line of tsv belongs to the value */
    EntryReader(InputStream in, Format format, boolean keepsReturns, Consumer<String> warn) {
        this.lines = new Lines(in, MAX_LINE_BYTES);
        this.format = format;
        this.keepsReturns = keepsReturns;
        this.warn = warn;
        this.warnings = new TsvWarnings(warn);
    }

    @Override
    public Optional<Item> next() throws IOException {
        return lines.next().map(line -> new Item(line, () -> read(line)));
    }

    @Override
    public long readBytes() {
        return lines.readBytes();
    }

    private Optional<DumpEntry> read(Lines.Line line) throws BadLine {
        Bytes bytes = line.bytes();
        if (TextInput.isEmptyLine(bytes)) {
            return Optional.empty();
        } else if (format != Format.TSV) {
            return Optional.of(format.read(bytes));
        }
        boolean dropsReturn = !keepsReturns && bytes.endsWith(RETURN);
        DumpEntry entry = format.read(dropsReturn ? bytes.slice(0, bytes.size() - 1) : bytes);
        if (dropsReturn && !toldReturn) {
            toldReturn = true;
            warn.accept("warning: line " + line.number() + " ends with a carriage return, which is taken as part of the"
                    + " line break. If it belongs to the value, as in a dump, load the file with --keep-cr.");
        }
        warnings.look(line.number(), entry.key(), entry.plainValues().getFirst());
        return Optional.of(entry);
    }
}
