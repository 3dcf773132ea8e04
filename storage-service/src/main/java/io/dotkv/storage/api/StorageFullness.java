package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;

/**
 * How full a storage and its caches are.
 *
 * @param percent the used part of its memory or disk, whichever is more
 * @param caches the sizes of the databases with a limit, in the partitions in which the storage chooses keys to evict
 */
public record StorageFullness(int percent, SortedMap<PartitionId, List<CacheSize>> caches) {}
