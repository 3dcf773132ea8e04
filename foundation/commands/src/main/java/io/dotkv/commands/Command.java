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
            return new Reply.Failed("ERR wrong number of arguments for '" + verb.name() + "' command");
        }
        try {
            return verb.handler().run(arguments, slot);
        } catch (CommandException e) {
            return e.reply();
        }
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
