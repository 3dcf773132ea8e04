package io.dotkv.redis.connection;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.redis.session.Session;
import java.util.concurrent.CompletionStage;

/** Something that {@code CONFIG GET} tells. Any thread. */
public interface ConfigParameter {

    /** In lower case. */
    String name();

    String value();

    /** The value for a session, which can depend on the database that the session has selected. */
    default String value(Session session) {
        return value();
    }

    /** Carries out {@code CONFIG SET}. */
    default CompletionStage<Reply> set(Session session, String value) {
        throw new CommandException(
                "ERR CONFIG SET failed (possibly related to argument '" + name() + "') - can't set immutable config");
    }

    /** One that cannot be set. */
    static ConfigParameter fixed(String name, Object value) {
        record Fixed(String name, String value) implements ConfigParameter {}
        return new Fixed(name, value.toString());
    }
}
