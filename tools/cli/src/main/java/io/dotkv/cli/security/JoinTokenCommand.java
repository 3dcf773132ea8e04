package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.DotKv;
import io.dotkv.net.PemReader;
import io.dotkv.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code dotkv cluster join-token}. The token contains the trusted roots, so that the new node can verify the cluster.
 */
@Command(
        name = "join-token",
        description =
                "Prints a token for which dotkv cert join gets the certificate of a new node. Both call a node that runs with --ca.")
public final class JoinTokenCommand extends PolicyCommand {
    @Option(names = "--ttl", paramLabel = "TIME", description = "How long it is valid. Default: 1h.")
    private Duration ttl = Duration.ofHours(1);

    @Option(
            names = "--uses",
            paramLabel = "COUNT",
            description = "How many nodes it admits. Default: ${DEFAULT-VALUE}.")
    private int uses = 1;

    @Override
    void run(DotKv db) throws IOException {
        refuse(uses < 1, "--uses takes 1 or more");
        byte[] roots = PemReader.read(options.credentials().folder().resolve(TlsFiles.ROOTS))
                .getBytes(StandardCharsets.UTF_8);
        issue(
                db,
                security -> security.createJoinToken(uses, ttl),
                "." + Base64.getUrlEncoder().withoutPadding().encodeToString(roots));
    }
}
