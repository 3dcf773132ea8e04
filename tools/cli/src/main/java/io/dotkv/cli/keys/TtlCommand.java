package io.dotkv.cli.keys;

import com.google.common.collect.Maps;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.LookupCommand;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.DataType;
import io.dotkv.proto.replication.v1.Expiry;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv ttl}. */
@Command(
        name = "ttl",
        description = "Shows when the values, elements and fields of a key expire.",
        footer = "%n--output raw prints the seconds left of each part that expires.")
public final class TtlCommand extends LookupCommand {
    @Mixin
    private KeyArgument key = new KeyArgument();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() throws CallFailed {
        ReadResponse response;
        try (Client client = options.openClient()) {
            response = client.read(
                    ReplicationServiceGrpc.getReadMethod(),
                    ReadRequest.newBuilder()
                            .setRawKey(key.bytes())
                            .setConsistency(options.consistency())
                            .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                            .build());
            if (response.getPresence() != Presence.FOUND) {
                console.say(key + " has nothing: it was never written, was deleted, or has expired."
                        + OtherKeySpace.strictHint(client, key.bytes()));
                return ExitCode.NOT_FOUND;
            }
        }
        Map<String, Timestamp> parts = new LinkedHashMap<>();
        collect(response.getContent(), "", parts);
        Table table = new Table();
        switch (options.form()) {
            case JSON -> console.out().println(Json.of(Maps.transformValues(parts, Timestamps::toString)));
            case RAW -> parts.values().forEach(time -> console.out().println(leftMillis(time) / 1000));
            case TABLE ->
                parts.forEach((part, time) ->
                        table.row(part, DisplayText.time(time), "in " + DisplayText.span(leftMillis(time))));
        }
        table.printTo(console.out());
        if (parts.isEmpty()) {
            console.say(key + " does not expire.");
        }
        return ExitCode.OK;
    }

    private static long leftMillis(Timestamp time) {
        return Math.max(0, Timestamps.toMillis(time) - System.currentTimeMillis());
    }

    private static void collect(Content content, String within, Map<String, Timestamp> parts) {
        for (Expiry expiry : content.getExpiriesList()) {
            String type = expiry.getType() == DataType.REGISTER
                    ? "value"
                    : expiry.getType().name().toLowerCase(Locale.ROOT).replace('_', '-');
            String which = expiry.getPosition() > 0 ? " " + (expiry.getPosition() + 1) : "";
            parts.put(
                    within
                            + type
                            + (expiry.getElement().isEmpty() ? which : " " + DisplayText.line(expiry.getElement())),
                    expiry.getExpiresAt());
        }
        new TreeMap<>(content.getMap().getFieldsMap())
                .forEach((name, field) -> collect(field, within + DisplayText.line(name) + " ", parts));
    }
}
