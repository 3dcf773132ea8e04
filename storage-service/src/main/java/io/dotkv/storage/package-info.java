/**
 * The storage layer of one node. It has a replica of each partition that the node holds. Other modules use {@link
 * io.dotkv.storage.api}. Writes wait for a shard ({@link io.dotkv.storage.shard}), which runs the protocol of {@link
 * io.dotkv.storage.replica} and writes one batch.
 */
@NullMarked
package io.dotkv.storage;

import org.jspecify.annotations.NullMarked;
