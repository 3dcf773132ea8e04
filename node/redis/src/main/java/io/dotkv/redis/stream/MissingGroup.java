package io.dotkv.redis.stream;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;

/** The wordings of the error {@code NOGROUP}. They name the key as the client knows it, which a verb cannot. */
public enum MissingGroup {
    OF_SUBCOMMAND,
    OF_PENDING,
    OF_READ;

    /** Completes that error, and leaves any other reply as it is. */
    public Reply explain(Reply reply, Key key, Bytes group) {
        if (!Errors.hasCode(reply, CommandException.NO_GROUP)) {
            return reply;
        }
        String either = "key " + quoted(KeyNames.nameOf(key)) + " or consumer group " + quoted(group);
        return new Reply.Failed(CommandException.NO_GROUP + " No such "
                + switch (this) {
                    case OF_SUBCOMMAND ->
                        "consumer group " + quoted(group) + " for key name " + quoted(KeyNames.nameOf(key));
                    case OF_PENDING -> either;
                    case OF_READ -> either + " in XREADGROUP with GROUP option";
                });
    }

    private static String quoted(Bytes name) {
        return "'" + Argument.shown(name) + "'";
    }
}
