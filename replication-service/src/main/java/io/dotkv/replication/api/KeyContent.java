package io.dotkv.replication.api;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.Content;
import java.util.List;
import java.util.Optional;

/**
 * Everything under a key, from as many replicas as the level asked for.
 *
 * @param content empty when the key was never written or is deleted
 * @param answeredBy the replicas whose answers were joined
 * @param next the token of the next page of a paged read
 * @param expiresMillis of a page of elements: when their collection expires; otherwise 0
 */
public record KeyContent(Content content, List<NodeId> answeredBy, Optional<String> next, long expiresMillis) {

    /** The same as a page after which the read goes on with this token. */
    public KeyContent continuing(Optional<String> token) {
        return new KeyContent(content, answeredBy, token, expiresMillis);
    }
}
