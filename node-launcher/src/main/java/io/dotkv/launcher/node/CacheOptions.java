package io.dotkv.launcher.node;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.redis.database.DeclaredCaches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options of a node that make databases of the Redis port caches. */
final class CacheOptions {
    private static final String SIZE = "--redis-maxmemory";
    private static final String POLICY = "--redis-maxmemory-policy";

    @Option(
            names = SIZE,
            paramLabel = "[N=]SIZE",
            split = ",",
            description = "Set maxmemory of Redis database N at each start, such as 2=512mb. A SIZE alone is for "
                    + "database 0. Use the same on all nodes. Default: what the cluster has agreed on, at first 0.")
    private List<String> sizes = new ArrayList<>();

    @Option(
            names = POLICY,
            paramLabel = "[N=]POLICY",
            split = ",",
            description = "Set maxmemory-policy of Redis database N at each start, such as 2=allkeys-lru. A POLICY "
                    + "alone is for database 0. Use the same on all nodes. Default: what the cluster has agreed on, "
                    + "at first noeviction.")
    private List<String> policies = new ArrayList<>();

    /** The caches that the options declare, or a usage error. */
    DeclaredCaches caches(int strictDatabase) {
        DeclaredCaches caches = new DeclaredCaches(
                byDatabase(SIZE, sizes, DeclaredCaches::bytesOf, "a size such as 512mb"),
                byDatabase(POLICY, policies, EvictionPolicy::named, "one of " + List.of(EvictionPolicy.values())));
        UsageException.refuse(
                caches.names(strictDatabase),
                "database " + strictDatabase + " is the strict one, which is never a cache. Name another database in "
                        + SIZE + " and " + POLICY + ", or move the strict one with --redis-strict-database");
        return caches;
    }

    /** If a database is named twice, the last value counts. */
    private static <T> Map<Integer, T> byDatabase(
            String option, List<String> items, Function<String, Optional<T>> parser, String expected) {
        Map<Integer, T> values = new TreeMap<>();
        for (String item : items) {
            int equals = item.indexOf('=');
            String database = equals < 0 ? "0" : item.substring(0, equals).strip();
            UsageException.refuse(!database.matches("[0-9]|1[0-5]"), option + " " + item + ": a database is 0 to 15");
            T value = parser.apply(item.substring(equals + 1).strip())
                    .orElseThrow(() -> new UsageException(option + " " + item + ": the value is " + expected));
            values.put(Integer.parseInt(database), value);
        }
        return values;
    }
}
