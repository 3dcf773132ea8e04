package io.dotkv.cluster.api;

import java.util.Optional;

/** The {@code host:port} of each layer of a member. Empty for a layer that the member does not run. */
public record Addresses(
        Optional<String> storage, Optional<String> gossip, Optional<String> cluster, Optional<String> replication) {}
