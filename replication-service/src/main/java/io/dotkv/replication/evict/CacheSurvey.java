package io.dotkv.replication.evict;

import com.google.common.collect.Maps;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageFullness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Asks the other storages how full they are, and how large their caches are. A cache is a database with a memory limit.
 * One storage chooses the keys to evict in a partition, and reports the sizes for that partition. The <i>own</i>
 * partitions are those in which this node's storage chooses. Called on the scheduler; answers come on any thread.
 */
final class CacheSurvey {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The pause between surveys while this node's storage measures the sizes of its caches or evicts keys. It is
     * shorter, because the sizes at other storages are then likely to change too.
     */
    private static final long BUSY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Scheduler scheduler;
    private final Homes homes;
    private volatile SortedMap<NodeId, StorageFullness> answers = Collections.emptySortedMap();
    private volatile int fullness;
    private volatile boolean isAsking;
    private volatile boolean wasBusy;
    private long askedNanos;

    CacheSurvey(Scheduler scheduler, Homes homes, long nowNanos) {
        this.homes = homes;
        this.scheduler = scheduler;
        this.askedNanos = nowNanos;
    }

    /** Notes that the own storage has measured or evicted, so that the next survey comes sooner. Any thread. */
    void busy() {
        wasBusy = true;
    }

    /** Drops the last answers, which would become outdated while no database has a limit. */
    void forget() {
        answers = Collections.emptySortedMap();
    }

    /** Begins a new survey if one is due, and makes the request for the own storage from the last answers. */
    Requests.ChooseVictims request(Topology topology, List<CacheRule> rules, long nowNanos) {
        SortedMap<PartitionId, ReplicaClient> choosers = CacheRules.choosers(topology, homes);
        SortedSet<PartitionId> own =
                new TreeSet<>(Maps.filterValues(choosers, ReplicaClient::isOwn).keySet());
        if (!rules.isEmpty() && !isAsking && nowNanos - askedNanos >= (wasBusy ? BUSY_PAUSE_NANOS : PAUSE_NANOS)) {
            askedNanos = nowNanos;
            ask(topology, own, choosers);
        }
        SortedMap<NodeId, StorageFullness> known = answers;
        return new Requests.ChooseVictims(
                rules, own, fullness, topology.partitioning().partitions(), sizesBeside(own, known));
    }

    /**
     * Asks the storages that choose keys to evict, for the sizes of their caches. Also asks all storages that hold the
     * own partitions how full they are, because the fullest of them decides whether this node evicts. If each node
     * looked only at its own fullness, the fullest node would evict all keys of the partitions in which it chooses, and
     * the other nodes would evict none.
     */
    private void ask(Topology topology, Set<PartitionId> own, Map<PartitionId, ReplicaClient> choosers) {
        List<ReplicaClient> holders = own.stream()
                .flatMap(partition -> topology.ranked(partition, Consistency.DEFAULT).stream())
                .distinct()
                .filter(ReplicaClient::isReachable)
                .toList();
        Set<ReplicaClient> asked = new LinkedHashSet<>(holders);
        asked.addAll(choosers.values());
        isAsking = true;
        wasBusy = false;
        GatheredAnswers.askWithin(
                PAUSE_NANOS, List.copyOf(asked), scheduler, GatheredAnswers.calling(new Requests.Fullness()), all -> {
                    SortedMap<NodeId, StorageFullness> fresh = GatheredAnswers.done(all);
                    fullness = holders.stream()
                            .map(holder -> fresh.get(holder.node()))
                            .mapToInt(answer -> answer == null ? 0 : answer.percent())
                            .reduce(0, Math::max);
                    answers = newest(asked, fresh);
                    isAsking = false;
                });
    }

    /** A storage that has not answered in time still has its keys, so its earlier answer stays. */
    private SortedMap<NodeId, StorageFullness> newest(Set<ReplicaClient> asked, Map<NodeId, StorageFullness> fresh) {
        SortedMap<NodeId, StorageFullness> newest = new TreeMap<>(answers);
        newest.putAll(fresh);
        newest.keySet()
                .retainAll(asked.stream()
                        .filter(replica -> !replica.isOwn())
                        .map(ReplicaClient::node)
                        .toList());
        return newest;
    }

    /**
     * The sizes of the caches outside the own partitions, one for each storage and database. Each partition counts
     * once, although two storages can report it while the job of evicting its keys passes from one to the other.
     */
    private static List<CacheSize> sizesBeside(Set<PartitionId> own, Map<NodeId, StorageFullness> known) {
        Set<PartitionId> counted = new TreeSet<>(own);
        List<CacheSize> sizes = new ArrayList<>();
        for (StorageFullness answer : known.values()) {
            SortedMap<Integer, CacheSize> byDatabase = new TreeMap<>();
            answer.caches().forEach((partition, ofPartition) -> {
                if (counted.add(partition)) {
                    ofPartition.forEach(size -> byDatabase.merge(size.rule().database(), size, CacheSize::plus));
                }
            });
            sizes.addAll(byDatabase.values());
        }
        return sizes;
    }
}
