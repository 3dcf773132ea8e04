package io.dotkv.redis.connection;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.session.Alternatives;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** A command whose second word says what it does. It adds {@code HELP}. Filled before its first use. */
final class Subcommands implements Handler.Local {

    private final String command;
    private final SortedMap<String, Subcommand> byName = new TreeMap<>();

    /** Runs a subcommand with the words after its name. */
    interface Action<T> {
        T run(ClientConnection client, List<Bytes> arguments);
    }

    private record Subcommand(
            String usage, int least, int most, BiFunction<Session, List<Bytes>, CompletionStage<Reply>> action) {}

    Subcommands(String command) {
        this.command = command;
        addForSession("HELP", 0, 0, (_, _) -> help());
    }

    /** @param usage begins with the name */
    void add(String usage, int least, int most, Action<Reply> action) {
        addLater(usage, least, most, (client, words) -> CompletableFuture.completedFuture(action.run(client, words)));
    }

    /** Adds one that needs no connection, so that a script can call it at the home. */
    void addForSession(String usage, int least, int most, BiFunction<Session, List<Bytes>, Reply> action) {
        put(usage, least, most, (session, words) -> CompletableFuture.completedFuture(action.apply(session, words)));
    }

    /** The same for one that only an administrator may run. */
    void addForAdmin(String usage, int least, int most, BiFunction<Session, List<Bytes>, Reply> action) {
        put(
                usage,
                least,
                most,
                (session, words) -> require(session, Access.Role.ADMIN).thenApply(_ -> action.apply(session, words)));
    }

    /** Passes the roles, the limits and the audit log, and completes on the session's scheduler. */
    static CompletionStage<Void> require(Session session, Access.Role role) {
        return session.execute(new Operation.Authorize(List.of(role.anywhere())))
                .thenAccept(Errors::orThrow);
    }

    void addLater(String usage, int least, int most, Action<CompletionStage<Reply>> action) {
        put(usage, least, most, (session, words) -> action.run(clientOf(session), words));
    }

    private void put(
            String usage, int least, int most, BiFunction<Session, List<Bytes>, CompletionStage<Reply>> action) {
        byName.put(Ascii.toLowerCase(usage.split(" ", 2)[0]), new Subcommand(usage, least, most, action));
    }

    @Override
    public CompletionStage<Reply> run(Session session, Request request) {
        List<Bytes> words = request.words();
        String name = Argument.option(words.get(1));
        Subcommand found = byName.get(name);
        if (found == null) {
            throw Alternatives.unknownSubcommand(command, words.get(1));
        }
        if (words.size() - 2 < found.least || words.size() - 2 > found.most) {
            throw CommandException.arity(command + "|" + name);
        }
        return found.action.apply(session, words.subList(2, words.size()));
    }

    private Reply help() {
        String first = Ascii.toUpperCase(command) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:";
        return Reply.array(
                Stream.concat(Stream.of(first), byName.values().stream().map(Subcommand::usage))
                        .<Reply>map(Reply.Status::new)
                        .toList());
    }

    static ClientConnection clientOf(Session session) {
        return (ClientConnection) session.connection();
    }

    static String text(Bytes word) {
        return new String(word.array(), StandardCharsets.UTF_8);
    }

    static long integer(Bytes word, String error) {
        return Argument.asInteger(word).orElseThrow(() -> new CommandException(error));
    }
}
