package io.dotkv.cli.feed;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.ContentJson;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.LookupCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.InstantConverter;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.feeds.WatchOptions;
import java.time.Instant;
import java.util.Map;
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
    private @Nullable Instant at;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private long writes;

    @Override
    public Integer call() {
        ChangePrinter printer = new ChangePrinter(console, output.form(), Optional.empty());
        try (DotKv db = options.open()) {
            if (at != null) {
                return show(db.feeds(Codec.binary(), Codec.binary()).readAt(key.bytes(), at));
            }
            WatchOptions all = WatchOptions.key(key.bytes()).events().elements().fromBeginning();
            int exitCode = new WatchNotices(console, true, options.timeout()).run(db, all, batch -> {
                writes += batch.changes().size();
                printer.print(batch);
                return ExitCode.OK;
            });
            return exitCode != ExitCode.OK || writes > 0 ? exitCode : nothing(" has no writes in the history.");
        }
    }

    private int show(Content<Bytes> content) {
        Table table = new Table();
        switch (output.form()) {
            case JSON -> console.out().println(Json.lines(Map.of("content", ContentJson.of(content))));
            case RAW -> ContentLines.each(content, "", (label, value) -> console.rawLine(value));
            case TABLE -> ContentLines.each(content, "", (label, value) -> table.row(label, DisplayText.text(value)));
        }
        table.printTo(console.out());
        return content.isEmpty() ? nothing(" was deleted or had expired at that time.") : ExitCode.OK;
    }

    private int nothing(String why) {
        console.say(key + why);
        return ExitCode.NOT_FOUND;
    }
}
