package io.dotkv.redis.session;

import io.dotkv.commands.CommandException;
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

    /** A new value that has been checked, and is not set yet. */
    interface Change {
        /** Sets it for a user who may do so. Only a change of a cache can fail. */
        CompletionStage<?> apply(Session session);
    }

    /**
     * Checks a value of {@code CONFIG SET}, and changes nothing.
     *
     * @throws CommandException if the parameter cannot have that value
     */
    default Change parse(String value) {
        throw refusal(name(), "can't set immutable config");
    }

    static CommandException refusal(String name, String why) {
        return new CommandException("ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why);
    }

    /** One that cannot be set. */
    static ConfigParameter fixed(String name, Object value) {
        record Fixed(String name, String value) implements ConfigParameter {}
        return new Fixed(name, value.toString());
    }
}
