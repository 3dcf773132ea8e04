package io.dotkv.redis.script;

import com.google.common.primitives.Longs;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** {@code EVAL}, {@code EVALSHA}, their forms that only read, and {@code SCRIPT}. */
public final class ScriptCommands {

    private static final int SHOWN_BYTES = 128;
    private static final String OFF = "ERR scripts are switched off on this node by --redis-no-scripts";
    private static final Reply NO_WRITES =
            new Reply.Failed("ERR Write commands are not allowed from read-only scripts.");
    private static final List<String> HELP = List.of(
            "SCRIPT LOAD <script>: keeps a script on this node, and replies its SHA-1.",
            "SCRIPT EXISTS <sha1> [<sha1> ...]: says for each whether this node has it.",
            "SCRIPT FLUSH [ASYNC|SYNC]: forgets the scripts of this user on this node.");

    private final ScriptCache cache = new ScriptCache();
    private final Interpreters interpreters;
    private final boolean isOn;

    private ScriptCommands(ScriptLimits limits, boolean isOn) {
        this.isOn = isOn;
        this.interpreters = new Interpreters(limits, System::nanoTime);
    }

    /** @param isOn false if all that would compile or run a script is refused */
    public static void addTo(CommandTable table, ScriptLimits limits, boolean isOn) {
        ScriptCommands scripts = new ScriptCommands(limits, isOn);
        KeyPositions keys = KeyPositions.counted(2);
        table.add(CommandSpec.program("eval", -3, keys, scripts::eval, Flag.SCRIPT, Flag.NO_SCRIPT));
        table.add(CommandSpec.program("eval_ro", -3, keys, scripts::eval, Flag.SCRIPT, Flag.NO_SCRIPT, Flag.READONLY));
        table.add(CommandSpec.program("evalsha", -3, keys, scripts::evalSha, Flag.SCRIPT, Flag.NO_SCRIPT));
        table.add(CommandSpec.program(
                "evalsha_ro", -3, keys, scripts::evalSha, Flag.SCRIPT, Flag.NO_SCRIPT, Flag.READONLY));
        table.add(CommandSpec.local("script", -2, scripts::script, Flag.NO_SCRIPT));
    }

    private CompletionStage<Reply> eval(Session session, Request request, Keyspace keyspace) {
        LuaScript script = LuaScript.of(request.words().get(1));
        String user = userOf(session);
        return run(script, session, request, keyspace).thenApply(reply -> {
            cache.evaluated(user, script);
            return reply;
        });
    }

    private CompletionStage<Reply> evalSha(Session session, Request request, Keyspace keyspace) {
        CommandException.unless(isOn, OFF);
        LuaScript script = cache.find(userOf(session), lowered(request.words().get(1)));
        if (script == null) {
            throw new CommandException("NOSCRIPT No matching script.");
        }
        return run(script, session, request, keyspace);
    }

    private CompletionStage<Reply> run(LuaScript script, Session session, Request request, Keyspace keyspace) {
        List<Bytes> words = request.words();
        int firstArgument = 3 + keyCount(words);
        CommandSpec own = session.commands().find(words.getFirst());
        boolean isReadOnly = script.isReadOnly() || (own != null && own.has(Flag.READONLY));
        return interpret(
                session,
                script,
                new Invocation(
                        words.subList(3, firstArgument),
                        words.subList(firstArgument, words.size()),
                        (int) session.caller().random().nextLong(),
                        call -> isReadOnly && writes(session, call)
                                ? CompletableFuture.completedFuture(NO_WRITES)
                                : session.call(keyspace, call)));
    }

    /** A script may name no key, so it passes the roles, quotas and the audit log by itself. */
    private CompletionStage<Reply> interpret(Session session, LuaScript script, @Nullable Invocation invocation) {
        CommandException.unless(isOn, OFF);
        Access.Role role =
                session.context().caller().has(Access.Role.READ.anywhere()) ? Access.Role.READ : Access.Role.WRITE;
        return session.execute(new Operation.Authorize(List.of(role.anywhere())))
                .thenAccept(Errors::orThrow)
                .thenCompose(_ -> interpreters.run(userOf(session), script, invocation, session.scheduler()));
    }

    private static int keyCount(List<Bytes> words) {
        Long count = Longs.tryParse(lowered(words.get(2)));
        if (count == null) {
            throw new CommandException("ERR value is not an integer or out of range");
        } else if (count > words.size() - 3) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        } else if (count < 0) {
            throw new CommandException("ERR Number of keys can't be negative");
        }
        return count.intValue();
    }

    private static boolean writes(Session session, Request call) {
        CommandSpec command = session.commands().find(call.words().getFirst());
        return command != null && (command.has(Flag.WRITE) || command.has(Flag.EFFECT));
    }

    private CompletionStage<Reply> script(Session session, Request request) {
        String action = lowered(request.words().get(1));
        List<Bytes> rest = request.words().subList(2, request.words().size());
        String user = userOf(session);
        if (action.equals("load") && rest.size() == 1) {
            return load(session, LuaScript.of(rest.getFirst()));
        }
        return CompletableFuture.completedFuture(
                switch (action) {
                    case "exists" -> rest.isEmpty() ? arity(action) : exists(user, rest);
                    case "flush" -> flush(user, rest);
                    case "load" -> arity(action);
                    case "help" ->
                        Reply.array(HELP.stream().<Reply>map(Reply.Status::new).toList());
                    default -> new Reply.Failed("ERR unknown subcommand '" + action + "'. Try SCRIPT HELP.");
                });
    }

    private CompletionStage<Reply> load(Session session, LuaScript script) {
        String user = userOf(session);
        return interpret(session, script, null).thenApply(reply -> {
            if (reply instanceof Reply.Failed) {
                return reply;
            }
            cache.loaded(user, script);
            return Reply.text(script.sha());
        });
    }

    private Reply exists(String user, List<Bytes> names) {
        return Reply.array(names.stream()
                .map(sha -> Reply.of(cache.find(user, lowered(sha)) != null))
                .toList());
    }

    private Reply flush(String user, List<Bytes> options) {
        if (options.size() > 1
                || !options.stream().allMatch(option -> lowered(option).matches("a?sync"))) {
            return new Reply.Failed("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        cache.flush(user);
        return Reply.OK;
    }

    private static Reply arity(String action) {
        return new Reply.Failed("ERR wrong number of arguments for 'script|" + action + "' command");
    }

    private static String userOf(Session session) {
        return session.context().caller().name();
    }

    /** The beginning of a word, as one line in lower case. */
    private static String lowered(Bytes word) {
        return new String(word.array(), 0, Math.min(word.length(), SHOWN_BYTES), StandardCharsets.UTF_8)
                .replace('\r', ' ')
                .replace('\n', ' ')
                .toLowerCase(Locale.ROOT);
    }
}
