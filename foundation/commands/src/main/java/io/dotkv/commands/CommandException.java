package io.dotkv.commands;

/** Ends a command with an error, and without any change. */
public final class CommandException extends RuntimeException {

    public static final String SEVERAL_KINDS = "ERR the key holds several types; move each by itself";
    public static final String WRONG_TYPE = "WRONGTYPE Operation against a key holding the wrong kind of value";

    /** The error code for a missing consumer group. The Redis port adds the text, which needs the key's name. */
    public static final String NO_GROUP = "NOGROUP";

    private final transient Reply.Failed reply;

    /** @param text begins with a code, such as {@code ERR} */
    public CommandException(String text) {
        this(new Reply.Failed(text));
    }

    public CommandException(Reply.Failed reply) {
        super(reply.text(), null, false, false);
        this.reply = reply;
    }

    public static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    public static CommandException arity(String verb) {
        return new CommandException("ERR wrong number of arguments for '" + verb + "' command");
    }

    public static void unless(boolean isWell, String text) {
        if (!isWell) {
            throw new CommandException(text);
        }
    }

    public static void unless(boolean isWell, Reply.Failed error) {
        if (!isWell) {
            throw new CommandException(error);
        }
    }

    public Reply.Failed reply() {
        return reply;
    }
}
