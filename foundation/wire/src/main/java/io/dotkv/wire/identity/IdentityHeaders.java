package io.dotkv.wire.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dotkv.kernel.NodeIdentity;
import io.grpc.Metadata;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;

/** The headers that name nodes. A value is {@code cluster id/name}; both parts are URL-encoded, and may be empty. */
final class IdentityHeaders {
    /** Whom a call is meant for. */
    static final Metadata.Key<String> TO = key("dotkv-to");
    /** Who answers or refuses it. */
    static final Metadata.Key<String> FROM = key("dotkv-from");
    /** The caller wants to know only who answers: an empty response will do. */
    static final Metadata.Key<String> IDENTIFY = key("dotkv-identify");

    private IdentityHeaders() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    static void put(Metadata headers, Metadata.Key<String> key, NodeIdentity identity) {
        headers.put(
                key, URLEncoder.encode(identity.clusterId(), UTF_8) + "/" + URLEncoder.encode(identity.node(), UTF_8));
    }

    /** Empty if the header is missing or malformed. */
    static Optional<NodeIdentity> get(Metadata headers, Metadata.Key<String> key) {
        String value = headers.get(key);
        int slash = value == null ? -1 : value.indexOf('/');
        if (value == null || slash < 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(new NodeIdentity(
                    URLDecoder.decode(value.substring(0, slash), UTF_8),
                    URLDecoder.decode(value.substring(slash + 1), UTF_8)));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
