package io.dotkv.replication.epoch;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.HomeEpoch;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.UnaryOperator;

/** The {@link HomeLease} of each partition, which outlasts changes of the topology. Any thread. */
final class LeaseTable {

    private final AtomicReferenceArray<HomeLease> leases;
    private final AtomicLong polls = new AtomicLong();
    private final Map<Integer, HomeEpoch> latestByHome = new ConcurrentHashMap<>();

    LeaseTable(int partitions) {
        this.leases = new AtomicReferenceArray<>(
                Collections.nCopies(partitions, HomeLease.NONE).toArray(HomeLease[]::new));
    }

    HomeLease of(PartitionId partition) {
        return leases.get(partition.number());
    }

    HomeLease update(PartitionId partition, UnaryOperator<HomeLease> change) {
        return leases.updateAndGet(partition.number(), change);
    }

    /** The number of a poll that is about to begin. */
    long nextPoll() {
        return polls.incrementAndGet();
    }

    long lastPoll() {
        return polls.get();
    }

    /** Notes an epoch that a home serves. */
    void served(HomeEpoch epoch) {
        latestByHome.merge(epoch.home(), epoch, HomeEpoch::max);
    }

    /** The latest epoch that the member with this number has served in any partition. */
    HomeEpoch latestOf(int home) {
        return latestByHome.getOrDefault(home, HomeEpoch.NONE);
    }

    void forgetServed() {
        latestByHome.clear();
    }
}
