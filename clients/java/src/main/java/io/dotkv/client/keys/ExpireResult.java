package io.dotkv.client.keys;

import java.util.List;

/**
 * The answer to a change of the expiry.
 *
 * @param acknowledgedBy the names of the nodes that had stored the change when it was acknowledged
 */
public record ExpireResult(List<String> acknowledgedBy) {}
