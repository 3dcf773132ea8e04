package io.dotkv.client.collections;

import io.dotkv.client.data.Bytes;

/**
 * A consumer group of a stream.
 *
 * @param pending the number of entries that were delivered and are not acknowledged
 */
public record StreamGroupInfo(Bytes name, long consumers, long pending, String lastDeliveredId) {}
