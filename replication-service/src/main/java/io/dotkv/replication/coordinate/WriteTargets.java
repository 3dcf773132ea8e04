package io.dotkv.replication.coordinate;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The storages to which a write goes under one topology. Their indexes are those of the candidates. */
record WriteTargets(
        Topology topology,
        PartitionId partition,
        List<ReplicaClient> replicas,
        Map<Integer, Topology.Fallback> fallbacks,
        Candidates candidates) {

    static WriteTargets of(Topology topology, Key key, Consistency level, boolean isSloppy) {
        PartitionId partition = topology.partitionOf(key);
        ReplicaClient[] replicas = isSloppy ? topology.preferred(partition) : topology.targetsOfWrite(partition, level);
        Candidates candidates = topology.candidates(partition, replicas, level);
        Map<Integer, Topology.Fallback> fallbacks = Map.of();
        if (isSloppy && !candidates.writes().isReachedBy(candidates.reachable())) {
            fallbacks = topology.fallbacks(partition, replicas);
            candidates = candidates.with(Maps.transformValues(
                    fallbacks, fallback -> fallback.keeper().node()));
        }
        return new WriteTargets(topology, partition, Arrays.asList(replicas), fallbacks, candidates);
    }

    /**
     * The replicas of the home, which have the partitions of all writes and are called directly. The key is that of the
     * first write.
     */
    static WriteTargets ofHome(Topology topology, Key key, Consistency level) {
        List<ReplicaClient> replicas = topology.ranked(topology.partitionOf(key), level);
        long reachable = 0;
        for (int replica = 0; replica < replicas.size(); replica++) {
            reachable |= replicas.get(replica).isReachable() ? 1L << replica : 0;
        }
        Candidates candidates = new Candidates(
                Lists.transform(replicas, ReplicaClient::node), reachable, PackedSpread.levelAtHome(topology, level));
        return new WriteTargets(topology, topology.partitionOf(key), replicas, Map.of(), candidates);
    }

    /** The replicas in other regions, a bit for each. */
    long far() {
        long far = 0;
        if (topology.hasRegions()) {
            for (int replica = 0; replica < replicas.size(); replica++) {
                far |= replicas.get(replica).isFar() ? 1L << replica : 0;
            }
        }
        return far;
    }
}
