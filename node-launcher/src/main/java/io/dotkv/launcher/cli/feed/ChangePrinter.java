package io.dotkv.launcher.cli.feed;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.util.Timestamps;
import io.dotkv.launcher.cli.format.Console;
import io.dotkv.launcher.cli.format.ContentLines;
import io.dotkv.launcher.cli.format.DisplayText;
import io.dotkv.launcher.cli.format.Json;
import io.dotkv.launcher.cli.format.Output;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.Kind;
import io.dotkv.proto.feed.v1.WatchResponse;
import java.util.Locale;
import java.util.UUID;

/** Prints changes, one on each line. */
record ChangePrinter(Console console, Output form, boolean isCloudEvents) {
    void print(WatchResponse response) {
        for (Change change : response.getChangesList()) {
            if (isCloudEvents || form == Output.JSON) {
                console.out().println(isCloudEvents ? cloudEvent(change) : Json.lineOf(change));
            } else if (change.getKind() != Kind.RESYNC) {
                console.out().println(form == Output.RAW ? key(change) : line(change));
            }
        }
        long resyncs = response.getChangesList().stream()
                .filter(change -> change.getKind() == Kind.RESYNC)
                .count();
        if (resyncs > 0 && !isCloudEvents && form != Output.JSON) {
            console.say("resync of " + DisplayText.count(resyncs, "partition", "partitions")
                    + ": earlier changes are not delivered, and what is kept follows.");
        }
        console.out().flush();
    }

    private static String key(Change change) {
        return DisplayText.line(change.getKeyBytes().concat(change.getRawKey()));
    }

    private static String kind(Change change) {
        return change.getKind().name().toLowerCase(Locale.ROOT);
    }

    private static String line(Change change) {
        StringBuilder line = new StringBuilder(change.hasTime() ? Timestamps.toString(change.getTime()) + "  " : "");
        line.append(kind(change)).append("  ").append(key(change));
        ContentLines.each(
                change.getContent(),
                "",
                (label, value) -> line.append("  ")
                        .append(label.equals("value") ? "" : label + "=")
                        .append(DisplayText.line(value)));
        change.getEntriesList()
                .forEach(entry -> line.append("  ")
                        .append(entry.getKey().equals(change.getKey()) ? "" : DisplayText.line(entry.getKey()) + "=")
                        .append(DisplayText.line(entry.getValueBytes().concat(entry.getRawValue()))));
        return line.toString();
    }

    /**
     * The JSON format of CloudEvents 1.0. Receivers drop repeated ids, so only events of the history have their own.
     */
    private static String cloudEvent(Change change) {
        JsonObject event = new JsonObject();
        event.addProperty("specversion", "1.0");
        event.addProperty(
                "id", change.hasTime() ? change.getId() : UUID.randomUUID().toString());
        event.addProperty("source", "/dotkv/partitions/" + change.getPartition());
        event.addProperty("type", "io.dotkv." + kind(change));
        if (change.hasKey()) {
            event.addProperty("subject", change.getKey());
        }
        if (change.hasTime()) {
            event.addProperty("time", Timestamps.toString(change.getTime()));
        }
        event.addProperty("datacontenttype", "application/json");
        event.add("data", JsonParser.parseString(Json.lineOf(change)));
        return event.toString();
    }
}
