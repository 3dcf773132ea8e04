/**
 * What the calls of all features share: {@link io.dotkv.storage.assigned.StorageState} finds the assigned replica of a
 * key, {@code ShardCall} runs work on its shard, and {@code ReplicaWrites} joins deltas into it.
 */
@NullMarked
package io.dotkv.storage.assigned;

import org.jspecify.annotations.NullMarked;
