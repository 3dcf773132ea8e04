package io.dotkv.cli.strict;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.strict.StrictBatch;
import io.dotkv.client.strict.StrictOptions;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv strict increment}. */
@Command(name = "increment", description = "Adds to the number in a strict key. A missing key counts as 0.")
final class StrictIncrementCommand extends StrictWriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text.")
    private String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "AMOUNT", description = "Negative to subtract. Default: 1.")
    private long amount = 1;

    @Option(names = "--min", paramLabel = "NUMBER", description = "Change nothing if the sum would be lower.")
    private long min = Long.MIN_VALUE;

    @Option(names = "--max", paramLabel = "NUMBER", description = "Change nothing if the sum would be higher.")
    private long max = Long.MAX_VALUE;

    @Option(names = "--ttl", paramLabel = "TIME", description = "If the key is created: expire after this time.")
    private @Nullable Duration ttl;

    @Mixin
    private ConditionOptions condition = new ConditionOptions();

    @Override
    Consumer<StrictBatch<Bytes>> operations() {
        StrictOptions bounded = condition.options().withMin(min).withMax(max);
        StrictOptions write = ttl == null ? bounded : bounded.withTtl(ttl);
        return batch -> batch.increment(key, amount, write);
    }
}
