package io.dotkv.replication.epoch;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.storage.api.HomeEpoch;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the changes of homes that this coordinator finds. Each partition counts by itself. On the scheduler
 * of the layer, but {@link #totals} on any thread.
 */
final class HomeChanges {

    private static final Logger LOG = LoggerFactory.getLogger(HomeChanges.class);

    /** If polls are further apart than this, no command has waited in between. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SortedMap<PartitionId, HomeEpoch> served = new TreeMap<>();
    private volatile CommandHome.Changes totals = new CommandHome.Changes(0, 0, 0);

    CommandHome.Changes totals() {
        return totals;
    }

    OfGroup of(HomeGroup group) {
        return new OfGroup(group);
    }

    final class OfGroup {

        private final HomeGroup group;
        private boolean isVacant;
        private long vacantSinceNanos;
        private long polledNanos;

        private OfGroup(HomeGroup group) {
            this.group = group;
        }

        void polled(List<PromiseTally> tallies, long sentNanos, long nowNanos) {
            vacantSinceNanos = isVacant && sentNanos - polledNanos < IDLE_NANOS ? vacantSinceNanos : sentNanos;
            polledNanos = nowNanos;
            isVacant = false;
            int handovers = 0;
            int takeovers = 0;
            int home = -1;
            for (PromiseTally tally : tallies) {
                HomeEpoch epoch = tally.inForce();
                boolean isServed = tally.isServed(epoch);
                HomeEpoch before = isServed ? served.put(tally.electorate().partition(), epoch) : null;
                isVacant |= !isServed;
                if (before != null && before.home() != epoch.home()) {
                    home = tally.electorate().homeOf(epoch);
                    boolean isHandover = tally.of(home).epochs().size() > 1;
                    handovers += isHandover ? 1 : 0;
                    takeovers += isHandover ? 0 : 1;
                }
            }
            if (home >= 0) {
                long tookNanos = nowNanos - vacantSinceNanos;
                CommandHome.Changes before = totals;
                totals = new CommandHome.Changes(
                        before.handovers() + handovers,
                        before.takeovers() + takeovers,
                        before.takeoverNanos() + takeovers * tookNanos);
                LOG.info(
                        "Node {} runs the commands of {} partitions after a {} of {} ms.",
                        group.replicas().get(home).node(),
                        handovers + takeovers,
                        takeovers > 0 ? "takeover" : "handover",
                        TimeUnit.NANOSECONDS.toMillis(tookNanos));
            }
        }
    }
}
