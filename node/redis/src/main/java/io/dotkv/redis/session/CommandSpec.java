package io.dotkv.redis.session;

import com.google.common.collect.Sets;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Scope;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A command that clients can send.
 *
 * @param name in lower case
 * @param arity the number of words, including the name; -n means at least n
 * @param subcommandsWhileBusy in lower case, the subcommands that are served as if they had {@link Flag#WHILE_BUSY}
 */
public record CommandSpec(
        String name, int arity, Set<Flag> flags, KeyPositions keys, Handler handler, Set<String> subcommandsWhileBusy) {

    public enum Flag {
        /** May change keys. */
        WRITE,
        /** Reads keys, and changes none. */
        READONLY,
        BLOCKING,
        /** Allowed before the client has authenticated. */
        NO_AUTH,
        NO_SCRIPT,
        NO_MULTI,
        /** Allowed while a RESP2 client has subscriptions. */
        WHILE_SUBSCRIBED,
        /** Served while a long script makes the node answer {@code BUSY}. */
        WHILE_BUSY,
        /** Runs at once between {@code MULTI} and {@code EXEC}. */
        UNQUEUED,
        /** Has an effect beyond session and keys, like {@code PUBLISH}. A program delays it until the commit. */
        EFFECT,
        /** Runs a script, whose text or name is the first argument. */
        SCRIPT,
        /** Treats each key by itself, so the keys may have different hash tags. It is atomic only within one tag. */
        SEPARABLE,
        /** A separable command that sends all its steps at once, and so is atomic also if its keys have one home. */
        WHOLE
    }

    public CommandSpec(String name, int arity, Set<Flag> flags, KeyPositions keys, Handler handler) {
        this(name, arity, flags, keys, handler, Set.of());
    }

    /** A command without keys. */
    public static CommandSpec local(String name, int arity, Handler.Local handler, Flag... flags) {
        return new CommandSpec(name, arity, setOf(flags), KeyPositions.NONE, handler);
    }

    public static CommandSpec program(
            String name, int arity, KeyPositions keys, Handler.OnKeys handler, Flag... flags) {
        return new CommandSpec(name, arity, setOf(flags), keys, handler);
    }

    static CommandSpec of(Verb verb) {
        Set<Flag> flags = setOf(verb.writes() ? Flag.WRITE : Flag.READONLY);
        return new CommandSpec(verb.name(), verb.arity(), flags, KeyPositions.FIRST, new Handler.OnKey(verb));
    }

    private static Set<Flag> setOf(Flag... flags) {
        return Sets.immutableEnumSet(Arrays.asList(flags));
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** A copy of this command in which these subcommands never get {@code BUSY}. */
    public CommandSpec servingWhileBusy(String... subcommands) {
        return new CommandSpec(name, arity, flags, keys, handler, Set.of(subcommands));
    }

    /** Whether a request of this command never gets {@code BUSY}. */
    public boolean isServedWhileBusy(Request request) {
        List<Bytes> words = request.words();
        return has(Flag.WHILE_BUSY)
                || (!subcommandsWhileBusy.isEmpty()
                        && words.size() > 1
                        && subcommandsWhileBusy.contains(Argument.option(words.get(1))));
    }

    /** Whether the command accepts this number of words, including its name. */
    public boolean takes(int words) {
        return arity < 0 ? words >= -arity : words == arity;
    }

    /** The request as one verb on one valid key; null if it cannot run that way. */
    public @Nullable Command onOneKey(Request request) {
        List<Bytes> words = request.words();
        Verb verb = handler instanceof Handler.OnKey(Verb own)
                ? own
                : words.size() == 2 && has(Flag.SEPARABLE) ? Verbs.find(name) : null;
        return verb != null && takes(words.size()) && KeyNames.isValid(words.get(1)) ? commandOf(verb, request) : null;
    }

    static Command commandOf(Verb verb, Request request) {
        List<Bytes> words = request.words();
        return new Command(verb, KeyNames.keyOf(words.get(1)), words.subList(2, words.size()));
    }

    public Scope scopeOf(Request request) {
        Scope scope = new Scope(keys.in(request), has(Flag.SEPARABLE), !has(Flag.READONLY));
        return has(Flag.SCRIPT) ? scope.ofScript(request.words().get(1)) : scope;
    }
}
