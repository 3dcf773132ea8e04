package io.dotkv.cli.context;

import io.dotkv.cli.api.CredentialOptions;
import io.dotkv.client.call.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** How to reach one cluster. It names the files of credentials by absolute paths, and holds no secret itself. */
record NamedContext(String name, List<Endpoint> endpoints, Optional<Path> certs, Optional<Path> tokenFile) {
    CommandTarget target() {
        return new CommandTarget(
                Optional.of(name),
                endpoints,
                CredentialOptions.of(certs.orElse(null), tokenFile.orElse(null)),
                Optional.empty());
    }

    /** The endpoints as {@code --endpoint} takes them. */
    String endpointList() {
        return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    }
}
