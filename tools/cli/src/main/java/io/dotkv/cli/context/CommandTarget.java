package io.dotkv.cli.context;

import io.dotkv.cli.api.CredentialOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * Where commands go that name no endpoint. The credentials are for these endpoints only.
 *
 * @param context the name of the context that it is from
 * @param client one that is open already, with these endpoints and credentials
 */
public record CommandTarget(
        Optional<String> context, List<Endpoint> endpoints, CredentialOptions credentials, Optional<DotKv> client) {}
