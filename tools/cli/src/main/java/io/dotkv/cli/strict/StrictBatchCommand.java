package io.dotkv.cli.strict;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.ValueArgument;
import io.dotkv.proto.strict.v1.BatchRequest;
import java.io.IOException;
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
    BatchRequest.Builder request() throws IOException {
        BatchRequest.Builder request = BatchRequest.newBuilder();
        try {
            JsonFormat.parser().merge(source.read(json, console.in()).toStringUtf8(), request);
        } catch (InvalidProtocolBufferException e) {
            throw new UsageException("the request is not a BatchRequest in JSON: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
        return request;
    }
}
