package io.dotkv.cli.keys;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.LookupCommand;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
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
    public Integer call() throws CallFailed {
        ReadRequest request = ReadRequest.newBuilder()
                .setRawKey(key.bytes())
                .setConsistency(options.consistency())
                .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                .build();
        try (Client client = options.openClient()) {
            ReadResponse response = client.read(ReplicationServiceGrpc.getReadMethod(), request);
            switch (options.form()) {
                case JSON -> console.out().println(Json.of(response));
                case RAW -> ContentLines.each(response.getContent(), "", (label, value) -> console.rawLine(value));
                case TABLE -> table(response);
            }
            if (response.getPresence() == Presence.FOUND) {
                return ExitCode.OK;
            }
            console.say(key + " has nothing: it was never written, was deleted, or has expired."
                    + OtherKeySpace.strictHint(client, key.bytes()));
            return ExitCode.NOT_FOUND;
        }
    }

    private void table(ReadResponse response) {
        Table table = new Table().row("key", key.toString());
        ContentLines.each(
                response.getContent(),
                "",
                (label, value) -> table.row(label, DisplayText.text(value, full.room(console))));
        table.row("read from", String.join(", ", response.getAnsweredByList()));
        table.printTo(console.out());
    }
}
