package io.dotkv.redis.stream;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The commands on one stream that need more than a verb, for subcommands, steps, or errors that name the key. */
public final class StreamCommands {

    /**
     * The most steps of one removal, such as {@code XTRIM}. Without a limit, it might never finish while other clients
     * keep adding. A step removes up to 8,000 entries or other elements of the stream, so the limit allows 800 million.
     */
    private static final int MAX_STEPS = 100_000;

    private static final List<Subcommand> XGROUP = List.of(
            new Subcommand("create", "<groupname> <id|$> [MKSTREAM] [ENTRIESREAD <count>]", false),
            new Subcommand("createconsumer", "<groupname> <consumer>", false),
            new Subcommand("delconsumer", "<groupname> <consumer>", true),
            new Subcommand("destroy", "<groupname>", true),
            new Subcommand("setid", "<groupname> <id|$> [ENTRIESREAD <count>]", false));

    private static final List<Subcommand> XINFO = List.of(
            new Subcommand("consumers", "<groupname>", false),
            new Subcommand("groups", "", false),
            new Subcommand("stream", "[FULL [COUNT <count>]]", false));

    /** @param usage the words after the key */
    private record Subcommand(String name, String usage, boolean takesSteps) {}

    private StreamCommands() {}

    public static void addTo(CommandTable table) {
        Verb trim = Verbs.named(".xtrim");
        table.add(CommandSpec.program(
                "xtrim",
                -4,
                KeyPositions.FIRST,
                (_, request, keyspace) -> inSteps(keyspace, commandOf(trim, request, 1)),
                Flag.WRITE,
                Flag.SEPARABLE));
        Stream.of("xpending", "xclaim", "xautoclaim").forEach(name -> table.add(onPending(name)));
        table.add(container("xgroup", XGROUP, Flag.WRITE));
        table.add(container("xinfo", XINFO, Flag.READONLY));
    }

    /**
     * A command on pending entries. The verbs of {@code XCLAIM} and {@code XAUTOCLAIM} add a second item to their reply
     * for keyspace notifications, which the client does not get.
     */
    private static CommandSpec onPending(String name) {
        Verb verb = Verbs.named("." + name);
        Handler.OnKeys handler = (_, request, keyspace) -> {
            Command command = commandOf(verb, request, 1);
            return keyspace.run(command)
                    .thenApply(reply -> verb.writes() && reply instanceof Reply.Items parts
                            ? parts.items().getFirst()
                            : MissingGroup.OF_PENDING.explain(
                                    reply, command.key(), command.arguments().getFirst()));
        };
        return CommandSpec.program(
                name,
                verb.arity(),
                KeyPositions.FIRST,
                handler,
                verb.writes() ? Flag.WRITE : Flag.READONLY,
                Flag.SEPARABLE);
    }

    private static CommandSpec container(String name, List<Subcommand> subcommands, Flag effect) {
        Handler.OnKeys handler = (_, request, keyspace) -> {
            String asked = Argument.option(request.words().get(1));
            if (asked.equals("help")) {
                return CompletableFuture.completedFuture(
                        request.words().size() == 2
                                ? help(name, subcommands)
                                : CommandException.arity(name + "|help").reply());
            }
            Subcommand found = subcommands.stream()
                    .filter(each -> each.name.equals(asked))
                    .findFirst()
                    .orElseThrow(() -> misused("unknown subcommand", request));
            return run(found, request, keyspace);
        };
        return CommandSpec.program(name, -2, KeyPositions.range(2, 2, 1), handler, effect, Flag.SEPARABLE);
    }

    private static CompletionStage<Reply> run(Subcommand subcommand, Request request, Keyspace keyspace) {
        Verb verb = Verbs.named("." + request.name() + "-" + subcommand.name);
        if (!verb.takes(request.words().size() - (subcommand.takesSteps ? 2 : 3))) {
            throw CommandException.arity(request.name() + "|" + subcommand.name);
        }
        Command command = commandOf(verb, request, 2);
        return (subcommand.takesSteps ? inSteps(keyspace, command) : keyspace.run(command)).thenApply(reply -> {
            if (reply.equals(CommandException.syntax().reply())) {
                throw misused("unknown subcommand or wrong number of arguments for", request);
            }
            return command.arguments().isEmpty()
                    ? reply
                    : MissingGroup.OF_SUBCOMMAND.explain(
                            reply, command.key(), command.arguments().getFirst());
        });
    }

    private static CommandException misused(String how, Request request) {
        return new CommandException("ERR " + how + " '"
                + Argument.shown(request.words().get(1)) + "'. Try " + Ascii.toUpperCase(request.name()) + " HELP.");
    }

    private static Reply help(String name, List<Subcommand> subcommands) {
        List<String> lines = new ArrayList<>();
        lines.add(Ascii.toUpperCase(name) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        subcommands.forEach(each -> lines.add((Ascii.toUpperCase(each.name) + " <key> " + each.usage).strip()));
        lines.add("HELP");
        return Reply.array(lines.stream().<Reply>map(Reply.Status::new).toList());
    }

    private static Command commandOf(Verb verb, Request request, int keyAt) {
        return new Command(verb, KeyNames.keyOf(request.words().get(keyAt)), request.after(keyAt));
    }

    /**
     * Repeats a verb until it has finished. The verb takes the total so far as its first argument, and replies with the
     * new total and whether more steps are needed.
     */
    private static CompletionStage<Reply> inSteps(Keyspace keyspace, Command command) {
        var progress = new Object() {
            Reply total = Reply.of(0);
            int steps;
        };
        return Requester.repeat(() -> {
                    CommandException.unless(
                            progress.steps++ < MAX_STEPS, "ERR the removal is not finished; send the command again");
                    List<Bytes> words = new ArrayList<>(command.arguments());
                    words.addFirst(Argument.of(((Reply.Int) progress.total).value()));
                    return keyspace.run(new Command(command.verb(), command.key(), words))
                            .thenApply(reply -> {
                                progress.total = reply instanceof Reply.Items parts
                                        ? parts.items().getFirst()
                                        : reply;
                                return reply instanceof Reply.Items parts
                                        && parts.items().getLast().equals(Reply.of(true));
                            });
                })
                .thenApply(_ -> progress.total);
    }
}
