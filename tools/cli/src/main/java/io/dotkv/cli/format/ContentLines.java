package io.dotkv.cli.format;

import com.google.protobuf.ByteString;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.RegisterValue;
import io.dotkv.proto.replication.v1.SetValue;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The contents of a key as labelled values. */
public final class ContentLines {
    private ContentLines() {}

    /** Gives each value with its label: the fields that lead to it, and its type. */
    public static void each(Content content, String within, BiConsumer<String, ByteString> row) {
        for (RegisterValue value : content.getRegister().getValuesList()) {
            row.accept(within + "value", DisplayText.bytes(value));
        }
        if (content.hasLastWrite()) {
            row.accept(within + "last-write", DisplayText.bytes(content.getLastWrite()));
        }
        if (content.hasCounter()) {
            row.accept(
                    within + "counter", text(Long.toString(content.getCounter().getValue())));
        }
        elements(content.getSet(), within + "set", row);
        elements(content.getRemoveWinsSet(), within + "remove-wins-set", row);
        if (content.hasFlag()) {
            row.accept(within + "flag", text("on"));
        }
        if (content.hasDisableWinsFlag()) {
            row.accept(within + "disable-wins-flag", text("off"));
        }
        new TreeMap<>(content.getMap().getFieldsMap())
                .forEach((name, field) ->
                        each(field, within + DisplayText.line(ByteString.copyFromUtf8(name)) + " ", row));
    }

    private static void elements(SetValue set, String label, BiConsumer<String, ByteString> row) {
        set.getElementsList().forEach(element -> row.accept(label, text(element)));
        set.getRawElementsList().forEach(element -> row.accept(label, element));
    }

    private static ByteString text(String value) {
        return ByteString.copyFromUtf8(value);
    }
}
