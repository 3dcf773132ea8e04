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
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import java.time.Instant;
import java.util.LinkedHashMap;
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
    public Integer call() {
        Content<Bytes> content;
        try (DotKv db = options.open()) {
            content = options.types(db).read(key.bytes()).content();
            if (content.isEmpty()) {
                console.say(key + " has nothing: it was never written, was deleted, or has expired."
                        + OtherKeySpace.strictHint(db, key.bytes()));
                return ExitCode.NOT_FOUND;
            }
        }
        Map<String, Instant> parts = new LinkedHashMap<>();
        collect(content, "", parts);
        Table table = new Table();
        switch (options.form()) {
            case JSON -> console.out().println(Json.of(parts));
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

    private static long leftMillis(Instant time) {
        return Math.max(0, time.toEpochMilli() - System.currentTimeMillis());
    }

    private static void collect(Content<Bytes> content, String within, Map<String, Instant> parts) {
        for (Content.Expiry<Bytes> expiry : content.expiries()) {
            String type = expiry.type() == DataType.REGISTER ? "value" : ContentLines.name(expiry.type());
            String which = expiry.element()
                    .map(element -> " " + DisplayText.line(element))
                    .orElse(expiry.position() > 0 ? " " + (expiry.position() + 1) : "");
            parts.put(within + type + which, expiry.expiresAt());
        }
        new TreeMap<>(content.map())
                .forEach((name, field) -> collect(field, within + DisplayText.line(name) + " ", parts));
    }
}
