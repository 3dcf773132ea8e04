package io.dotkv.replication.api;

/**
 * The position of a scan as text for clients. Only the cluster that created it can decode it.
 *
 * @param text URL-safe base64, never empty
 */
public record PageToken(String text) {
    public PageToken {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("an empty page token is no page token");
        }
    }
}
