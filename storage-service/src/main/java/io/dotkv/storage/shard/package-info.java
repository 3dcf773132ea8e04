/**
 * The writers: a {@link io.dotkv.storage.shard.Shard} with its {@link io.dotkv.storage.shard.ShardSettings} takes
 * {@link io.dotkv.storage.shard.Task}s and is run by a {@link io.dotkv.storage.shard.ShardDriver}, which is a thread or
 * a {@link io.dotkv.storage.shard.ScheduledDriver}; all shards share the {@link io.dotkv.storage.shard.EngineHealth}
 * of their engine. {@code ShardMaintenance} lists the {@code Job}s that a shard does between writes, and
 * {@code JobScheduler} decides their order.
 */
@NullMarked
package io.dotkv.storage.shard;

import org.jspecify.annotations.NullMarked;
