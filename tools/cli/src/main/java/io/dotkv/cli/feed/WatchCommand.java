package io.dotkv.cli.feed;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.input.TextInput;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.InstantConverter;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.feeds.ChangeBatch;
import io.dotkv.client.feeds.Feeds;
import io.dotkv.client.feeds.WatchOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv watch}. */
@Command(
        name = "watch",
        description = {
            "Prints the changes of a key, of a prefix, or of all keys, each at least once.",
            "By default it prints the present state of each key that changes from now on. It continues through the next "
                    + "endpoint when a node fails."
        },
        footer = "%n--output json prints one object on each line, and --output raw the keys.")
public final class WatchCommand extends ConsoleCommand {
    private static final int MAX_POSITION_BYTES = 16 << 20;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key. Default: all keys.")
    private @Nullable String key;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.")
    private String prefix = "";

    @Option(names = "--strict", description = "Watch strict keys. Keys with a {tag} change as a group.")
    private boolean strict;

    @Option(names = "--events", description = "Print every write from the history. Needs --retain on the nodes.")
    private boolean events;

    @Option(names = "--causal", description = "Like --events, in causal order within each partition.")
    private boolean causal;

    @Option(names = "--from-beginning", description = "Begin with all present keys, or with the oldest event.")
    private boolean fromBeginning;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = InstantConverter.class,
            description = "Like --events, from so long ago or from an instant: 2h, 2030-01-31T12:00:00Z.")
    private @Nullable Instant since;

    @Option(
            names = "--position",
            paramLabel = "FILE",
            description = "Keep the position of what was printed in this file, and continue there if it exists.")
    private @Nullable Path position;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description =
                    "Share the partitions with the other members of this consumer group, and commit what was printed.")
    private @Nullable String group;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "Run this shell command for each change, with its line as standard input. --group and "
                    + "--position advance only after it has succeeded. If it fails, the watch ends with its exit code.")
    private @Nullable String exec;

    @Option(names = "--delete-group", description = "Forget the group of --group, and do not watch.")
    private boolean deleteGroup;

    @Option(
            names = "--once",
            description = "End when all changes up to now are printed, or with exit code 4 when events "
                    + "wait for a node that is down for longer than --timeout.")
    private boolean once;

    @Option(names = "--cloudevents", description = "Print CloudEvents in JSON, one on each line.")
    private boolean cloudEvents;

    @Option(
            names = "--source",
            paramLabel = "URI",
            description = "With --cloudevents: what the source of each event begins with. Default: /dotkv.")
    private @Nullable URI source;

    @Mixin
    private KeyForm writing = new KeyForm();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private String saved = "";

    @Override
    public Integer call() throws IOException {
        refuse(key != null && !prefix.isEmpty(), "give either KEY or --prefix TEXT");
        refuse(group != null && position != null, "give either --group or --position");
        refuse(exec != null && exec.isBlank(), "--exec needs a command");
        refuse(source != null && !cloudEvents, "--source needs --cloudevents");
        refuse(deleteGroup && group == null, "--delete-group needs --group NAME");
        refuse(
                options.timeout().toSeconds() < 5,
                "--timeout is at least 5s for a watch, whose heartbeats can take so long");
        String origin = source == null ? "/dotkv" : source.toASCIIString();
        ChangePrinter printer =
                new ChangePrinter(console, output.form(), cloudEvents ? Optional.of(origin) : Optional.empty());
        try (DotKv db = options.open()) {
            Feeds<String, String> groups = db.withRetry(Retry.FAIL_OVER).feeds();
            if (deleteGroup && group != null) {
                groups.deleteGroup(group);
                return ExitCode.OK;
            }
            return new WatchNotices(console, once, options.timeout())
                    .run(db, from(changes()), batch -> take(groups, printer, batch));
        } catch (DotKvException failure) {
            if (position != null && failure.reason().equals("MALFORMED_TOKEN")) {
                console.say(DisplayText.line(position.toString())
                        + " holds no position. Restore the file, or delete it to begin anew.");
            }
            throw failure;
        }
    }

    private int take(Feeds<?, ?> groups, ChangePrinter printer, ChangeBatch<Bytes, Bytes> batch) {
        int exitCode = ExitCode.OK;
        if (exec == null) {
            printer.print(batch);
        } else {
            exitCode = new ChangeHandler(printer, exec).handle(batch);
        }
        if (exitCode == ExitCode.OK) {
            batch.token().filter(token -> !token.equals(saved)).ifPresent(token -> save(groups, token));
        }
        return exitCode;
    }

    private WatchOptions changes() {
        WatchOptions watch = key == null ? WatchOptions.prefix(prefix) : WatchOptions.key(writing.bytes(key));
        watch = strict ? watch.strict() : watch.elements();
        watch = events ? watch.events() : watch;
        watch = causal ? watch.causalEvents() : watch;
        return since == null ? watch : watch.since(since);
    }

    private WatchOptions from(WatchOptions watch) throws IOException {
        if (group != null) {
            return watch.inGroup(group);
        } else if (position != null && Files.exists(position)) {
            FileErrors.reading(position).ifPresent(why -> refuse(true, "--position: " + why));
            return watch.after(tokenIn(position));
        }
        return fromBeginning ? watch.fromBeginning() : watch;
    }

    private static String tokenIn(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(TextInput.of(in).readNBytes(MAX_POSITION_BYTES), StandardCharsets.ISO_8859_1).strip();
        } catch (BadLine foreign) {
            throw new UsageException("--position: " + foreign.why());
        }
    }

    private void save(Feeds<?, ?> groups, String token) {
        try {
            if (group != null) {
                groups.commit(group, token);
            } else if (position != null) {
                Path next = Files.writeString(
                        Path.of(position + ".new"),
                        token,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.SYNC);
                Files.move(next, position, StandardCopyOption.ATOMIC_MOVE);
            }
            saved = token;
        } catch (DotKvException failure) {
            console.say("the position was not committed, so changes can be repeated: " + failure.getMessage());
        } catch (IOException e) {
            throw new UsageException("--position: cannot write " + e.getMessage());
        }
    }
}
