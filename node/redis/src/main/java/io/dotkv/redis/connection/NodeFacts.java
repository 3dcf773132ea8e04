package io.dotkv.redis.connection;

import io.dotkv.replication.api.RegionLag;
import io.dotkv.storage.api.DatabaseSize;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What {@code INFO} tells of the node.
 *
 * @param version of DotKV
 * @param port on which the Redis port listens
 * @param isServing whether it takes commands on keys
 * @param lags those between regions; none without regions
 */
public record NodeFacts(
        String name,
        String version,
        IntSupplier port,
        int maxConnections,
        BooleanSupplier isServing,
        Keys keys,
        Supplier<List<RegionLag>> lags) {

    /** The version of Redis whose commands and replies are meant. Libraries choose their commands by it. */
    static final String REDIS_VERSION = "7.2.4";

    /** What the storage and the eviction of this process know of keys. */
    public record Keys(
            Supplier<CompletionStage<List<DatabaseSize>>> sizes, LongSupplier expired, LongSupplier evicted) {}
}
