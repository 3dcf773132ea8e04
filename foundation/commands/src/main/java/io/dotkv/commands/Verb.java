package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import java.util.List;

/**
 * What can be done with one key.
 *
 * @param name in lower case. One that begins with a dot is for DotKV's own use, and Redis clients cannot send it
 * @param arity the number of words with name and key; negative for at least so many
 */
public record Verb(String name, int arity, Effect effect, Handler handler) {

    /** What a user must be allowed. */
    public enum Effect {
        READ,
        /** Changes the key, and tells nothing of what it held but how much was changed. */
        WRITE,
        READ_WRITE
    }

    /** A pure function of its arguments. */
    @FunctionalInterface
    public interface Handler {

        /**
         * @param arguments the words after the key, as many as the arity allows
         * @throws CommandException for an error reply
         */
        Reply run(List<Bytes> arguments, Slot slot);
    }

    public boolean writes() {
        return effect != Effect.READ;
    }

    public boolean isInternal() {
        return name.charAt(0) == '.';
    }

    /** Whether it takes so many words after the key. */
    public boolean takes(int arguments) {
        return arity < 0 ? arguments + 2 >= -arity : arguments + 2 == arity;
    }
}
