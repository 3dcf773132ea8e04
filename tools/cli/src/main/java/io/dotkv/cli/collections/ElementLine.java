package io.dotkv.cli.collections;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.ContentJson;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.Output;
import io.dotkv.client.collections.Scored;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.StreamEntry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An element in each form of output.
 *
 * @param parts the member, the value or score, or both
 * @param remark what only a table shows behind the parts
 */
record ElementLine(Fields json, List<Bytes> parts, Optional<String> remark) {

    static final String FORMS =
            "%n--output json prints one element per line; --output raw prints the bytes of each, with a tab between its parts.";

    ElementLine(Fields json, List<Bytes> parts) {
        this(json, parts, Optional.empty());
    }

    static ElementLine member(Bytes member) {
        return new ElementLine(named(member), List.of(member));
    }

    static ElementLine field(Map.Entry<Bytes, Bytes> field) {
        return new ElementLine(
                named(field.getKey()).bytes("value", "rawValue", field.getValue()),
                List.of(field.getKey(), field.getValue()));
    }

    ElementLine expiring(Optional<Instant> time) {
        return new ElementLine(json.with("expiresAt", time), parts, time.map(at -> "expires " + DisplayText.time(at)));
    }

    static ElementLine entry(StreamEntry<Bytes> entry) {
        Stream<Bytes> fields = entry.fields().stream().flatMap(field -> Stream.of(field.getKey(), field.getValue()));
        return new ElementLine(
                ContentJson.entry(entry),
                Stream.concat(Stream.of(Bytes.of(entry.id())), fields).toList());
    }

    static ElementLine scored(Scored<Bytes> element) {
        Object score = ScoreText.shown(element.score());
        return new ElementLine(
                named(element.member()).with("score", score), List.of(element.member(), Bytes.of(score.toString())));
    }

    static ElementLine value(Bytes value) {
        return new ElementLine(new Fields().bytes("value", "rawValue", value), List.of(value));
    }

    private static Fields named(Bytes member) {
        return new Fields().bytes("member", "rawMember", member);
    }

    /** @param room how many characters of each part a table shows */
    static void print(List<ElementLine> lines, Output form, Console console, int room) {
        Table table = new Table();
        for (ElementLine line : lines) {
            switch (form) {
                case JSON -> console.out().println(Json.of(line.json));
                case RAW ->
                    console.rawLine(line.parts.stream()
                            .reduce((first, second) ->
                                    first.concat(Bytes.of("\t")).concat(second))
                            .orElseThrow());
                case TABLE ->
                    table.row(Stream.concat(
                                    line.parts.stream().map(part -> DisplayText.line(DisplayText.text(part, room))),
                                    line.remark.stream())
                            .toArray(String[]::new));
            }
        }
        table.printTo(console.out());
    }
}
