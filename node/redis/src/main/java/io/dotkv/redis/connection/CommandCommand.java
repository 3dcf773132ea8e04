package io.dotkv.redis.connection;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@code COMMAND}, from the table of commands and the {@link CommandDocs}. */
final class CommandCommand implements Handler.Local {

    private static final int MAX_NAMES = 1024;

    private final CommandTable table;
    private final Predicate<Session> isClusterMode;
    private final Subcommands subcommands = new Subcommands("command");

    CommandCommand(CommandTable table, Predicate<Session> isClusterMode) {
        this.table = table;
        this.isClusterMode = isClusterMode;
        subcommands.addForSession("COUNT", 0, 0, (_, _) -> Reply.of(table.all().size()));
        subcommands.addForSession("INFO [<name> ...]", 0, MAX_NAMES, (session, names) -> info(session, names));
        subcommands.addForSession("DOCS [<name> ...]", 0, MAX_NAMES, (_, names) -> docs(names));
        subcommands.addForSession(
                "LIST [FILTERBY (PATTERN <pattern>|ACLCAT <category>|MODULE <name>)]", 0, 3, (_, words) -> list(words));
        subcommands.addForSession("GETKEYS <command> [<arg> ...]", 1, Integer.MAX_VALUE, (_, words) -> keysOf(words));
    }

    @Override
    public CompletionStage<Reply> run(Session session, Request request) {
        return request.words().size() == 1
                ? CompletableFuture.completedFuture(info(session, List.of()))
                : subcommands.run(session, request);
    }

    private Reply info(Session session, List<Bytes> names) {
        return Reply.array(
                names.isEmpty()
                        ? table.all().stream()
                                .map(command -> describe(session, command))
                                .toList()
                        : names.stream()
                                .map(name -> describe(session, table.find(name)))
                                .toList());
    }

    private Reply docs(List<Bytes> names) {
        return CommandDocs.get()
                .describe(
                        names.isEmpty()
                                ? table.all().stream().map(CommandSpec::name)
                                : names.stream().map(Argument::option));
    }

    private Reply describe(Session session, @Nullable CommandSpec command) {
        if (command == null) {
            return Reply.NIL;
        }
        KeyPositions keys = command.keys();
        List<Reply> flags =
                flagsOf(session, command).stream().<Reply>map(Reply.Status::new).toList();
        Reply none = new Reply.Items(Reply.Shape.SET, List.of());
        return Reply.array(List.of(
                Reply.text(command.name()),
                Reply.of(command.arity()),
                new Reply.Items(Reply.Shape.SET, flags),
                Reply.of(keys.first()),
                Reply.of(keys.last()),
                Reply.of(keys.first() == 0 ? 0 : keys.step()),
                none,
                none,
                none,
                none));
    }

    private List<String> flagsOf(Session session, CommandSpec command) {
        List<String> flags = new ArrayList<>();
        command.flags().forEach(flag -> nameOf(flag).ifPresent(flags::add));
        if (command.keys().areMovable()) {
            flags.add("movablekeys");
        }
        // By this flag, redis-py finds the slot of a command that has a channel and no key.
        if (isClusterMode.test(session)
                && CommandDocs.get().categoriesOf(command).anyMatch("pubsub"::equals)) {
            flags.add("pubsub");
        }
        return flags;
    }

    /** Of the flags that Redis has too. */
    private static Optional<String> nameOf(CommandSpec.Flag flag) {
        return Optional.ofNullable(Map.of(
                        CommandSpec.Flag.WRITE, "write",
                        CommandSpec.Flag.READONLY, "readonly",
                        CommandSpec.Flag.BLOCKING, "blocking",
                        CommandSpec.Flag.NO_AUTH, "no_auth",
                        CommandSpec.Flag.NO_SCRIPT, "noscript",
                        CommandSpec.Flag.NO_MULTI, "no_multi")
                .get(flag));
    }

    private Reply list(List<Bytes> words) {
        if (words.isEmpty()) {
            return namesOf(table, _ -> true);
        } else if (words.size() != 3 || !Argument.option(words.getFirst()).equals("filterby")) {
            throw CommandException.syntax();
        }
        Bytes value = words.getLast();
        return switch (Argument.option(words.get(1))) {
            case "pattern" -> namesOf(table, command -> ConfigCommand.matches(value, command.name()));
            case "aclcat" -> inCategory(table, value);
            case "module" -> Reply.array(List.of());
            default -> throw CommandException.syntax();
        };
    }

    static Reply inCategory(CommandTable table, Bytes category) {
        return namesOf(
                table, command -> CommandDocs.get().categoriesOf(command).anyMatch(Argument.option(category)::equals));
    }

    private static Reply namesOf(CommandTable table, Predicate<CommandSpec> filter) {
        return Reply.array(table.all().stream()
                .filter(filter)
                .map(CommandSpec::name)
                .map(Reply::text)
                .toList());
    }

    private Reply keysOf(List<Bytes> words) {
        CommandSpec command = table.find(words.getFirst());
        if (command == null) {
            throw new CommandException("ERR Invalid command specified");
        }
        if (command.keys().equals(KeyPositions.NONE)) {
            throw new CommandException("ERR The command has no key arguments");
        }
        if (!command.takes(words.size())) {
            throw new CommandException("ERR Invalid number of arguments specified for command");
        }
        KeyPositions positions = command.keys();
        List<Bytes> keys = positions.in(new Request(words));
        // Only a script may count no keys. A destination can stand before the count.
        CommandException.unless(
                positions.countAt() == 0 || keys.size() > positions.first() || command.has(CommandSpec.Flag.SCRIPT),
                "ERR Invalid arguments specified for command");
        CommandException.unless(positions.areMovable() || !keys.isEmpty(), "ERR The command has no key arguments");
        return Reply.array(keys.stream().map(Reply::of).toList());
    }
}
