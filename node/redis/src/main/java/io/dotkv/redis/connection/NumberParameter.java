package io.dotkv.redis.connection;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** A number of this node that an administrator can set. It lasts until the node stops. */
public record NumberParameter(String name, long least, long most, LongSupplier getter, LongConsumer setter)
        implements ConfigParameter {

    @Override
    public String value() {
        return Long.toString(getter.getAsLong());
    }

    @Override
    public CompletionStage<Reply> set(Session session, String value) {
        String failed = "ERR CONFIG SET failed (possibly related to argument '" + name + "') - argument ";
        long number = Subcommands.integer(Bytes.utf8(value), failed + "couldn't be parsed into an integer");
        CommandException.unless(
                number >= least && number <= most, failed + "must be between " + least + " and " + most + " inclusive");
        return Subcommands.require(session, Access.Role.ADMIN).thenApply(_ -> {
            setter.accept(number);
            return Reply.OK;
        });
    }
}
