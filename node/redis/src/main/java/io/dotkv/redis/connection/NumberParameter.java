package io.dotkv.redis.connection;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.redis.session.ConfigParameter;
import java.util.concurrent.CompletableFuture;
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
    public Change parse(String value) {
        long number = Argument.asInteger(Bytes.utf8(value))
                .orElseThrow(() -> ConfigParameter.refusal(name, "argument couldn't be parsed into an integer"));
        if (number < least || number > most) {
            throw ConfigParameter.refusal(name, "argument must be between " + least + " and " + most + " inclusive");
        }
        return _ -> {
            setter.accept(number);
            return CompletableFuture.completedFuture(null);
        };
    }
}
