package io.dotkv.cli.strict;

import com.google.protobuf.util.Durations;
import io.dotkv.cli.option.ValueArgument;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.Operation;
import io.dotkv.proto.strict.v1.PutRequest;
import java.io.IOException;
import java.time.Duration;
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
    BatchRequest.Builder request() throws IOException {
        PutRequest.Builder request = PutRequest.newBuilder().setKey(key).setRawValue(source.read(value, console.in()));
        if (ttl != null) {
            request.setTtl(Durations.fromMillis(ttl.toMillis()));
        }
        condition.message().ifPresent(request::setOnlyIf);
        return BatchRequest.newBuilder().addOperations(Operation.newBuilder().setPut(request));
    }
}
