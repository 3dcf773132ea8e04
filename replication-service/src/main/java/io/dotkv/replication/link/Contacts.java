package io.dotkv.replication.link;

import com.google.common.collect.Maps;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.RegionReport;
import io.dotkv.replication.link.Heartbeats.Heard;
import io.dotkv.storage.api.Isolation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * When this node last had contact with each member, and which nodes have had none with the rest of the cluster.
 *
 * <p>A region that is cut off may free what it has written since the cut, because no other region can have renewed
 * that. It is not enough that the replicas of a key have lost contact: any node that still reaches the other side could
 * carry the value there. So all nodes that are heard must report the silence of all that are not.
 *
 * <p>One thread at a time.
 */
final class Contacts {
    /** The time of a leaf is by the clock of its writer, which may be so far ahead of the own. */
    static final long SKEW_MILLIS = 5_000;

    private final SortedMap<NodeId, Long> lastNanos = new TreeMap<>();

    /**
     * Notes the contacts of this moment. What happened before the start of this process is not known, so the silence of
     * a member counts from the first call.
     *
     * @param members all but this node
     */
    void look(Collection<NodeId> members, Predicate<NodeId> isReachable, Map<NodeId, Heard> heard, long nowNanos) {
        lastNanos.keySet().retainAll(members);
        for (NodeId member : members) {
            Heard last = heard.get(member);
            boolean isInTouch = isReachable.test(member)
                    || (last != null && nowNanos - last.arrivedNanos() <= Heartbeats.FRESH_NANOS);
            lastNanos.merge(member, nowNanos, (before, now) -> isInTouch ? now : before);
        }
    }

    List<RegionReport.Silence> silences(long nowNanos) {
        return lastNanos.entrySet().stream()
                .map(last -> new RegionReport.Silence(last.getKey(), nowNanos - last.getValue()))
                .filter(silence -> silence.forNanos() > Heartbeats.INTERVAL_NANOS)
                .toList();
    }

    /**
     * The time during which the nodes that are heard had no contact with the others; empty if there is none.
     *
     * @param numbers of all members
     * @param heard the newest heartbeats, with one of this node
     */
    static Optional<Isolation> isolation(
            SortedMap<NodeId, Integer> numbers, Map<NodeId, Heard> heard, long nowNanos, long wallMillis) {
        SortedMap<NodeId, Integer> inside =
                Maps.filterKeys(numbers, Maps.filterValues(heard, last -> last.isFresh(nowNanos))::containsKey);
        long sinceAgoNanos = Long.MAX_VALUE;
        long untilAgoNanos = 0;
        for (NodeId node : inside.keySet()) {
            Heard last = Objects.requireNonNull(heard.get(node));
            List<RegionReport.Silence> outside = last.report().silences().stream()
                    .filter(silence -> numbers.containsKey(silence.member()) && !inside.containsKey(silence.member()))
                    .toList();
            if (outside.isEmpty() || outside.size() < numbers.size() - inside.size()) {
                return Optional.empty();
            }
            long shortestNanos = outside.stream()
                    .mapToLong(RegionReport.Silence::forNanos)
                    .min()
                    .orElseThrow();
            sinceAgoNanos = Math.min(sinceAgoNanos, nowNanos - last.arrivedNanos() + shortestNanos);
            untilAgoNanos = Math.max(untilAgoNanos, nowNanos - last.sentNanos().orElseThrow());
        }
        long sinceMillis = wallMillis - TimeUnit.NANOSECONDS.toMillis(sinceAgoNanos) + SKEW_MILLIS;
        long untilMillis = wallMillis - TimeUnit.NANOSECONDS.toMillis(untilAgoNanos);
        return inside.isEmpty() || untilMillis <= sinceMillis
                ? Optional.empty()
                : Optional.of(new Isolation(new TreeSet<>(inside.values()), sinceMillis, untilMillis));
    }
}
