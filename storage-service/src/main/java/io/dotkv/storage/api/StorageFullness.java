package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * How full a storage and its caches are.
 *
 * @param percent the used part of its memory or disk, whichever is more
 * @param caches the sizes of the databases with a limit, in the partitions in which it chooses victims. Null from a
 *     storage of format 5, which keeps these partitions within their share of each limit by itself
 */
public record StorageFullness(int percent, @Nullable SortedMap<PartitionId, List<CacheSize>> caches) {}
