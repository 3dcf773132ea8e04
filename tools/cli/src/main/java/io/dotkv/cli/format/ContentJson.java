package io.dotkv.cli.format;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.data.StreamEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The contents of a key as JSON, with the names that they have in the API. */
public enum ContentJson {
    /** As commands print it: also with the fields that are 0 or empty. */
    OUTPUT,
    /** As a dump has it: without those, with the fields of maps sorted, and with counters in quotes. */
    DUMP;

    /** In the form for output. */
    public static Fields of(Content<Bytes> content) {
        return OUTPUT.fields(content);
    }

    public Fields fields(Content<Bytes> content) {
        Fields json = new Fields();
        if (content.has(DataType.COUNTER)) {
            json.with("counter", Map.of("value", this == DUMP ? Long.toString(content.counter()) : content.counter()));
        }
        if (content.has(DataType.SET)) {
            json.with("set", set(content.set()));
        }
        if (content.has(DataType.REMOVE_WINS_SET)) {
            json.with("removeWinsSet", set(content.removeWinsSet()));
        }
        if (content.flag()) {
            json.with("flag", Map.of("state", "ON"));
        }
        if (!content.disableWinsFlag()) {
            json.with("disableWinsFlag", Map.of("state", "OFF"));
        }
        if (content.has(DataType.REGISTER)) {
            List<Fields> values =
                    content.register().stream().map(ContentJson::value).toList();
            json.with("register", new Fields().with("values", shown(values, values.isEmpty())));
        }
        json.with("lastWrite", content.lastWrite().map(ContentJson::value));
        if (content.has(DataType.MAP)) {
            Map<String, Fields> map = this == DUMP ? new TreeMap<>() : new LinkedHashMap<>();
            content.map().forEach((name, field) -> map.put(name, fields(field)));
            List<Fields> raw = new ArrayList<>();
            content.rawMap()
                    .forEach((name, field) ->
                            raw.add(new Fields().with("name", name).with("content", fields(field))));
            json.with(
                    "map",
                    new Fields().with("fields", shown(map, map.isEmpty())).with("rawFields", unlessEmpty(raw)));
        }
        addOrdered(content, json);
        List<Fields> expiries = content.expiries().stream().map(this::expiry).toList();
        return json.with("expiries", shown(expiries, expiries.isEmpty()));
    }

    private void addOrdered(Content<Bytes> content, Fields json) {
        if (content.has(DataType.SORTED_SET)) {
            List<Fields> elements = new ArrayList<>();
            content.sortedSet()
                    .forEach((element, score) -> elements.add(
                            value(element).with("score", Double.isFinite(score) ? score : score.toString())));
            json.with("sortedSet", Map.of("elements", elements));
        }
        if (content.has(DataType.LIST)) {
            json.with(
                    "list",
                    new Fields()
                            .with(
                                    "values",
                                    content.list().stream()
                                            .map(ContentJson::value)
                                            .toList())
                            .with("positions", unlessEmpty(this == DUMP ? List.of() : content.positions())));
        }
        if (content.has(TypeNames.STREAM)) {
            json.with(
                    "stream",
                    Map.of(
                            "entries",
                            content.stream().stream().map(ContentJson::entry).toList()));
        }
        json.with("large", unlessEmpty(this == DUMP ? List.of() : TypeNames.of(content.large())));
    }

    public static Fields entry(StreamEntry<Bytes> entry) {
        return new Fields()
                .with("id", entry.id())
                .with(
                        "fields",
                        entry.fields().stream()
                                .map(field -> new Fields()
                                        .bytes("name", "rawName", field.getKey())
                                        .bytes("value", "rawValue", field.getValue()))
                                .toList());
    }

    private static Optional<Object> unlessEmpty(Collection<?> items) {
        return items.isEmpty() ? Optional.empty() : Optional.of(items);
    }

    public Fields set(Set<Bytes> elements) {
        List<String> texts =
                elements.stream().flatMap(element -> element.text().stream()).toList();
        List<Bytes> others =
                elements.stream().filter(element -> element.text().isEmpty()).toList();
        return new Fields()
                .with("elements", shown(texts, texts.isEmpty()))
                .with("rawElements", shown(others, others.isEmpty()));
    }

    private static Fields value(Bytes value) {
        return new Fields().bytes("value", "rawValue", value);
    }

    private Fields expiry(Content.Expiry<Bytes> expiry) {
        return new Fields()
                .with("type", TypeNames.of(expiry.type()))
                .with(
                        "element",
                        shown(
                                expiry.element().orElse(Bytes.EMPTY),
                                expiry.element().isEmpty()))
                .with("position", shown(expiry.position(), expiry.position() == 0))
                .with("expiresAt", expiry.expiresAt());
    }

    private Optional<Object> shown(Object value, boolean isEmpty) {
        return isEmpty && this == DUMP ? Optional.empty() : Optional.of(value);
    }
}
