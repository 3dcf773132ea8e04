package io.dotkv.cli.strict;

import com.google.protobuf.util.Durations;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.ExpireRequest;
import io.dotkv.proto.strict.v1.Operation;
import java.time.Duration;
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
    BatchRequest.Builder request() {
        ExpireRequest.Builder request = ExpireRequest.newBuilder().setKey(key);
        if (ttl != null) {
            request.setTtl(Durations.fromMillis(ttl.toMillis()));
        }
        return BatchRequest.newBuilder().addOperations(Operation.newBuilder().setExpire(request));
    }
}
