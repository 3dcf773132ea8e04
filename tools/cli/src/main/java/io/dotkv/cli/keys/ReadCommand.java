package io.dotkv.cli.keys;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.LookupCommand;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.types.ReadResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv read}. */
@Command(
        name = "read",
        description = {
            "Reads everything stored under a key: counters, sets, flags, registers, maps and plain values.",
            "Each line is one value with its type, after the path of map fields that leads to it."
        },
        footer = "%n--output raw prints the bytes of the values, each followed by a line feed, and nothing else.")
public final class ReadCommand extends LookupCommand {
    @Mixin
    private KeyArgument key = new KeyArgument();

    @Mixin
    private FullOption full = new FullOption();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() {
        Bytes bytes = key.bytes();
        try (DotKv db = options.open()) {
            ReadResult<Bytes> result = options.types(db).read(bytes);
            switch (options.form()) {
                case JSON -> console.out().println(Json.lines(KeyJson.read(result)));
                case RAW -> ContentLines.each(result.content(), "", (label, value) -> console.rawLine(value));
                case TABLE -> table(result);
            }
            if (!result.content().isEmpty()) {
                return ExitCode.OK;
            }
            console.say(key + " has nothing: it was never written, was deleted, or has expired."
                    + OtherKeySpace.strictHint(db, bytes));
            return ExitCode.NOT_FOUND;
        }
    }

    private void table(ReadResult<Bytes> result) {
        Table table = new Table().row("key", key.toString());
        ContentLines.each(
                result.content(), "", (label, value) -> table.row(label, DisplayText.text(value, full.room(console))));
        table.row("read from", String.join(", ", result.answeredBy()));
        table.printTo(console.out());
    }
}
