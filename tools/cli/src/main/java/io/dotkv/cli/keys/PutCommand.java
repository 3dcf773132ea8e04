package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.ConditionalCommand;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.cli.option.NonEmptyText;
import io.dotkv.cli.option.ValueArgument;
import io.dotkv.cli.option.WriteOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.Context;
import io.dotkv.client.keys.GetResult;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.client.keys.PutResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv put}. */
@Command(
        name = "put",
        description = {
            "Writes a value under a key.",
            "Without a context it replaces every value that the coordinating replica has seen. With a context it "
                    + "replaces exactly the values that the context covers; concurrent values stay as siblings.",
            "Several keys are not written atomically: each succeeds or fails alone."
        },
        footer = "%n--output raw prints the context of the written value.")
public final class PutCommand extends ConditionalCommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "KEY VALUE",
            description = "Keys and their values, as text. The value - of a single key is read from standard input. "
                    + "(Use -- before a value that starts with a dash.)")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--pairs",
            paramLabel = "FILE",
            description = "Read a key, a tab and a value from each line of this file; - for standard input.")
    private @Nullable Path pairFile;

    @Mixin
    private KeyForm writing = new KeyForm();

    @Mixin
    private ValueArgument source = new ValueArgument();

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            converter = NonEmptyText.class,
            description = "A context from an earlier response for this key.")
    private String context = "";

    @Option(
            names = "--if-absent",
            description = "Only if the replicas that are asked have no value. Concurrent puts can both succeed; for a "
                    + "compare-and-set use dotkv strict put.")
    private boolean ifAbsent;

    @Option(names = "--if-found", description = "Only if they have a value. As uncertain as --if-absent.")
    private boolean ifFound;

    @Option(
            names = "--if-context",
            description = "Only if --context covers all their values. As uncertain as --if-absent.")
    private boolean ifContext;

    @Mixin
    private ExpiryOptions expiry = new ExpiryOptions();

    @Mixin
    private WriteOptions write = new WriteOptions();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() throws UnknownWrite, IOException {
        refuse(words.isEmpty() == (pairFile == null), "give either KEY VALUE or --pairs FILE");
        if (pairFile != null || words.size() > 2) {
            return putMany();
        }
        Bytes bytes = source.read(words.size() == 2 ? words.get(1) : null, console.in());
        Bytes key = writing.bytes(words.getFirst());
        PutOptions unnamed = asked();
        PutOptions asked = write.named(unnamed::withRequestId, unnamed::asRetryOf);
        try (DotKv db = options.open()) {
            PutResult<Bytes> result =
                    write.write(db, its -> options.keys(its, write).put(key, bytes, asked));
            if (result.conditionFailed()) {
                return conditionFailed(result);
            }
            show(result);
        }
        return ExitCode.OK;
    }

    private int putMany() throws IOException {
        refuse(!context.isEmpty() || source.isGiven(), "--context and --file apply to one key");
        List<BatchItem> items = pairFile == null
                ? BatchItem.ofPairs(words, writing)
                : BatchItem.readPairs(pairFile, console.in(), writing, console::say);
        return new ManyKeys(console, options).put(items, asked(), write);
    }

    private PutOptions asked() {
        PutOptions asked = expiry.apply(PutOptions.DEFAULT::withTtl, PutOptions.DEFAULT::withExpiresAt)
                .orElse(PutOptions.DEFAULT);
        asked = context.isEmpty() ? asked : asked.withContext(Context.parse(context));
        asked = ifAbsent ? asked.ifAbsent() : asked;
        asked = ifFound ? asked.ifFound() : asked;
        return ifContext ? asked.ifContext() : asked;
    }

    private void show(PutResult<Bytes> result) {
        switch (options.form()) {
            case JSON -> console.out().println(Json.lines(KeyJson.put(result)));
            case RAW -> console.out().println(result.context());
            case TABLE ->
                new Table()
                        .row("stored", DisplayText.line(words.getFirst()))
                        .row("on", WriteOptions.nodes(result.acknowledgedBy(), result.fallbacks()))
                        .row("replaced", DisplayText.count(result.replaced(), "value", "values"))
                        .row("context", result.context().toString())
                        .printTo(console.out());
        }
    }

    private int conditionFailed(PutResult<Bytes> result) {
        console.say(
                write.mayHaveAttempts()
                        ? "the condition does not hold, perhaps because an earlier attempt of this write was applied."
                        : "the condition does not hold; nothing was written.");
        if (options.form() == Output.JSON) {
            show(result);
        } else if (options.form() == Output.TABLE && result.current().isPresent()) {
            GetResult<Bytes> current = result.current().get();
            Table table = new Table();
            current.values().forEach(value -> table.row("value", DisplayText.text(value)));
            table.row("context", current.context().toString()).printTo(console.out());
        }
        return ExitCode.CONDITION_FAILED;
    }
}
