package io.dotkv.cli.strict;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.strict.StrictBatch;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv strict expire}. */
@Command(name = "expire", description = "Changes or removes the time to live of a strict key that has a value.")
final class StrictExpireCommand extends StrictWriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text.")
    private String key = "";

    @Option(names = "--ttl", paramLabel = "TIME", description = "Expire after this time. Default: never.")
    private @Nullable Duration ttl;

    @Override
    Consumer<StrictBatch<Bytes>> operations() {
        Duration time = ttl;
        return time == null ? batch -> batch.persist(key) : batch -> batch.expire(key, time);
    }
}
