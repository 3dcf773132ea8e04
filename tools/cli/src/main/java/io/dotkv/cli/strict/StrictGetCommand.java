package io.dotkv.cli.strict;

import com.google.protobuf.util.Durations;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.LookupCommand;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import java.io.IOException;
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
    public Integer call() throws CallFailed, IOException {
        try (Client client = options.openClient()) {
            Entry entry = client.read(
                            StrictServiceGrpc.getGetMethod(),
                            GetRequest.newBuilder().setKey(key).build())
                    .getEntry();
            switch (output.form()) {
                case JSON -> console.out().println(Json.of(entry));
                case RAW -> entry.getValueBytes().concat(entry.getRawValue()).writeTo(console.bytes());
                case TABLE -> rows(entry, new Table()).printTo(console.out());
            }
            if (entry.getVersion() == 0) {
                console.say("the strict key " + DisplayText.line(key) + " has no value."
                        + OtherKeySpace.ordinaryHint(client, entry.getKeyBytes()));
                return ExitCode.NOT_FOUND;
            }
            return ExitCode.OK;
        }
    }

    static Table rows(Entry entry, Table table) {
        table.row("key", DisplayText.line(entry.getKey()));
        if (entry.getVersion() != 0) {
            table.row("value", DisplayText.text(entry.getValueBytes().concat(entry.getRawValue())));
        }
        table.row("version", Long.toString(entry.getVersion()));
        return entry.hasTtl()
                ? table.row("expires", "in " + DisplayText.span(Durations.toMillis(entry.getTtl())))
                : table;
    }
}
