package io.dotkv.cli.keys;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.ExpireResult;
import io.dotkv.client.keys.Keys;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands that change the expiry of a key. */
public abstract class ExpireCommand extends WriteCommand {
    private static final String BESIDE_WRITES = "It writes no value: a concurrent put or delete wins.";

    @Mixin
    private KeyArgument key = new KeyArgument();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() {
        try (DotKv db = options.open()) {
            ExpireResult result = change(options.keys(db), key.bytes());
            switch (options.form()) {
                case JSON -> console.out().println(Json.lines(Map.of("acknowledgedBy", result.acknowledgedBy())));
                case RAW -> {}
                case TABLE ->
                    new Table()
                            .row("changed", key.toString())
                            .row("on", String.join(", ", result.acknowledgedBy()))
                            .printTo(console.out());
            }
        }
        return ExitCode.OK;
    }

    abstract ExpireResult change(Keys<Bytes, Bytes> keys, Bytes key);

    /** {@code dotkv expire}. */
    @Command(
            name = "expire",
            description = {"Changes when a key expires.", BESIDE_WRITES})
    public static final class Change extends ExpireCommand {
        @Mixin
        private ExpiryOptions expiry = new ExpiryOptions();

        @Override
        ExpireResult change(Keys<Bytes, Bytes> keys, Bytes key) {
            return expiry.apply(ttl -> keys.expire(key, ttl), time -> keys.expire(key, time))
                    .orElseThrow(
                            () -> new UsageException("give --ttl or --expires-at; dotkv persist removes the expiry"));
        }
    }

    /** {@code dotkv persist}. */
    @Command(
            name = "persist",
            description = {"Removes the expiry of a key.", BESIDE_WRITES})
    public static final class Remove extends ExpireCommand {
        @Override
        ExpireResult change(Keys<Bytes, Bytes> keys, Bytes key) {
            return keys.persist(key);
        }
    }
}
