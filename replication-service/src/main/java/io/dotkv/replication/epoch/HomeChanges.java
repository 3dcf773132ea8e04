package io.dotkv.replication.epoch;

import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.HomeChange;
import io.dotkv.replication.api.HomeHistory;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.HomeEpoch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts, logs and remembers the changes of homes that this coordinator finds. Each partition counts by itself. On the
 * scheduler of the layer, but {@link #totals} and {@link #history} on any thread.
 */
final class HomeChanges {
    private static final Logger LOG = LoggerFactory.getLogger(HomeChanges.class);

    /** If polls are further apart than this, no command has waited in between. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Commands at a home that hangs cause no polls until it is found silent, which takes less than this. */
    private static final long HANG_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Clock clock;
    private final SortedMap<PartitionId, Sighting> sightings = new TreeMap<>();
    private volatile CommandHome.Changes totals = new CommandHome.Changes(0, 0, 0);
    private volatile HomeHistory history = HomeHistory.EMPTY;

    /**
     * The last poll of a partition. It outlasts the changes of the topology that a fault causes.
     *
     * @param home the last one that was found
     * @param sinceNanos when a vacancy began
     */
    private record Sighting(NodeId home, boolean isVacant, long sinceNanos, long polledNanos) {}

    private record Succession(NodeId from, NodeId to, boolean isHandover, long tookNanos) {}

    HomeChanges(Clock clock) {
        this.clock = clock;
    }

    CommandHome.Changes totals() {
        return totals;
    }

    HomeHistory history() {
        return history;
    }

    OfGroup of(HomeGroup group) {
        return new OfGroup(group);
    }

    private void note(Succession change, List<PartitionId> partitions) {
        int handovers = change.isHandover ? partitions.size() : 0;
        int takeovers = partitions.size() - handovers;
        long tookMillis = TimeUnit.NANOSECONDS.toMillis(change.tookNanos);
        CommandHome.Changes before = totals;
        totals = new CommandHome.Changes(
                before.handovers() + handovers,
                before.takeovers() + takeovers,
                before.takeoverNanos() + takeovers * change.tookNanos);
        HomeHistory earlier = history;
        history = earlier.with(new HomeChange(
                clock.wallMillis(),
                change.from,
                change.to,
                change.isHandover,
                tookMillis,
                ImmutableSortedSet.copyOf(partitions)));
        LOG.info(
                "Node {} runs the commands of {} partitions after a {} of {} ms.",
                change.to,
                partitions.size(),
                change.isHandover ? "handover" : "takeover",
                tookMillis);
    }

    final class OfGroup {
        private final HomeGroup group;

        private OfGroup(HomeGroup group) {
            this.group = group;
        }

        void polled(List<PromiseTally> tallies, long sentNanos, long nowNanos) {
            SequencedMap<Succession, List<PartitionId>> found = new LinkedHashMap<>();
            for (PromiseTally tally : tallies) {
                Succession change = follow(tally, sentNanos, nowNanos);
                if (change != null) {
                    found.computeIfAbsent(change, _ -> new ArrayList<>())
                            .add(tally.electorate().partition());
                }
            }
            found.forEach(HomeChanges.this::note);
        }

        private @Nullable Succession follow(PromiseTally tally, long sentNanos, long nowNanos) {
            PartitionId partition = tally.electorate().partition();
            HomeEpoch epoch = tally.inForce();
            int index = epoch.isNone() ? -1 : tally.electorate().homeOf(epoch);
            boolean isVacant = !tally.isServed(epoch);
            Sighting last = sightings.get(partition);
            if (last == null) {
                // A failed home is noted too, because the first command of this coordinator can be the one that
                // replaces it.
                if (index >= 0) {
                    sightings.put(
                            partition, new Sighting(group.replicas().get(index).node(), isVacant, sentNanos, nowNanos));
                }
                return null;
            }
            NodeId home = isVacant ? last.home : group.replicas().get(index).node();
            boolean stays = home.equals(last.home);
            long sinceNanos = stays && !isVacant ? sentNanos : waitingSince(last, sentNanos);
            sightings.put(partition, new Sighting(home, isVacant, sinceNanos, nowNanos));
            return stays
                    ? null
                    : new Succession(
                            last.home,
                            home,
                            tally.of(index).epochs().stream().anyMatch(inherited -> inherited.home() != epoch.home()),
                            nowNanos - sinceNanos);
        }

        private long waitingSince(Sighting last, long sentNanos) {
            long gapNanos = sentNanos - last.polledNanos;
            boolean hangs = gapNanos < HANG_NANOS
                    && group.topology()
                            .find(last.home)
                            .filter(ReplicaClient::isSilent)
                            .isPresent();
            if (last.isVacant) {
                return hangs || gapNanos < IDLE_NANOS ? last.sinceNanos : sentNanos;
            }
            return hangs ? last.polledNanos : sentNanos;
        }
    }
}
