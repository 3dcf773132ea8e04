package io.dotkv.client.internal;

import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import java.util.List;

/** What all views of a client share. The builder of the client describes each setting. */
public record ClientSettings(
        List<Endpoint> endpoints,
        Credentials credentials,
        boolean discovery,
        boolean pipelining,
        int maxInFlight,
        long maxPendingBytes) {
    public ClientSettings {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs an endpoint");
        }
        if (maxInFlight < 1 || maxPendingBytes < 1) {
            throw new IllegalArgumentException("maxInFlight and maxPendingBytes must be positive");
        }
    }
}
