package io.dotkv.cli.strict;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.strict.StrictBatch;
import io.dotkv.client.strict.StrictOptions;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv strict delete}. */
@Command(name = "delete", description = "Deletes a strict key.")
final class StrictDeleteCommand extends StrictWriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text.")
    private String key = "";

    @Mixin
    private ConditionOptions condition = new ConditionOptions();

    @Override
    Consumer<StrictBatch<Bytes>> operations() {
        StrictOptions write = condition.options();
        return batch -> batch.delete(key, write);
    }
}
