package io.dotkv.cli.strict;

import io.dotkv.cli.option.ValueArgument;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.strict.StrictBatch;
import io.dotkv.client.strict.StrictOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv strict put}. */
@Command(name = "put", description = "Writes a strict key. With a condition this is a compare-and-set.")
final class StrictPutCommand extends StrictWriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text.")
    private String key = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value as text; - reads it from standard input.")
    private @Nullable String value;

    @Mixin
    private ValueArgument source = new ValueArgument();

    @Option(names = "--ttl", paramLabel = "TIME", description = "Expire after this time.")
    private @Nullable Duration ttl;

    @Mixin
    private ConditionOptions condition = new ConditionOptions();

    @Override
    Consumer<StrictBatch<Bytes>> operations() throws IOException {
        Bytes bytes = source.read(value, console.in());
        StrictOptions write =
                ttl == null ? condition.options() : condition.options().withTtl(ttl);
        return batch -> batch.put(key, bytes, write);
    }
}
