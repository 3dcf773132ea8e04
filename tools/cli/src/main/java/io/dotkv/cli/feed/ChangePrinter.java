package io.dotkv.cli.feed;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.util.Timestamps;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.Output;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.Kind;
import io.dotkv.proto.feed.v1.WatchResponse;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Prints changes, one on each line.
 *
 * @param source with it they are CloudEvents, whose sources begin with it
 */
record ChangePrinter(Console console, Output form, Optional<String> source) {
    void print(WatchResponse response) {
        lines(response).forEach(console.out()::println);
        tellResyncs(response);
        console.out().flush();
    }

    /** The line of each change. Only JSON has one for a resync. */
    Stream<String> lines(WatchResponse response) {
        Stream<Change> changes = response.getChangesList().stream();
        if (source.isPresent()) {
            return changes.map(change -> cloudEvent(change, source.get(), response.getClusterId()));
        } else if (form == Output.JSON) {
            return changes.map(Json::lineOf);
        }
        return changes.filter(change -> change.getKind() != Kind.RESYNC)
                .map(form == Output.RAW ? ChangePrinter::key : ChangePrinter::line);
    }

    /** Tells the person of the resyncs that have no line. */
    void tellResyncs(WatchResponse response) {
        long resyncs = response.getChangesList().stream()
                .filter(change -> change.getKind() == Kind.RESYNC)
                .count();
        if (resyncs > 0 && source.isEmpty() && form != Output.JSON) {
            console.say("resync of " + DisplayText.count(resyncs, "partition", "partitions")
                    + ": earlier changes are not delivered, and what is kept follows.");
        }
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
     * Dots repeat in other clusters, also in one that was restored from a backup.
     *
     * @param cluster empty if the node does not tell it
     */
    private static String cloudEvent(Change change, String source, String cluster) {
        String id = cluster.isEmpty() ? change.getId() : cluster + "/" + change.getId();
        JsonObject event = new JsonObject();
        event.addProperty("specversion", "1.0");
        event.addProperty("id", change.hasTime() ? id : UUID.randomUUID().toString());
        event.addProperty("source", source + "/partitions/" + change.getPartition());
        event.addProperty("type", "io.dotkv." + kind(change));
        if (!cluster.isEmpty()) {
            event.addProperty("dotkvcluster", cluster);
        }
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
