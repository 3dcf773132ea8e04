package io.dotkv.commands;

/** Ends a command with an error, and without any change. */
public final class CommandException extends RuntimeException {

    /** @param text begins with a code, such as {@code ERR} */
    public CommandException(String text) {
        super(text, null, false, false);
    }

    public Reply reply() {
        return new Reply.Failed(String.valueOf(getMessage()));
    }
}
