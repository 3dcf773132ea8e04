package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.primitives.Booleans;
import com.google.protobuf.ByteString;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.OtherKeySpace;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.cli.option.NonEmptyText;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
    public Integer call() throws CallFailed, IOException {
        refuse(
                Booleans.countTrue(!keys.isEmpty(), prefix != null, keyFile != null) != 1,
                "give either KEY or --prefix TEXT or --keys FILE");
        if (keys.size() == 1) {
            return getOne(DisplayText.line(keys.getFirst()), request(writing.bytes(keys.getFirst())));
        }
        refuse(!context.isEmpty(), "--context applies to one key");
        if (prefix != null) {
            refuse(monotonic || writing.isGiven(), "--monotonic and --raw-key cannot be combined with --prefix");
            return new ManyKeys(console, options).getPrefix(ByteString.copyFromUtf8(prefix), full.room(console));
        }
        List<BatchItem> items = keyFile == null
                ? BatchItem.ofKeys(keys, writing)
                : BatchItem.readKeys(keyFile, console.in(), writing, console::say);
        return new ManyKeys(console, options).get(items, this::request, full.room(console));
    }

    private GetRequest request(ByteString key) {
        return GetRequest.newBuilder()
                .setRawKey(key)
                .setConsistency(options.consistency())
                .setContext(context)
                .setMonotonic(monotonic)
                .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                .build();
    }

    private int getOne(String key, GetRequest request) throws CallFailed, IOException {
        try (Client client = options.openClient()) {
            GetResponse response = client.read(ReplicationServiceGrpc.getGetMethod(), request);
            switch (options.form()) {
                case JSON -> console.out().println(Json.of(response));
                case RAW -> raw(response);
                case TABLE -> table(key, response);
            }
            return verdict(key, response, () -> OtherKeySpace.strictHint(client, request.getRawKey()));
        }
    }

    private int verdict(String key, GetResponse response, Supplier<String> hint) {
        return switch (response.getValuesCount()) {
            case 0 -> {
                console.say(
                        response.getTypesCount() == 0
                                ? key + " has no value: it was never written, was deleted, or has expired." + hint.get()
                                : key + " has no plain value, but " + types(response) + ": write \"dotkv read " + key
                                        + "\".");
                yield ExitCode.NOT_FOUND;
            }
            case 1 -> ExitCode.OK;
            default -> {
                console.say(key + " has " + response.getValuesCount()
                        + " concurrent values (siblings); merge them, and put the result with --context.");
                yield ExitCode.CONFLICT;
            }
        };
    }

    private static String types(GetResponse response) {
        return response.getTypesList().stream()
                .map(type -> "a " + type.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .collect(Collectors.joining(" and "));
    }

    private void raw(GetResponse response) throws IOException {
        if (response.getValuesCount() > 0) {
            DisplayText.bytes(response.getValues(0)).writeTo(console.bytes());
        }
    }

    private void table(String key, GetResponse response) {
        Table table = new Table().row("key", key);
        for (Value value : response.getValuesList()) {
            table.row("value", DisplayText.text(DisplayText.bytes(value), full.room(console)));
            table.row("written", DisplayText.time(value.getWrittenAt()) + " by " + value.getDot());
            if (value.hasExpiresAt()) {
                table.row("expires", DisplayText.time(value.getExpiresAt()));
            }
        }
        table.row("read from", String.join(", ", response.getAnsweredByList()));
        table.row("context", response.getContext());
        table.printTo(console.out());
    }
}
