package io.dotkv.cli.keys;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.format.Output;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.Context;
import io.dotkv.client.keys.DeleteResult;
import io.dotkv.client.keys.PutResult;
import io.dotkv.client.keys.Siblings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints one line for each key, and keeps what determines the exit code. */
final class BatchOutput {
    /** Each costs a call when the command ends. */
    private static final int MOST_ABSENT = 20;

    private final List<Bytes> absent = new ArrayList<>();
    private final Console console;
    private final Output form;
    private Table table = new Table();
    private @Nullable DotKvException worst;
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
    void read(Bytes key, Siblings<Bytes> result, List<String> answeredBy, int room) {
        int values = result.stored().size();
        missing += values == 0 ? 1 : 0;
        if (values == 0 && result.types().isEmpty() && absent.size() < MOST_ABSENT) {
            absent.add(key);
        }
        conflicts += values > 1 ? 1 : 0;
        Bytes newest = result.newest().orElse(Bytes.EMPTY);
        String text = values == 0 ? "(no value)" : DisplayText.line(DisplayText.text(newest, room));
        if (values > 1) {
            text += " (and " + DisplayText.count(values - 1L, "concurrent value", "concurrent values") + ")";
        }
        succeeded++;
        line(key, "result", KeyJson.get(result, answeredBy), newest, text);
    }

    void put(Bytes key, PutResult<Bytes> result) {
        unmet += result.conditionFailed() ? 1 : 0;
        written(key, KeyJson.put(result), result.context(), result.conditionFailed() ? "(condition failed)" : "stored");
    }

    void deleted(Bytes key, DeleteResult result) {
        written(key, KeyJson.delete(result), result.context(), "deleted");
    }

    private void written(Bytes key, Fields json, Context context, String verb) {
        succeeded++;
        line(key, "result", json, Bytes.of(context.toString()), verb);
    }

    void failed(Bytes key, DotKvException failure) {
        boolean isUnknown = failure instanceof UnknownOutcomeException;
        if (worst == null || isUnknown) {
            worst = failure;
        }
        failed++;
        Fields json = new Fields()
                .with("reason", failure.reason())
                .with("outcome", isUnknown ? "UNKNOWN" : "NOT_APPLIED")
                .with("message", String.valueOf(failure.getMessage()));
        String text = (isUnknown ? "(unknown outcome: " : "(failed: ") + failure.reason() + ")";
        line(key, "failure", json, Bytes.EMPTY, text);
    }

    private void line(Bytes key, String name, Fields json, Bytes raw, String text) {
        switch (form) {
            case JSON -> console.out().println(Json.of(KeyJson.key(key).with(name, json)));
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
     * @throws DotKvException an unknown outcome if there is one, otherwise the first failure
     */
    int end(DotKv db, long keys) {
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
                    + OtherKeySpace.strictHint(db, absent));
        }
        if (conflicts > 0) {
            console.say(DisplayText.count(conflicts, "key has", "keys have") + " concurrent values (siblings).");
            return ExitCode.CONFLICT;
        }
        return missing > 0 ? ExitCode.NOT_FOUND : ExitCode.OK;
    }
}
