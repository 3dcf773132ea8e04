package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;

/**
 * How full a storage and its caches are. A <i>cache</i> is a Redis database with a limit on its size, from which keys
 * can be evicted.
 *
 * @param percent the used part of its memory or disk, whichever is more
 * @param caches the measured size of each cache, by partition. Only those partitions are listed for which this storage
 *     has the job of choosing the keys to evict
 */
public record StorageFullness(int percent, SortedMap<PartitionId, List<CacheSize>> caches) {}
