package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.primitives.Booleans;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.cli.option.NonEmptyText;
import io.dotkv.cli.option.WriteOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Retry;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.Context;
import io.dotkv.client.keys.DeleteOptions;
import io.dotkv.client.keys.DeleteResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv delete}. */
@Command(
        name = "delete",
        description = {
            "Deletes one or more keys, or all keys with a prefix.",
            "Several keys are not deleted atomically: each succeeds or fails alone.",
            "With a context it deletes exactly the values that the context covers; concurrent values "
                    + "stay. Deleting a missing key succeeds.",
            "With --prefix each key is deleted separately and retried until it is acknowledged or "
                    + "--timeout expires. Values written meanwhile stay. On a terminal it asks for confirmation."
        },
        footer = "%n--output raw prints the context of the deletion, or with --prefix the number of deleted keys.")
public final class DeleteCommand extends WriteCommand {
    @Parameters(arity = "0..*", paramLabel = "KEY", description = "The keys, as text unless --raw-key is given.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Read the keys from this file, one per line; - for standard input.")
    private @Nullable Path keyFile;

    @Mixin
    private KeyForm writing = new KeyForm();

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Delete all keys with this prefix; an empty prefix means all keys.")
    private @Nullable String prefix;

    @Option(names = "--yes", description = "With --prefix: do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--dry-run", description = "With --prefix: list and count the keys, and delete nothing.")
    private boolean dryRun;

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            converter = NonEmptyText.class,
            description = "A context from an earlier response for this key.")
    private String context = "";

    @Mixin
    private WriteOptions write = new WriteOptions();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() throws UnknownWrite, IOException, InterruptedException {
        refuse(
                Booleans.countTrue(!keys.isEmpty(), prefix != null, keyFile != null) != 1,
                "give either KEY or --prefix TEXT or --keys FILE");
        if (prefix != null) {
            return deleteAll(prefix);
        }
        refuse(dryRun, "--dry-run requires --prefix");
        List<BatchItem> items = keyFile == null
                ? BatchItem.ofKeys(keys, writing)
                : BatchItem.readKeys(keyFile, console.in(), writing, console::say);
        if (keys.size() != 1) {
            refuse(!context.isEmpty(), "--context applies to one key");
            return new ManyKeys(console, options).delete(items, write);
        }
        DeleteOptions named = write.named(DeleteOptions.DEFAULT::withRequestId, DeleteOptions.DEFAULT::asRetryOf);
        DeleteOptions asked = context.isEmpty() ? named : named.withContext(Context.parse(context));
        try (DotKv db = options.open()) {
            show(
                    keys.getFirst(),
                    write.write(
                            db,
                            its -> options.keys(its, write)
                                    .delete(items.getFirst().key(), asked)));
        }
        return ExitCode.OK;
    }

    private int deleteAll(String beginning) throws IOException, InterruptedException {
        refuse(
                writing.isGiven() || !context.isEmpty() || write.isNamed() || write.isSloppy(),
                "--raw-key, --context, --request-id and --sloppy apply to one key and cannot be combined with --prefix");
        refuse(
                !yes && !dryRun && !console.screen().reads(),
                "--prefix deletes many keys, and there is no terminal to ask for confirmation: add --yes");
        try (DotKv db = options.open()) {
            PrefixDeletion deletion = new PrefixDeletion(console, options.keys(db), Bytes.of(beginning));
            if (dryRun) {
                deletion.preview(options.form());
                return ExitCode.OK;
            }
            if (!yes && !deletion.isConfirmed()) {
                console.say("nothing was deleted.");
                return ExitCode.REFUSED;
            }
            long deleted = deletion.run(options.keys(db.withRetry(Retry.ROUNDS)).async());
            switch (options.form()) {
                case JSON -> console.out().println(Json.of((Object) Map.of("deleted", deleted)));
                case RAW -> console.out().println(deleted);
                case TABLE -> console.out().println("deleted  " + DisplayText.count(deleted, "key", "keys"));
            }
        }
        return ExitCode.OK;
    }

    private void show(String one, DeleteResult result) {
        switch (options.form()) {
            case JSON -> console.out().println(Json.lines(KeyJson.delete(result)));
            case RAW -> console.out().println(result.context());
            case TABLE ->
                new Table()
                        .row("deleted", DisplayText.line(one))
                        .row("on", WriteOptions.nodes(result.acknowledgedBy(), result.fallbacks()))
                        .row("replaced", DisplayText.count(result.replaced(), "value", "values"))
                        .row("context", result.context().toString())
                        .printTo(console.out());
        }
    }
}
