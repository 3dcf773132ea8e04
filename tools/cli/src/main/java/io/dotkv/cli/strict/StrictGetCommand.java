package io.dotkv.cli.strict;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.LookupCommand;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.format.StrictJson;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.StrictEntry;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv strict get}. */
@Command(
        name = "get",
        description = "Reads a strict key with its version.",
        footer = "%n--output raw prints the exact bytes of the value, and nothing else.")
final class StrictGetCommand extends LookupCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text.")
    private String key = "";

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() throws IOException {
        try (DotKv db = options.open()) {
            Optional<StrictEntry<Bytes>> entry = db.strict(Codec.binary()).get(key);
            switch (output.form()) {
                case JSON -> console.out().println(Json.lines(StrictJson.of(key, entry)));
                case RAW ->
                    console.bytes()
                            .write(entry.map(StrictEntry::value)
                                    .orElse(Bytes.EMPTY)
                                    .toByteArray());
                case TABLE -> rows(key, entry, new Table()).printTo(console.out());
            }
            if (entry.isEmpty()) {
                console.say("the strict key " + DisplayText.line(key) + " has no value."
                        + OtherKeySpace.ordinaryHint(db, Bytes.of(key)));
                return ExitCode.NOT_FOUND;
            }
            return ExitCode.OK;
        }
    }

    static Table rows(String key, Optional<StrictEntry<Bytes>> entry, Table table) {
        table.row("key", DisplayText.line(key));
        entry.ifPresent(found -> table.row("value", DisplayText.text(found.value())));
        table.row("version", entry.map(StrictEntry::version).orElse(0L).toString());
        entry.flatMap(StrictEntry::ttl)
                .ifPresent(ttl -> table.row("expires", "in " + DisplayText.span(ttl.toMillis())));
        return table;
    }
}
