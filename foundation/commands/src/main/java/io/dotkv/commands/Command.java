package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.List;

/**
 * A verb with its key and the words after it.
 */
public record Command(Verb verb, Key key, List<Bytes> arguments) {

    public static Command of(String verb, Key key, Bytes... arguments) {
        return new Command(Verbs.named(verb), key, List.of(arguments));
    }

    /** Runs the handler. The slot's edit is to be applied unless the reply is an error. */
    public Reply run(Slot slot) {
        if (!verb.takes(arguments.size())) {
            return CommandException.arity(verb.name()).reply();
        }
        try {
            return verb.handler().run(arguments, slot);
        } catch (CommandException e) {
            return e.reply();
        }
    }

    /** What a user must be allowed. {@code SET} and {@code ZADD} tell what the key held only with some options. */
    public Verb.Effect effect() {
        boolean onlyWrites = switch (verb.name()) {
            case "set" ->
                arguments.size() == 1
                        || arguments.stream()
                                .skip(1)
                                .map(Argument::option)
                                .noneMatch(word -> word.equals("get") || word.equals("ifeq"));
            case "zadd" -> !ScoreVerbs.increments(arguments);
            default -> false;
        };
        return onlyWrites ? Verb.Effect.WRITE : verb.effect();
    }

    /** About how much memory it holds. */
    public long sizeBytes() {
        long bytes = 128L + key.bytes().length();
        for (Bytes argument : arguments) {
            bytes += 32L + argument.length();
        }
        return bytes;
    }
}
