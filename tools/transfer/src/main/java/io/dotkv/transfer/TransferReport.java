package io.dotkv.transfer;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Output;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** What {@code load} or {@code import} prints at its end, in each form of output. */
public final class TransferReport {
    private final long written;
    private final Map<String, Object> json = new LinkedHashMap<>();
    private final Table table = new Table();

    /** @param written the one number of the raw form */
    public TransferReport(long written) {
        this.written = written;
    }

    /** A field that only JSON has. */
    public TransferReport field(String name, Object value) {
        json.put(name, value);
        return this;
    }

    /** A field of JSON with this name, and a row of the table with this label. */
    public TransferReport count(String name, String label, long count) {
        table.row(label, DisplayText.number(count));
        return field(name, count);
    }

    /** The same, but the table leaves a count of 0 out. */
    public TransferReport countIfAny(String name, String label, long count) {
        return count == 0 ? field(name, count) : count(name, label, count);
    }

    /** The parts of the last count. */
    public TransferReport parts(String name, Tally<?> tally) {
        tally.counts()
                .forEach((part, count) -> table.row(
                        "  " + part.name().toLowerCase(Locale.ROOT).replace('_', ' '), DisplayText.number(count)));
        return field(name, tally.counts());
    }

    public TransferReport time(long nanos) {
        table.row("seconds", String.format(Locale.ROOT, "%,.1f", nanos / 1e9));
        return field("seconds", nanos / 1e9);
    }

    public void print(Console console, Output form) {
        switch (form) {
            case RAW -> console.out().println(written);
            case JSON -> console.out().println(Json.of(json));
            case TABLE -> table.printTo(console.out());
        }
    }

    /** The beginning of a line of progress; empty if the total is 0, which stands for unknown. */
    public static String percent(long done, long total) {
        return total == 0 ? "" : String.format(Locale.ROOT, "%3d %%  ", Math.min(100, 100 * done / total));
    }
}
