package io.dotkv.replication.link;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.replication.api.RegionReport;
import io.dotkv.replication.link.Heartbeats.Heard;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The lag of each pair of regions, as one node knows it.
 *
 * <p>For each pair the table keeps a <i>mark</i>: a time of the own clock such that a majority in the second region has
 * every write that the first had acknowledged by then. A mark stays true, so it only advances, in three ways:
 *
 * <ul>
 * <li>Every member of the first region reports the age of its oldest unconfirmed write, and has kept track since the
 *   mark. Then the oldest of these writes is the new mark. <li>A {@link ClockAudit} has passed. This is the only way
 *   after a restart or a departure, while a member is silent, and while a node joins. <li>Another node reports a later
 *   mark. So a mark survives as long as any node that knew it.
 * </ul>
 *
 * <p>One thread at a time.
 */
final class LagTable {

    private final Map<Pair, Long> marks = new LinkedHashMap<>();

    private int departures;

    /** When this node learned of the last departure. The former member's unconfirmed writes are in no report. */
    private OptionalLong departedNanos = OptionalLong.empty();

    private record Pair(String from, String to) {}

    /**
     * What the reports of all members of a region say together.
     *
     * @param lagNanos the highest lag that one has measured
     * @param isFresh whether none of them is silent
     */
    private record Reported(long markNanos, long lagNanos, boolean isFresh) {}

    /** The newest heartbeats at one time, with one that this node has just made for itself. */
    record Survey(RegionMap map, SortedMap<NodeId, Heard> heard, long nowNanos) {

        /** The heartbeats of the members of a region that are not silent. */
        Stream<Heard> freshOf(String region) {
            return map.membersOf(region).stream()
                    .flatMap(member -> Stream.ofNullable(heard.get(member)))
                    .filter(each -> each.isFresh(nowNanos));
        }
    }

    /** Advances the marks by what the members report. */
    void learn(Survey survey) {
        if (survey.map.departures() != departures) {
            departures = survey.map.departures();
            departedNanos = OptionalLong.of(survey.nowNanos);
        }
        for (Heard heard : survey.heard.values()) {
            heard.sentNanos()
                    .ifPresent(sentNanos -> heard.report()
                            .bounds()
                            .forEach(bound -> confirm(bound.from(), bound.to(), sentNanos - bound.atMostNanos())));
        }
        List<Pair> pairs = pairsOf(survey.map);
        marks.keySet().retainAll(pairs);
        for (Pair pair : pairs) {
            reported(pair, survey).ifPresent(all -> confirm(pair.from, pair.to, all.markNanos));
        }
    }

    /** A majority in one region has all that another had acknowledged at this time. */
    void confirm(String from, String to, long markNanos) {
        marks.merge(new Pair(from, to), markNanos, (one, other) -> one - other > 0 ? one : other);
    }

    /** So much time may have passed that the own clock has not counted. */
    void age(long nanos) {
        marks.replaceAll((_, markNanos) -> markNanos - nanos);
    }

    /** Any time may have passed that the own clock has not counted. */
    void forget() {
        marks.clear();
    }

    OptionalLong markOf(String from, String to) {
        Long mark = marks.get(new Pair(from, to));
        return mark == null ? OptionalLong.empty() : OptionalLong.of(mark);
    }

    /** Whether the reports of the members keep the mark from this node's region to another recent, without audits. */
    boolean isFollowed(String to, Survey survey) {
        return reported(new Pair(survey.map.region(), to), survey)
                .filter(all -> survey.nowNanos - all.markNanos <= Heartbeats.FRESH_NANOS)
                .isPresent();
    }

    List<RegionReport.Bound> bounds(long nowNanos) {
        return marks.entrySet().stream()
                .map(mark -> new RegionReport.Bound(
                        mark.getKey().from, mark.getKey().to, Math.max(0, nowNanos - mark.getValue())))
                .toList();
    }

    /** From each region that has members to each other region that is to have replicas. */
    List<RegionLag> lags(Survey survey) {
        return pairsOf(survey.map).stream().map(pair -> lagOf(pair, survey)).toList();
    }

    private RegionLag lagOf(Pair pair, Survey survey) {
        boolean isUp = survey.freshOf(pair.to)
                .anyMatch(heard -> heard.report().heardRegions().contains(pair.from));
        Long mark = marks.get(pair);
        if (mark == null) {
            return new RegionLag(pair.from, pair.to, OptionalLong.empty(), OptionalLong.empty(), isUp);
        }
        long atMostNanos = Math.max(0, survey.nowNanos - mark);
        long lagNanos = reported(pair, survey)
                .filter(Reported::isFresh)
                .map(all -> Math.min(all.lagNanos, atMostNanos))
                .orElse(atMostNanos);
        return new RegionLag(pair.from, pair.to, OptionalLong.of(lagNanos), OptionalLong.of(atMostNanos), isUp);
    }

    /** Empty if a member may have coordinated a write after the mark of which its report does not know. */
    private Optional<Reported> reported(Pair pair, Survey survey) {
        Long mark = marks.get(pair);
        if (mark == null || survey.map.hasNewcomer() || departedNanos.orElse(mark) - mark > 0) {
            return Optional.empty();
        }
        long ageNanos = 0;
        long lagNanos = 0;
        boolean isFresh = true;
        for (NodeId member : survey.map.membersOf(pair.from)) {
            Heard heard = survey.heard.get(member);
            if (heard == null || heard.sentNanos().isEmpty()) {
                return Optional.empty();
            }
            Optional<RegionReport.OwnLag> own = heard.report().ownLags().stream()
                    .filter(lag -> lag.to().equals(pair.to) && heard.arrivedNanos() - lag.trackedNanos() - mark <= 0)
                    .findFirst();
            if (own.isEmpty()) {
                return Optional.empty();
            }
            long silentNanos = survey.nowNanos - heard.sentNanos().getAsLong();
            ageNanos = Math.max(ageNanos, silentNanos + own.get().lagNanos());
            lagNanos = Math.max(lagNanos, own.get().lagNanos());
            isFresh &= heard.isFresh(survey.nowNanos);
        }
        return Optional.of(new Reported(survey.nowNanos - ageNanos, lagNanos, isFresh));
    }

    private static List<Pair> pairsOf(RegionMap map) {
        return map.members().keySet().stream()
                .filter(from -> !from.isEmpty())
                .flatMap(from ->
                        map.counted().stream().filter(to -> !to.equals(from)).map(to -> new Pair(from, to)))
                .toList();
    }
}
