package io.dotkv.replication.evict;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheRule.Ranking;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** What the agreed settings and the layout mean for the storage of one node. */
final class CacheRules {
    private CacheRules() {}

    static SettingsRecord settingsOf(Topology topology) {
        return topology.agreement().state().settings();
    }

    /** The rules of the available databases that have a policy or a size. */
    static List<CacheRule> of(KeyspaceSettings settings) {
        return IntStream.range(0, DatabaseKeys.COUNT)
                .filter(database -> !settings.cache(database).equals(KeyspaceSettings.CacheLimit.NONE))
                .mapToObj(database -> of(database, settings.cache(database)))
                .toList();
    }

    private static CacheRule of(int database, KeyspaceSettings.CacheLimit limit) {
        long bytes = limit.maxBytes();
        return switch (limit.policy()) {
            case NOEVICTION -> new CacheRule(database, Ranking.NONE, false, bytes);
            case ALLKEYS_LRU -> new CacheRule(database, Ranking.LRU, false, bytes);
            case ALLKEYS_LFU -> new CacheRule(database, Ranking.LFU, false, bytes);
            case ALLKEYS_RANDOM -> new CacheRule(database, Ranking.RANDOM, false, bytes);
            case VOLATILE_LRU -> new CacheRule(database, Ranking.LRU, true, bytes);
            case VOLATILE_LFU -> new CacheRule(database, Ranking.LFU, true, bytes);
            case VOLATILE_RANDOM -> new CacheRule(database, Ranking.RANDOM, true, bytes);
            case VOLATILE_TTL -> new CacheRule(database, Ranking.TTL, true, bytes);
        };
    }

    /** Whether a key is a client's, in a database with a policy. */
    static boolean isCached(KeyspaceSettings settings, Key key) {
        return settings.cache(DatabaseKeys.databaseOf(key)).policy() != EvictionPolicy.NOEVICTION
                && ElementRows.mayOwn(key);
    }

    /**
     * The replicas that run the commands of the partitions in which a majority can agree to an eviction. Each region
     * evicts by itself.
     */
    static SortedMap<PartitionId, ReplicaClient> choosers(Topology topology, Homes homes) {
        SortedMap<PartitionId, ReplicaClient> choosers = new TreeMap<>();
        for (int number = 0; number < topology.partitioning().partitions(); number++) {
            PartitionId partition = new PartitionId(number);
            if (topology.hasEnough(partition, Consistency.DEFAULT, false)) {
                homes.follow(topology, partition);
                Optional.ofNullable(homes.known(topology, partition))
                        .or(() -> topology.ranked(partition, Consistency.DEFAULT).stream()
                                .filter(ReplicaClient::isReachable)
                                .findFirst())
                        .ifPresent(preferred -> choosers.put(partition, preferred));
            }
        }
        return choosers;
    }
}
