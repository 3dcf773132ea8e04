package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.primitives.Booleans;
import com.google.protobuf.ByteString;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.cli.option.NonEmptyText;
import io.dotkv.cli.option.WriteOptions;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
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
    public Integer call() throws CallFailed, UnknownWrite, IOException, InterruptedException {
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
            return new ManyKeys(console, options).delete(items, this::request, write);
        }
        DeleteRequest request = request(items.getFirst(), write.requestId());
        try (Client client = options.openClient()) {
            show(keys.getFirst(), write.call(client, ReplicationServiceGrpc.getDeleteMethod(), request));
        }
        return ExitCode.OK;
    }

    private DeleteRequest request(BatchItem item, String requestId) {
        DeleteRequest.Builder request = DeleteRequest.newBuilder()
                .setRawKey(item.key())
                .setContext(context)
                .setConsistency(options.consistency())
                .setRequestId(requestId);
        if (write.isSloppy()) {
            request.setSloppy(true);
        }
        return request.build();
    }

    private int deleteAll(String beginning) throws CallFailed, IOException, InterruptedException {
        refuse(
                writing.isGiven() || !context.isEmpty() || write.isNamed() || write.isSloppy(),
                "--raw-key, --context, --request-id and --sloppy apply to one key and cannot be combined with --prefix");
        refuse(
                !yes && !dryRun && !console.screen().reads(),
                "--prefix deletes many keys, and there is no terminal to ask for confirmation: add --yes");
        try (Client client = options.openClient()) {
            PrefixDeletion deletion =
                    new PrefixDeletion(console, client, options.consistency(), ByteString.copyFromUtf8(beginning));
            if (dryRun) {
                deletion.preview(options.form());
                return ExitCode.OK;
            }
            if (!yes && !deletion.isConfirmed()) {
                console.say("nothing was deleted.");
                return ExitCode.REFUSED;
            }
            long deleted = deletion.run();
            switch (options.form()) {
                case JSON -> console.out().println(Json.of((Object) Map.of("deleted", deleted)));
                case RAW -> console.out().println(deleted);
                case TABLE -> console.out().println("deleted  " + DisplayText.count(deleted, "key", "keys"));
            }
        }
        return ExitCode.OK;
    }

    private void show(String one, DeleteResponse response) {
        switch (options.form()) {
            case JSON -> console.out().println(Json.of(response));
            case RAW -> console.out().println(response.getContext());
            case TABLE ->
                new Table()
                        .row("deleted", DisplayText.line(one))
                        .row("on", WriteOptions.nodes(response.getAcknowledgedByList(), response.getFallbacksList()))
                        .row("replaced", DisplayText.count(response.getReplaced(), "value", "values"))
                        .row("context", response.getContext())
                        .printTo(console.out());
        }
    }
}
