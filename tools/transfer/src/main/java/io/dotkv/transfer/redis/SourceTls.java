package io.dotkv.transfer.redis;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for TLS to the source. */
public final class SourceTls {

    @Option(
            names = "--source-ca",
            paramLabel = "FILE",
            description = "PEM certificates that the source's must be signed by. Default: those that Java trusts.")
    private @Nullable Path authorities;

    @Option(names = "--source-cert", paramLabel = "FILE", description = "PEM client certificate for the source.")
    private @Nullable Path certificate;

    @Option(names = "--source-key", paramLabel = "FILE", description = "PEM key of --source-cert.")
    private @Nullable Path key;

    public RedisTls files() {
        return new RedisTls("source", authorities, certificate, key);
    }
}
