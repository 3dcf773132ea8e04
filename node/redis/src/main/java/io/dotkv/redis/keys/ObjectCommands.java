package io.dotkv.redis.keys;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.session.Alternatives;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code OBJECT} and {@code MEMORY USAGE}, whose key follows a subcommand. */
final class ObjectCommands {
    private static final KeyPositions SECOND = KeyPositions.range(2, 2, 1);
    private static final int DEFAULT_SAMPLES = 5;

    private ObjectCommands() {}

    static void addTo(CommandTable table) {
        table.add(CommandSpec.program(
                "object", -2, SECOND, (_, request, keyspace) -> object(request, keyspace), Flag.READONLY));
        table.add(CommandSpec.program(
                "memory", -2, SECOND, (_, request, keyspace) -> memory(request, keyspace), Flag.READONLY));
    }

    private static CompletionStage<Reply> object(Request request, Keyspace keyspace) {
        return switch (subcommandOf(request)) {
            case "encoding" -> onKey(ObjectVerbs.ENCODING, request, keyspace);
            case "idletime" -> onKey(ObjectVerbs.IDLE_TIME, request, keyspace);
            case "freq" -> onKey(ObjectVerbs.FREQUENCY, request, keyspace);
            case "refcount" ->
                onKey(Verbs.EXISTS, request, keyspace)
                        .thenApply(count -> ReplyParts.number(count) == 0 ? Reply.NIL : count);
            default -> help(request, "ENCODING <key>", "FREQ <key>", "IDLETIME <key>", "REFCOUNT <key>", "HELP");
        };
    }

    private static CompletionStage<Reply> onKey(Verb verb, Request request, Keyspace keyspace) {
        requireArity(request, request.words().size() == 3);
        return keyspace.require(Command.of(verb, KeyNames.keyOf(request.words().get(2))));
    }

    private static CompletionStage<Reply> memory(Request request, Keyspace keyspace) {
        if (!subcommandOf(request).equals("usage")) {
            return help(request, "USAGE <key> [SAMPLES <count>]", "HELP");
        }
        requireArity(request, request.words().size() >= 3);
        long samples = DEFAULT_SAMPLES;
        for (Iterator<Bytes> words = request.after(2).iterator(); words.hasNext(); ) {
            samples = Argument.option(words.next()).equals("samples") ? Argument.integer(Argument.next(words)) : -1;
            if (samples < 0) {
                throw CommandException.syntax();
            }
        }
        Bytes name = request.words().get(2);
        Bytes count = Argument.of(samples == 0 ? ObjectVerbs.MAX_SAMPLES : samples);
        return keyspace.run(Command.of(ObjectVerbs.MEMORY, KeyNames.keyOf(name), count))
                .thenApply(reply -> reply instanceof Reply.Int(long bytes) ? Reply.of(bytes + name.length()) : reply);
    }

    /** Answers {@code HELP}, and refuses any other subcommand. */
    private static CompletionStage<Reply> help(Request request, String... usages) {
        String command = Ascii.toUpperCase(request.name());
        if (!subcommandOf(request).equals("help")) {
            throw Alternatives.unknownSubcommand(request.name(), request.words().get(1));
        }
        requireArity(request, request.words().size() == 2);
        List<String> lines =
                Lists.asList(command + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:", usages);
        return CompletableFuture.completedFuture(
                Reply.array(lines.stream().<Reply>map(Reply.Status::new).toList()));
    }

    private static String subcommandOf(Request request) {
        return Argument.option(request.words().get(1));
    }

    private static void requireArity(Request request, boolean holds) {
        if (!holds) {
            throw CommandException.arity(request.name() + "|" + subcommandOf(request));
        }
    }
}
