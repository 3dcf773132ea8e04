package io.dotkv.replication.link;

import com.google.common.collect.Sets;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.replication.api.RegionReport;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.link.Heartbeats.Heard;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Isolation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The shell of the {@link LagTable}: makes the heartbeat of this node, and audits when reports do not tell enough.
 *
 * <p>{@link #lags} is for any thread, and the rest for the scheduler of the layer.
 */
final class LagWatch {

    /** The first member of a region audits. The others do so only if its mark is this old, and at this interval. */
    private static final long STAND_IN_NANOS = 5_000_000_000L;

    private static final long SET_BACK_MILLIS = 1_000;

    /** The rates of two clocks differ by less than one part in so many. */
    private static final int DRIFT = 500;

    private final LinkPeers peers;
    private final Heartbeats heartbeats;
    private final FarSender sender;
    private final ReplicationPorts ports;
    private final Contacts contacts = new Contacts();
    private final LagTable table = new LagTable();
    private final Map<String, Destination> destinations = new TreeMap<>();

    /** When a node that is no member was last heard. */
    private OptionalLong strangerNanos = OptionalLong.empty();

    private long skippedNanos;

    /** Wall time less elapsed time. Only a wall clock that is set back changes it. */
    private long offsetMillis = Long.MIN_VALUE;

    private int setBacks;

    /** @param sinceNanos since then, the region has a replica for each write of this process */
    private record Destination(long sinceNanos, ClockAudit audit) {}

    LagWatch(LinkPeers peers, Heartbeats heartbeats, FarSender sender, ReplicationPorts ports) {
        this.peers = peers;
        this.heartbeats = heartbeats;
        this.sender = sender;
        this.ports = ports;
    }

    synchronized List<RegionLag> lags() {
        return table.lags(survey());
    }

    /** The report of this node at this time. */
    synchronized RegionReport report(long nowNanos) {
        noticeSleep();
        return report(new LagTable.Survey(peers.map(), heartbeats.all(), nowNanos));
    }

    /**
     * A node that is no member has sent a message. It may coordinate writes that are in no member's report, such as a
     * removed node that has started again. So this node has not kept track until the stranger is silent.
     */
    synchronized void heardStranger() {
        strangerNanos = OptionalLong.of(nowNanos());
    }

    /** Called several times a second. */
    synchronized void tick() {
        Topology topology = peers.topology();
        contacts.look(
                Sets.difference(numbers().keySet(), Set.of(peers.map().self())),
                node -> topology.replica(node).isReachable(),
                heartbeats.all(),
                nowNanos());
        List<String> regions = peers.map().destinations();
        destinations.keySet().retainAll(regions);
        regions.forEach(region -> destinations.computeIfAbsent(region, this::track));
        LagTable.Survey survey = survey();
        destinations.forEach((region, destination) -> {
            OptionalLong mark = table.markOf(survey.map().region(), region);
            // The age of a missed write comes back from other nodes. By a slow clock, it would confirm that write.
            mark.ifPresent(
                    markNanos -> sender.confirmedUpTo(region, markNanos - (survey.nowNanos() - markNanos) / DRIFT));
            if (table.isFollowed(region, survey)) {
                return;
            }
            if (isFirst(survey)) {
                destination.audit.step(peers.topology(), Heartbeats.INTERVAL_NANOS);
            } else if (survey.nowNanos() - mark.orElse(destination.sinceNanos) > STAND_IN_NANOS) {
                destination.audit.step(peers.topology(), STAND_IN_NANOS);
            }
        });
    }

    /** See {@link Contacts#isolation}. */
    synchronized Optional<Isolation> isolation() {
        LagTable.Survey survey = survey();
        return Contacts.isolation(
                numbers(), survey.heard(), survey.nowNanos(), ports.clock().wallMillis());
    }

    private SortedMap<NodeId, Integer> numbers() {
        SortedMap<NodeId, Integer> numbers = new TreeMap<>();
        peers.topology().agreement().state().members().forEach(member -> numbers.put(member.node(), member.number()));
        return numbers;
    }

    private Destination track(String region) {
        long skippedBefore = skippedNanos;
        int setBacksBefore = setBacks;
        return new Destination(
                nowNanos(),
                new ClockAudit(
                        region, ports, mark -> audited(region, mark, skippedBefore, setBacksBefore), peers::lacks));
    }

    /**
     * An age that spans a sleep of the machine is too low, so this node keeps track anew, as after a start. A wall
     * clock that is set back can hide a sleep of any length.
     */
    private void noticeSleep() {
        long offsetBefore = offsetMillis;
        offsetMillis = ports.clock().wallMillis()
                - TimeUnit.NANOSECONDS.toMillis(ports.clock().elapsedNanos());
        boolean isSetBack = offsetMillis + SET_BACK_MILLIS < offsetBefore;
        if (isSetBack) {
            setBacks++;
            table.forget();
        }
        long sleptNanos = ports.clock().skippedNanos() - skippedNanos;
        if (sleptNanos > 0 || isSetBack) {
            skippedNanos += sleptNanos;
            table.age(sleptNanos);
            heartbeats.beginAnew();
            destinations.replaceAll((region, _) -> track(region));
        }
    }

    private synchronized void audited(String region, long sampledNanos, long skippedBefore, int setBacksBefore) {
        if (setBacks != setBacksBefore) {
            return;
        }
        long markNanos = sampledNanos - (skippedNanos - skippedBefore);
        table.confirm(peers.map().region(), region, markNanos);
        sender.confirmedUpTo(region, markNanos);
    }

    private static boolean isFirst(LagTable.Survey survey) {
        return survey.map().membersOf(survey.map().region()).stream()
                .takeWhile(member -> !member.equals(survey.map().self()))
                .map(member -> survey.heard().get(member))
                .noneMatch(heard -> heard != null && heard.isFresh(survey.nowNanos()));
    }

    /** Also brings the table up to date. */
    private LagTable.Survey survey() {
        noticeSleep();
        long nowNanos = nowNanos();
        LagTable.Survey survey = new LagTable.Survey(peers.map(), heartbeats.all(), nowNanos);
        survey.heard().put(survey.map().self(), new Heard(report(survey), nowNanos, OptionalLong.of(nowNanos)));
        table.learn(survey);
        return survey;
    }

    private RegionReport report(LagTable.Survey survey) {
        long nowNanos = survey.nowNanos();
        List<String> heardRegions = survey.map().members().keySet().stream()
                .filter(region -> !region.equals(survey.map().region())
                        && survey.freshOf(region).findAny().isPresent())
                .toList();
        List<RegionReport.OwnLag> ownLags = destinations.entrySet().stream()
                .map(each -> new RegionReport.OwnLag(
                        each.getKey(),
                        sender.lagNanos(each.getKey(), nowNanos),
                        trackedNanos(each.getValue(), nowNanos)))
                .toList();
        return new RegionReport(heardRegions, ownLags, table.bounds(nowNanos), contacts.silences(nowNanos));
    }

    private long trackedNanos(Destination destination, long nowNanos) {
        long trackedNanos = nowNanos - destination.sinceNanos;
        return strangerNanos.isEmpty()
                ? trackedNanos
                : Math.clamp(nowNanos - strangerNanos.getAsLong() - Heartbeats.FRESH_NANOS, 0, trackedNanos);
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }
}
