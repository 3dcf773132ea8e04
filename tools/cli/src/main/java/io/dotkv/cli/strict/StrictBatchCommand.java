package io.dotkv.cli.strict;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.ValueArgument;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.strict.StrictBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv strict batch}. */
@Command(
        name = "batch",
        description = {
            "Changes several strict keys with the same {tag}: all or none.",
            "The request is a BatchRequest in JSON, such as",
            "{\"operations\": [{\"increment\": {\"key\": \"{acct}a\", \"amount\": -5, \"min\": 0}}, "
                    + "{\"increment\": {\"key\": \"{acct}b\", \"amount\": 5}}]}"
        })
final class StrictBatchCommand extends StrictWriteCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "JSON",
            description = "The request; - reads it from standard input.")
    private @Nullable String json;

    @Mixin
    private ValueArgument source = new ValueArgument();

    @Override
    Consumer<StrictBatch<Bytes>> operations() throws IOException {
        String text = new String(source.read(json, console.in()).toByteArray(), StandardCharsets.UTF_8);
        return batch -> {
            try {
                batch.json(text);
            } catch (IllegalArgumentException malformed) {
                throw new UsageException(String.valueOf(malformed.getMessage()));
            }
        };
    }
}
