package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.cli.option.WriteOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.types.Change;
import io.dotkv.client.types.UpdateOptions;
import io.dotkv.client.types.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv update}. */
@Command(
        name = "update",
        description = {
            "Changes a counter, set, flag, register or map under a key. Concurrent changes merge by the "
                    + "rules of the type; several types can exist under one key.",
            "counter             add [AMOUNT], reset",
            "set                 add ELEMENT..., remove ELEMENT..., clear",
            "remove-wins-set     the same; a removal wins over a concurrent addition",
            "flag                enable, disable, reset; initially off, enabling wins",
            "disable-wins-flag   the same; initially on, disabling wins",
            "last-write          put VALUE, clear; the latest value wins",
            "register            put VALUE, clear; in a map field only (for a key, use put)",
            "map                 remove FIELD..., clear; use --field to change the content of a field"
        },
        footer = {
            "%nFor example:  dotkv update views counter add 5",
            "              dotkv update cart:42 set add apples pears",
            "              dotkv update user:7 counter add 1 --field visits",
            "--output raw prints the request id of the update."
        })
public final class UpdateCommand extends WriteCommand {
    @Mixin
    private KeyArgument key = new KeyArgument();

    @Parameters(index = "1", paramLabel = "TYPE", description = "One of: ${COMPLETION-CANDIDATES}.")
    private UpdateArguments.Type type = UpdateArguments.Type.COUNTER;

    @Parameters(index = "2", paramLabel = "ACTION", description = "One of: ${COMPLETION-CANDIDATES}.")
    private UpdateArguments.Action action = UpdateArguments.Action.ADD;

    @Parameters(
            index = "3..*",
            paramLabel = "VALUE",
            description = "An amount, elements, fields or a value. (Use -- before one that starts with a dash.)")
    private List<String> values = new ArrayList<>();

    @Option(
            names = "--field",
            paramLabel = "NAME",
            description = "The map field to change. Repeat it for nested maps, outermost first.")
    private List<String> fields = new ArrayList<>();

    @Mixin
    private ExpiryOptions expiry = new ExpiryOptions();

    @Mixin
    private WriteOptions write = new WriteOptions();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() throws UnknownWrite {
        Consumer<Change<Bytes>> change = change();
        Bytes bytes = key.bytes();
        UpdateOptions named = write.named(UpdateOptions.DEFAULT::withRequestId, UpdateOptions.DEFAULT::asRetryOf);
        UpdateOptions asked = expiry.apply(named::withTtl, named::withExpiresAt).orElse(named);
        try (DotKv db = options.open()) {
            show(write.write(db, its -> options.types(its, write).update(bytes, change, asked)));
        }
        return ExitCode.OK;
    }

    private Consumer<Change<Bytes>> change() {
        refuse(
                type == UpdateArguments.Type.REGISTER && fields.isEmpty(),
                "the register of a key is its plain value: write it with dotkv put, or use --field");
        Consumer<Change<Bytes>> change = new UpdateArguments(type, action, values).change();
        return root -> {
            Change<Bytes> place = root;
            for (String field : fields) {
                place = place.field(field);
            }
            change.accept(place);
        };
    }

    private void show(UpdateResult result) {
        switch (options.form()) {
            case JSON -> console.out().println(Json.lines(KeyJson.update(result)));
            case RAW -> console.out().println(result.requestId());
            case TABLE ->
                new Table()
                        .row("updated", key.toString())
                        .row("on", WriteOptions.nodes(result.acknowledgedBy(), result.fallbacks()))
                        .printTo(console.out());
        }
    }
}
