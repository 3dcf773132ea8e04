package io.dotkv.cli.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.format.Output;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.RetryDecision;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints one line for each key, and keeps what determines the exit code. */
final class BatchOutput {
    /** Each costs a call when the command ends. */
    private static final int MOST_ABSENT = 20;

    private final List<ByteString> absent = new ArrayList<>();
    private final Console console;
    private final Output form;
    private Table table = new Table();
    private @Nullable CallFailed worst;
    private long succeeded;
    private long failed;
    private long missing;
    private long conflicts;
    private long unmet;

    BatchOutput(Console console, Output form) {
        this.console = console;
        this.form = form;
    }

    /** Shows at most so many characters of the newest value. */
    void read(ByteString key, GetResponse response, int room) {
        int values = response.getValuesCount();
        missing += values == 0 ? 1 : 0;
        if (values == 0 && response.getTypesCount() == 0 && absent.size() < MOST_ABSENT) {
            absent.add(key);
        }
        conflicts += values > 1 ? 1 : 0;
        ByteString newest = values == 0 ? ByteString.EMPTY : DisplayText.bytes(response.getValues(0));
        String text = values == 0 ? "(no value)" : DisplayText.line(DisplayText.text(newest, room));
        if (values > 1) {
            text += " (and " + DisplayText.count(values - 1L, "concurrent value", "concurrent values") + ")";
        }
        succeeded++;
        line(key, Map.of("result", response), newest, text);
    }

    void written(ByteString key, Message response, ByteString context, String verb) {
        succeeded++;
        line(key, Map.of("result", response), context, verb);
    }

    void failed(ByteString key, CallFailed failure) {
        boolean isUnknown = failure.verdict() == RetryDecision.UNKNOWN_OUTCOME;
        if (worst == null || isUnknown) {
            worst = failure;
        }
        failed++;
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("reason", failure.reason());
        json.put("outcome", isUnknown ? "UNKNOWN" : "NOT_APPLIED");
        json.put("message", failure.sentence());
        String text = (isUnknown ? "(unknown outcome: " : "(failed: ") + failure.reason() + ")";
        line(key, Map.of("failure", json), ByteString.EMPTY, text);
    }

    private void line(ByteString key, Map<String, Object> fields, ByteString raw, String text) {
        switch (form) {
            case JSON -> {
                Map<String, Object> json = new LinkedHashMap<>();
                if (key.isValidUtf8()) {
                    json.put("key", key.toStringUtf8());
                } else {
                    json.put("rawKey", key);
                }
                json.putAll(fields);
                console.out().println(Json.of(json));
            }
            case RAW -> console.rawLine(raw);
            case TABLE -> table.row(DisplayText.line(key), text);
        }
    }

    void flush() {
        table.printTo(console.out());
        table = new Table();
    }

    /**
     * The exit code of a command for so many keys.
     *
     * @throws CallFailed an unknown outcome if there is one, otherwise the first failure
     */
    int end(Client client, long keys) throws CallFailed {
        if (worst != null) {
            console.say("of " + DisplayText.count(keys, "key", "keys") + ": " + succeeded + " succeeded, " + failed
                    + " failed, " + (keys - succeeded - failed) + " not sent.");
            throw worst;
        }
        if (unmet > 0) {
            console.say("the condition does not hold for " + DisplayText.count(unmet, "key", "keys") + ".");
            return ExitCode.CONDITION_FAILED;
        }
        if (missing > 0) {
            console.say(DisplayText.count(missing, "key has", "keys have") + " no plain value."
                    + OtherKeySpace.strictHint(client, absent));
        }
        if (conflicts > 0) {
            console.say(DisplayText.count(conflicts, "key has", "keys have") + " concurrent values (siblings).");
            return ExitCode.CONFLICT;
        }
        return missing > 0 ? ExitCode.NOT_FOUND : ExitCode.OK;
    }

    void put(ByteString key, PutResponse response) {
        unmet += response.getConditionFailed() ? 1 : 0;
        written(
                key,
                response,
                response.getContextBytes(),
                response.getConditionFailed() ? "(condition failed)" : "stored");
    }
}
