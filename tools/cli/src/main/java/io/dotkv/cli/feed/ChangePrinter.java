package io.dotkv.cli.feed;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.ContentJson;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.StrictJson;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.feeds.ChangeBatch;
import io.dotkv.client.feeds.ChangeKind;
import io.dotkv.client.feeds.ChangedElement;
import io.dotkv.client.feeds.KeyChange;
import java.util.HexFormat;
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
    void print(ChangeBatch<Bytes, Bytes> batch) {
        lines(batch).forEach(console.out()::println);
        tellResyncs(batch);
        console.out().flush();
    }

    /** The line of each change. Only JSON has one for a resync. */
    Stream<String> lines(ChangeBatch<Bytes, Bytes> batch) {
        Stream<KeyChange<Bytes, Bytes>> changes = batch.changes().stream();
        if (source.isPresent()) {
            return changes.map(change -> Json.of(cloudEvent(change, source.get(), batch.clusterId())));
        } else if (form == Output.JSON) {
            return changes.map(change -> Json.of(json(change)));
        }
        return changes.filter(change -> change.kind() != ChangeKind.RESYNC)
                .map(form == Output.RAW ? ChangePrinter::key : ChangePrinter::line);
    }

    /** Tells the person of the resyncs that have no line. */
    void tellResyncs(ChangeBatch<Bytes, Bytes> batch) {
        long resyncs = batch.changes().stream()
                .filter(change -> change.kind() == ChangeKind.RESYNC)
                .count();
        if (resyncs > 0 && source.isEmpty() && form != Output.JSON) {
            console.say("resync of " + DisplayText.count(resyncs, "partition", "partitions")
                    + ": earlier changes are not delivered, and what is kept follows.");
        }
    }

    private static String key(KeyChange<Bytes, Bytes> change) {
        return DisplayText.line(change.key().orElse(Bytes.EMPTY));
    }

    private static String kind(KeyChange<Bytes, Bytes> change) {
        return change.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String line(KeyChange<Bytes, Bytes> change) {
        StringBuilder line =
                new StringBuilder(change.time().map(time -> time + "  ").orElse(""));
        line.append(kind(change)).append("  ").append(key(change));
        ContentLines.each(
                change.content(),
                "",
                (label, value) -> line.append("  ")
                        .append(label.equals("value") ? "" : label + "=")
                        .append(DisplayText.line(value)));
        if (change.element().isEmpty()) {
            change.content().large().forEach(type -> line.append("  large=").append(ContentLines.name(type)));
        } else if (change.kind() == ChangeKind.ELEMENT_REMOVED) {
            line.append("  ").append(removed(change.element().get()));
        } else if (change.kind() == ChangeKind.ELEMENTS_CLEARED) {
            line.append("  ").append(ContentLines.name(change.element().get().type()));
        }
        String group = change.key().flatMap(Bytes::text).orElse("");
        change.entries()
                .forEach(entry -> line.append("  ")
                        .append(entry.key().equals(group) ? "" : DisplayText.line(entry.key()) + "=")
                        .append(DisplayText.line(entry.value())));
        return line.toString();
    }

    private static String removed(ChangedElement element) {
        return ContentLines.name(element.type())
                + element.name()
                        .map(name -> "=" + DisplayText.line(name))
                        .orElseGet(() ->
                                " id=" + HexFormat.of().formatHex(element.id().toByteArray()));
    }

    private static Fields json(ChangedElement element) {
        Fields fields = new Fields().with("type", TypeNames.of(element.type())).with("id", element.id());
        element.name().ifPresent(name -> fields.bytes("name", "rawName", name));
        return fields;
    }

    private static Fields json(KeyChange<Bytes, Bytes> change) {
        Fields fields = new Fields().with("kind", change.kind().name());
        change.key().ifPresent(key -> fields.bytes("key", "rawKey", key));
        return fields.with("partition", change.partition())
                .with("id", change.id().orElse(""))
                .with(
                        "content",
                        Optional.of(change.content())
                                .filter(content -> !content.isEmpty())
                                .map(ContentJson::of))
                .with("entries", change.entries().stream().map(StrictJson::of).toList())
                .with("time", change.time())
                .with("element", change.element().map(ChangePrinter::json));
    }

    /**
     * The JSON format of CloudEvents 1.0. Receivers drop repeated ids, so only events of the history have their own.
     * Dots repeat in other clusters, also in one that was restored from a backup.
     *
     * @param cluster empty if the node does not tell it
     */
    private static Fields cloudEvent(KeyChange<Bytes, Bytes> change, String source, Optional<String> cluster) {
        String id = cluster.map(name -> name + "/").orElse("") + change.id().orElse("");
        return new Fields()
                .with("specversion", "1.0")
                .with("id", change.time().isPresent() ? id : UUID.randomUUID().toString())
                .with("source", source + "/partitions/" + change.partition())
                .with("type", "io.dotkv." + kind(change))
                .with("dotkvcluster", cluster)
                .with("subject", change.key().flatMap(Bytes::text).filter(ChangePrinter::isAttribute))
                .with("time", change.time())
                .with("datacontenttype", "application/json")
                .with("data", json(change));
    }

    /** CloudEvents forbids control characters and the noncharacters of Unicode, and a subject that is empty. */
    private static boolean isAttribute(String text) {
        return !text.isEmpty()
                && text.codePoints()
                        .noneMatch(point -> Character.isISOControl(point)
                                || (point >= 0xFDD0 && point <= 0xFDEF)
                                || (point & 0xFFFE) == 0xFFFE);
    }
}
