package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.primitives.Booleans;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.process.Program;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.cli.option.NonEmptyText;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.Context;
import io.dotkv.client.keys.GetOptions;
import io.dotkv.client.keys.GetResult;
import io.dotkv.client.keys.StoredValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv get}. */
@Command(
        name = "get",
        description = {
            "Reads a key: all current values, newest first, with a context that covers them.",
            "Several values mean concurrent writes: merge them and put the result with the context.",
            "Several keys are read independently, and each is printed on one line."
        },
        footer = "%n--output raw prints the exact bytes of the newest value, and nothing else. With several keys, a "
                + "line feed follows each value.",
        exitCodeList = {
            ExitCode.LINE_OK,
            ExitCode.LINE_NOT_FOUND,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_CONFLICT,
            ExitCode.LINE_UNAVAILABLE_TO_READ,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
public final class GetCommand extends ConsoleCommand {
    @Parameters(arity = "0..*", paramLabel = "KEY", description = "The keys, as text unless --raw-key is given.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Read the keys from this file, one per line; - for standard input.")
    private @Nullable Path keyFile;

    @Mixin
    private KeyForm writing = new KeyForm();

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Read all keys with this prefix.")
    private @Nullable String prefix;

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            converter = NonEmptyText.class,
            description = "A context from an earlier response for this key. The result reflects everything that "
                    + "the context covers, on any node.")
    private String context = "";

    @Option(
            names = "--monotonic",
            description = "Monotonic read: first store the result on a majority of the replicas, so that no "
                    + "later quorum read returns anything older.")
    private boolean monotonic;

    @Mixin
    private FullOption full = new FullOption();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() throws IOException {
        refuse(
                Booleans.countTrue(!keys.isEmpty(), prefix != null, keyFile != null) != 1,
                "give either KEY or --prefix TEXT or --keys FILE");
        if (keys.size() == 1) {
            return getOne(DisplayText.line(keys.getFirst()), writing.bytes(keys.getFirst()));
        }
        refuse(!context.isEmpty(), "--context applies to one key");
        if (prefix != null) {
            refuse(monotonic || writing.isGiven(), "--monotonic and --raw-key cannot be combined with --prefix");
            return new ManyKeys(console, options).getPrefix(Bytes.of(prefix), full.room(console));
        }
        List<BatchItem> items = keyFile == null
                ? BatchItem.ofKeys(keys, writing)
                : BatchItem.readKeys(keyFile, console.in(), writing, console::say);
        return new ManyKeys(console, options).get(items, asked(), full.room(console));
    }

    private GetOptions asked() {
        GetOptions asked = monotonic ? GetOptions.DEFAULT.monotonic() : GetOptions.DEFAULT;
        return context.isEmpty() ? asked : asked.withContext(Context.parse(context));
    }

    private int getOne(String name, Bytes key) {
        try (DotKv db = options.open()) {
            GetResult<Bytes> result = options.keys(db).get(key, asked());
            switch (options.form()) {
                case JSON -> console.out().println(Json.lines(KeyJson.get(result, result.answeredBy())));
                case RAW -> result.newest().ifPresent(value -> console.bytes().writeBytes(value.toByteArray()));
                case TABLE -> table(name, result);
            }
            return verdict(name, result, () -> OtherKeySpace.strictHint(db, key));
        }
    }

    private int verdict(String key, GetResult<Bytes> result, Supplier<String> hint) {
        return switch (result.stored().size()) {
            case 0 -> {
                console.say(
                        result.types().isEmpty()
                                ? key + " has no value: it was never written, was deleted, or has expired." + hint.get()
                                : key + " has no plain value, but " + types(result) + ": write \"dotkv read "
                                        + Program.quoted(key)
                                        + (options.database() == 0 ? "" : " --database " + options.database()) + "\".");
                yield ExitCode.NOT_FOUND;
            }
            case 1 -> ExitCode.OK;
            default -> {
                console.say(key + " has " + result.stored().size()
                        + " concurrent values (siblings); merge them, and put the result with --context.");
                yield ExitCode.CONFLICT;
            }
        };
    }

    private static String types(GetResult<Bytes> result) {
        return result.types().stream()
                .map(type -> "a " + ContentLines.name(type))
                .collect(Collectors.joining(" and "));
    }

    private void table(String key, GetResult<Bytes> result) {
        Table table = new Table().row("key", key);
        for (StoredValue<Bytes> value : result.stored()) {
            table.row("value", DisplayText.text(value.value(), full.room(console)));
            table.row("written", DisplayText.time(value.writtenAt()) + " by " + value.dot());
            value.expiresAt().ifPresent(time -> table.row("expires", DisplayText.time(time)));
        }
        table.row("read from", String.join(", ", result.answeredBy()));
        table.row("context", result.context().toString());
        table.printTo(console.out());
    }
}
