package io.dotkv.cli.context;

import io.dotkv.cli.api.CredentialOptions;
import io.dotkv.client.call.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How to reach one cluster. It names the files of credentials by absolute paths, and holds no secret itself. */
record NamedContext(
        String name,
        List<Endpoint> endpoints,
        Optional<Path> certs,
        Optional<Path> tokenFile,
        Optional<Path> passwordFile) {
    CommandTarget target() {
        return new CommandTarget(
                Optional.of(name),
                endpoints,
                CredentialOptions.of(certs.orElse(null), tokenFile.orElse(null), passwordFile.orElse(null)),
                Optional.empty());
    }

    /** Which credentials it has, in words. */
    String credentials() {
        String all = Stream.of(certs.map(_ -> "TLS"), tokenFile.map(_ -> "token"), passwordFile.map(_ -> "password"))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(", "));
        return all.isEmpty() ? "none" : all;
    }

    /** The endpoints as {@code --endpoint} takes them. */
    String endpointList() {
        return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    }
}
