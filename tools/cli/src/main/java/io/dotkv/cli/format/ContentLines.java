package io.dotkv.cli.format;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The contents of a key as labelled values. */
public final class ContentLines {
    private ContentLines() {}

    /** Gives each value with its label: the fields that lead to it, and its type. */
    public static void each(Content<Bytes> content, String within, BiConsumer<String, Bytes> row) {
        content.register().forEach(value -> row.accept(within + "value", value));
        content.lastWrite().ifPresent(value -> row.accept(within + "last-write", value));
        if (content.has(DataType.COUNTER)) {
            row.accept(within + "counter", Bytes.of(Long.toString(content.counter())));
        }
        content.set().forEach(element -> row.accept(within + "set", element));
        content.removeWinsSet().forEach(element -> row.accept(within + "remove-wins-set", element));
        if (content.flag()) {
            row.accept(within + "flag", Bytes.of("on"));
        }
        if (!content.disableWinsFlag()) {
            row.accept(within + "disable-wins-flag", Bytes.of("off"));
        }
        new TreeMap<>(content.map())
                .forEach((name, field) -> each(field, within + DisplayText.line(Bytes.of(name)) + " ", row));
        content.rawMap().forEach((name, field) -> each(field, within + DisplayText.line(name) + " ", row));
        content.sortedSet().forEach((element, score) -> row.accept(within + "sorted-set " + text(score), element));
        content.list().forEach(value -> row.accept(within + "list", value));
        content.stream()
                .forEach(entry -> entry.fields()
                        .forEach(field -> row.accept(
                                within + "stream " + entry.id() + " " + DisplayText.line(field.getKey()),
                                field.getValue())));
    }

    private static String text(double score) {
        String text = Double.toString(score);
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    /** The name of a type in commands. */
    public static String name(DataType type) {
        return TypeNames.of(type).toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
