package io.dotkv.cli.feed;

import com.google.protobuf.Timestamp;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.LookupCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.InstantConverter;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.Mode;
import io.dotkv.proto.feed.v1.ReadAtRequest;
import io.dotkv.proto.feed.v1.ReadAtResponse;
import io.dotkv.proto.feed.v1.WatchRequest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv history}. */
@Command(
        name = "history",
        description = {
            "Prints the writes of a key, oldest first, or its contents at an earlier time.",
            "The nodes keep a history of the keys that their option --retain names."
        })
public final class HistoryCommand extends LookupCommand {
    @Mixin
    private KeyArgument key = new KeyArgument();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = InstantConverter.class,
            description = "Show the contents so long ago, or at an instant: 2h, 2030-01-31T12:00:00Z.")
    private @Nullable Timestamp at;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private long writes;

    @Override
    public Integer call() throws CallFailed {
        ChangePrinter printer = new ChangePrinter(console, output.form(), Optional.empty());
        try (Client client = options.openClient()) {
            if (at != null) {
                return show(client.read(
                        FeedServiceGrpc.getReadAtMethod(),
                        ReadAtRequest.newBuilder()
                                .setRawKey(key.bytes())
                                .setTime(at)
                                .build()));
            }
            WatchRequest all = WatchRequest.newBuilder()
                    .setRawKey(key.bytes())
                    .setMode(Mode.EVENTS)
                    .setFromBeginning(true)
                    .setUntilCaughtUp(true)
                    .build();
            WatchNotices watch = new WatchNotices(console, all, options.timeout(), response -> {
                writes += response.getChangesCount();
                printer.print(response);
                return ExitCode.OK;
            });
            int exitCode = watch.run(client);
            return exitCode != ExitCode.OK || writes > 0 ? exitCode : nothing(" has no writes in the history.");
        }
    }

    private int show(ReadAtResponse response) {
        Table table = new Table();
        switch (output.form()) {
            case JSON -> console.out().println(Json.of(response));
            case RAW -> ContentLines.each(response.getContent(), "", (label, value) -> console.rawLine(value));
            case TABLE ->
                ContentLines.each(
                        response.getContent(), "", (label, value) -> table.row(label, DisplayText.text(value)));
        }
        table.printTo(console.out());
        return response.getContent().getSerializedSize() > 0
                ? ExitCode.OK
                : nothing(" was deleted or had expired at that time.");
    }

    private int nothing(String why) {
        console.say(key + why);
        return ExitCode.NOT_FOUND;
    }
}
