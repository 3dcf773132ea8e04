package io.dotkv.redis.connection;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** A command whose second word says what it does. It adds {@code HELP}. Filled before its first use. */
final class Subcommands implements Handler.Local {

    private static final int MAX_QUOTED_CHARS = 128;

    private final String command;
    private final SortedMap<String, Subcommand> byName = new TreeMap<>();

    /** Runs a subcommand with the words after its name. */
    interface Action<T> {
        T run(ClientConnection client, List<Bytes> arguments);
    }

    private record Subcommand(String usage, int least, int most, Action<CompletionStage<Reply>> action) {}

    Subcommands(String command) {
        this.command = command;
        add("HELP", 0, 0, (_, _) -> help());
    }

    /** @param usage begins with the name */
    void add(String usage, int least, int most, Action<Reply> action) {
        addLater(usage, least, most, (client, words) -> CompletableFuture.completedFuture(action.run(client, words)));
    }

    void addLater(String usage, int least, int most, Action<CompletionStage<Reply>> action) {
        byName.put(Ascii.toLowerCase(usage.split(" ", 2)[0]), new Subcommand(usage, least, most, action));
    }

    @Override
    public CompletionStage<Reply> run(Session session, Request request) {
        List<Bytes> words = request.words();
        String name = lower(words.get(1));
        Subcommand found = byName.get(name);
        if (found == null) {
            throw new CommandException("ERR unknown subcommand '" + quoted(words.get(1)) + "'. Try "
                    + Ascii.toUpperCase(command) + " HELP.");
        }
        if (words.size() - 2 < found.least || words.size() - 2 > found.most) {
            throw wrongArity(command + "|" + name);
        }
        return found.action.run(clientOf(session), words.subList(2, words.size()));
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

    static String lower(Bytes word) {
        return Ascii.toLowerCase(text(word));
    }

    /** A word as an error may repeat it. */
    static String quoted(Bytes word) {
        return Ascii.truncate(text(word), MAX_QUOTED_CHARS, "");
    }

    static long integer(Bytes word, String error) {
        Long number = Longs.tryParse(text(word));
        if (number == null) {
            throw new CommandException(error);
        }
        return number;
    }

    static CommandException wrongArity(String name) {
        return new CommandException("ERR wrong number of arguments for '" + name + "' command");
    }

    static CommandException syntaxError() {
        return new CommandException("ERR syntax error");
    }
}
