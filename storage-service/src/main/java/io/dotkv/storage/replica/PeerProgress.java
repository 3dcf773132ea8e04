package io.dotkv.storage.replica;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.Concurrency;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.collection.CollectionPorts;
import io.dotkv.storage.replica.store.ExpiryIndex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records which events the peers of a replica have, from the clocks in their pulls. These clocks decide how far the log
 * is pruned, and operators are told how far each peer is behind.
 *
 * <p>To tell the lag, a peer's clock is compared with samples of the own clock, one for each of the last seconds. The
 * peer has everything up to the newest sample that its clock contains. So the reported age is never less than the true
 * age of the oldest write that the peer's last clock lacks, and at most a second more. The reported age can be higher
 * in two cases, in which no sample tells the true age: a peer has caught up in part after it was behind for longer than
 * the samples reach, or a peer has lost its disk. No age reaches back before the first sample or report.
 *
 * <p>A sample is only a reference to an immutable clock. Samples and reports compare clocks, and read no rows. Any
 * thread.
 */
public final class PeerProgress implements CollectionPorts.Peers {
    private static final long MILLI_NANOS = 1_000_000L;
    private static final long SAMPLE_NANOS = 1_000_000_000L;

    /** An event that a peer lacks counts as missing, and no longer as in transit, once it has been here this long. */
    private static final long ON_ITS_WAY_NANOS = 2_000_000_000L;

    /** A peer that has not pulled for three usual intervals is taken to be away. */
    private static final long SILENT_NANOS = 30_000_000_000L;

    private static final int SAMPLES = 20;

    private final Deque<Sample> newestFirst = new ArrayDeque<>();
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private Set<Integer> others = Set.of();
    private boolean knowsOthers;

    /** The lowest version of the messages between nodes that a member of the cluster has announced. */
    private volatile int lowestFormat = Feature.UNKNOWN_FORMAT;

    private Optional<HeldPartition.Regional> regional = Optional.empty();
    private long beganNanos;
    private boolean began;
    private boolean hasReport;

    /** The last result of {@link #passedEverywhere}. */
    private long knownMillis;

    /** The highest {@link Peer#offsetMillis} that enough peers have reached to be a majority without this replica. */
    private volatile OptionalLong majorityOffsetMillis = OptionalLong.empty();

    private record Sample(long nanos, DotSet clock) {}

    /** The clock that a peer had at a time of its own wall clock. */
    private record Moment(long wallMillis, DotSet clock) {}

    private static final class Peer {
        private PartitionClock reported;
        private long reportedNanos;

        /** The peer's last reported wall time, minus the own monotonic time at the arrival of that report. */
        private OptionalLong offsetMillis = OptionalLong.empty();

        /** The peer's wall time up to which the own replica has all events of the peer. */
        private long wallMillis;

        /**
         * The report that will next advance {@link #wallMillis}, once the own replica has its events. Newer reports do
         * not replace it, because the own replica might never catch up with the newest one.
         */
        private @Nullable Moment pending;

        /** The peer's clock at {@link #wallMillis}. */
        private DotSet settled = DotSet.EMPTY;

        private long hasAllOfNanos;
        private boolean behind;
        /** The oldest sample that the peer's clock is not known to contain. */
        private @Nullable Sample awaited;

        private Peer(PartitionClock reported, long beganNanos) {
            this.reported = reported;
            this.hasAllOfNanos = beganNanos;
        }
    }

    /** Sets the other nodes that hold the partition. Reports of any other node are ignored. */
    public synchronized void others(Collection<Integer> nodes) {
        others = new TreeSet<>(nodes);
        knowsOthers = true;
        peers.keySet().retainAll(others);
        noteMajorityOffset();
    }

    /** Whether no other node holds the partition, or no other node of the own region. */
    public synchronized boolean areNone(boolean inRegion) {
        return knowsOthers && (inRegion ? near() : others).isEmpty();
    }

    public synchronized void regional(Optional<HeldPartition.Regional> where) {
        regional = where;
    }

    @Override
    public synchronized boolean isFar(int node) {
        return regional.isPresent() && regional.get().isFar(node);
    }

    @Override
    public synchronized long farSilenceMillis() {
        return silenceMillis(this::isFar);
    }

    @Override
    public synchronized long silenceMillis() {
        return silenceMillis(_ -> true);
    }

    private long silenceMillis(Predicate<Integer> among) {
        long nowNanos =
                newestFirst.isEmpty() ? beganNanos : newestFirst.getFirst().nanos();
        return others.stream()
                .filter(among)
                .map(peers::get)
                .mapToLong(peer ->
                        TimeUnit.NANOSECONDS.toMillis(nowNanos - (peer == null ? beganNanos : peer.reportedNanos)))
                .max()
                .orElse(0);
    }

    @Override
    public synchronized boolean hasFar() {
        return regional.isPresent() && !regional.get().far().isEmpty();
    }

    /** Takes a sample of the own clock, at most once a second. */
    public synchronized void sample(DotSet clock, long nowNanos) {
        if (!newestFirst.isEmpty() && nowNanos - newestFirst.getFirst().nanos() < SAMPLE_NANOS) {
            return;
        }
        begin(nowNanos);
        newestFirst.addFirst(new Sample(nowNanos, clock));
        if (newestFirst.size() > SAMPLES) {
            newestFirst.removeLast();
        }
        for (Peer peer : peers.values()) {
            // While there are no new events here, a peer that had all events still has them, even without a new report.
            if (peer.awaited == null && peer.reported.clock().containsAll(clock)) {
                peer.hasAllOfNanos = nowNanos;
            } else if (peer.awaited == null) {
                peer.awaited = newestFirst.getFirst();
            }
        }
    }

    private void begin(long nowNanos) {
        if (!began) {
            began = true;
            beganNanos = nowNanos;
        }
    }

    /** Records the durable clock that a peer has reported. */
    public synchronized void reported(int node, PartitionClock theirs, long nowNanos) {
        begin(nowNanos);
        if (!others.contains(node)) {
            return;
        }
        Peer peer = peers.computeIfAbsent(node, any -> new Peer(theirs, beganNanos));
        if (!theirs.clock().containsAll(peer.reported.clock())) {
            // The peer has lost events that it had.
            peer.hasAllOfNanos = beganNanos;
            peer.awaited = null;
            peer.pending = null;
        }
        peer.reported = theirs;
        peer.reportedNanos = nowNanos;
        hasReport = true;
        compare(peer, theirs.clock(), nowNanos);
    }

    /**
     * Records the wall time that a peer had before it reported its clock. From these times, {@link #passedMillis} tells
     * which expired values may be removed. The time of a peer that does not vote is ignored, because that peer may have
     * lost a renewal that has extended an expiry.
     */
    public synchronized void reportedTime(int node, long wallMillis) {
        Peer peer = peers.get(node);
        if (peer != null && wallMillis != 0) {
            peer.offsetMillis = OptionalLong.of(wallMillis - Math.ceilDiv(peer.reportedNanos, MILLI_NANOS));
            noteMajorityOffset();
        }
        if (peer != null && peer.reported.votesLocally() && peer.pending == null) {
            peer.pending = new Moment(wallMillis, peer.reported.clock());
            hasReport = true;
        }
    }

    /**
     * A wall time that the clocks of the peers in the own region have reached, unless one was set back after its last
     * report. It is 0 while a first report is expected. A peer that stays away from the start is left out.
     */
    public synchronized long reachedMillis(long nowNanos) {
        long reached = Long.MAX_VALUE;
        for (int node : near()) {
            Peer peer = peers.get(node);
            if (peer != null && peer.offsetMillis.isPresent()) {
                reached = Math.min(reached, peer.offsetMillis.getAsLong() + Math.floorDiv(nowNanos, MILLI_NANOS));
            } else if (isAtWork(node)) {
                return 0;
            }
        }
        return Math.max(0, reached);
    }

    /** The last report of an absent peer counts too, or the time of commands would jump when it leaves and returns. */
    private void noteMajorityOffset() {
        long[] offsets = near().stream()
                .map(peers::get)
                .filter(Objects::nonNull)
                .flatMapToLong(peer -> peer.offsetMillis.stream())
                .sorted()
                .toArray();
        int majority = (near().size() + 1) / 2 + 1;
        majorityOffsetMillis =
                offsets.length < majority ? OptionalLong.empty() : OptionalLong.of(offsets[offsets.length - majority]);
    }

    /**
     * The wall time for commands: the own one, unless it is far behind that of a majority. Those replicas remove
     * expired values by their clocks, so a command must not find such a value alive, and renew it. Takes no lock.
     */
    public long commandMillis(Clock clock) {
        OptionalLong offset = majorityOffsetMillis;
        return offset.isEmpty()
                ? clock.wallMillis()
                : Math.max(
                        clock.wallMillis(),
                        offset.getAsLong()
                                + Math.floorDiv(clock.monotonicNanos(), MILLI_NANOS)
                                - ExpiryIndex.GRACE_MILLIS / 4);
    }

    /** The wall time of the peer whose clock is furthest ahead; empty until one has reported its time. */
    public synchronized OptionalLong furthestMillis(long nowNanos) {
        return peers.values().stream()
                .flatMapToLong(peer -> peer.offsetMillis.stream())
                .map(offset -> offset + Math.floorDiv(nowNanos, MILLI_NANOS))
                .max();
    }

    /** Whether a peer has reported anything since this was last asked. */
    synchronized boolean takeReport() {
        boolean had = hasReport;
        hasReport = false;
        return had;
    }

    @Override
    public boolean support(Feature feature) {
        return feature.isIn(lowestFormat);
    }

    public void announced(int format) {
        lowestFormat = format;
    }

    /**
     * A wall time that has passed here and for a majority of the replicas in each region; 0 if too few replicas have
     * reported their time. The own clock has all events that these majorities had at that time. So this replica knows
     * each renewal that a quorum had stored by then, and may remove what had expired.
     *
     * @param isLeftOut tells for the peers of another region whether that region is ignored
     */
    synchronized long passedMillis(long ownMillis, DotSet clock, Predicate<List<Integer>> isLeftOut) {
        for (Peer peer : peers.values()) {
            if (peer.pending != null && clock.containsAll(peer.pending.clock)) {
                peer.wallMillis = peer.pending.wallMillis;
                peer.settled = peer.pending.clock;
                peer.pending = null;
            }
        }
        Collection<Integer> near = near();
        long passed = Math.min(ownMillis, passedFor(near, (near.size() + 1) / 2));
        for (List<Integer> region : regional.map(HeldPartition.Regional::far).orElse(List.of())) {
            passed = isLeftOut.test(region) ? passed : Math.min(passed, passedFor(region, region.size() / 2 + 1));
        }
        return passed;
    }

    /** The {@link #passedMillis} for all regions. */
    synchronized long passedEverywhere(long ownMillis, DotSet clock) {
        knownMillis = passedMillis(ownMillis, clock, _ -> false);
        return knownMillis;
    }

    @Override
    public synchronized boolean hasSeen(int node, Dot event) {
        Peer peer = peers.get(node);
        return peer == null ? knowsOthers && !others.contains(node) : peer.settled.contains(event);
    }

    @Override
    public synchronized boolean haveSeen(Dot event) {
        return others.stream().allMatch(node -> !isAtWork(node) || hasSeen(node, event));
    }

    @Override
    public synchronized @Nullable Concurrency concurrency(DotSet clock) {
        if (!knowsOthers) {
            return null;
        }
        boolean isUsual = hasFar() || peers.size() < others.size();
        for (Peer peer : peers.values()) {
            isUsual |= peer.behind || !isRecent(peer.reportedNanos);
        }
        return new Concurrency(!others.isEmpty(), clock.wholeBoots(), knownMillis, isUsual);
    }

    /** The peers in the own region; all peers in a cluster without regions. */
    private Collection<Integer> near() {
        return regional.isPresent() ? regional.get().near() : others;
    }

    private long passedFor(Collection<Integer> nodes, int needed) {
        long[] times = nodes.stream()
                .map(peers::get)
                .mapToLong(peer -> peer == null ? 0 : peer.wallMillis)
                .sorted()
                .toArray();
        return needed == 0 ? Long.MAX_VALUE : times[times.length - needed];
    }

    /** Whether a peer's clock lacks only events that are so new that they may still be in transit. */
    public synchronized boolean lacksOnlyLatest(DotSet theirs, long nowNanos) {
        return newestFirst.stream()
                .filter(ours -> nowNanos - ours.nanos() >= ON_ITS_WAY_NANOS)
                .limit(1)
                .anyMatch(ours -> theirs.containsAll(ours.clock()));
    }

    /** The own clock of about twenty seconds ago. */
    synchronized Optional<DotSet> oldestSample() {
        return Optional.ofNullable(newestFirst.peekLast()).map(Sample::clock);
    }

    private void compare(Peer peer, DotSet theirs, long nowNanos) {
        peer.behind = false;
        Sample missing = null;
        for (Sample ours : newestFirst) {
            if (theirs.containsAll(ours.clock())) {
                peer.hasAllOfNanos = Math.max(peer.hasAllOfNanos, ours.nanos());
                peer.awaited = missing;
                return;
            }
            missing = ours;
            peer.behind |= nowNanos - ours.nanos() >= ON_ITS_WAY_NANOS;
        }
        Sample awaited = peer.awaited;
        if (awaited == null) {
            peer.awaited = missing;
        } else if (theirs.containsAll(awaited.clock())) {
            peer.hasAllOfNanos = awaited.nanos();
            peer.awaited = missing;
        }
    }

    /**
     * The events of a clock that all peers have, together with their write ids; none until each peer has reported. A
     * peer that has an event without its write id is sent that event again, so the event must stay in the log.
     */
    synchronized DotSet confirmed(DotSet clock) {
        return shared(clock, PartitionClock::complete);
    }

    private DotSet shared(DotSet clock, Function<PartitionClock, DotSet> part) {
        if (peers.size() < others.size()) {
            return DotSet.EMPTY;
        }
        DotSet confirmed = clock;
        for (Peer peer : peers.values()) {
            confirmed = confirmed.intersect(part.apply(peer.reported));
        }
        return confirmed;
    }

    /** The events that all peers have, with or without their write ids, and those of retired actors. */
    @Override
    public synchronized DotSet everywhere(DotSet clock) {
        return shared(clock, PartitionClock::clock).union(clock.wholeBoots());
    }

    @Override
    public synchronized long mostLacked(DotSet events) {
        return peers.values().stream()
                .filter(peer -> isRecent(peer.reportedNanos))
                .mapToLong(peer -> events.minus(peer.reported.clock()).size())
                .max()
                .orElse(0);
    }

    /** Whether a peer votes and has reported lately. After a start, a peer has some time for its first report. */
    @Override
    public synchronized boolean isAtWork(int node) {
        Peer peer = peers.get(node);
        return peer == null
                ? others.contains(node) && isRecent(beganNanos)
                : peer.reported.votesLocally() && isRecent(peer.reportedNanos);
    }

    private boolean isRecent(long nanos) {
        return newestFirst.isEmpty() || newestFirst.getFirst().nanos() - nanos < SILENT_NANOS;
    }

    /** How far each peer that has sent its clock is behind the own clock. */
    public synchronized List<PeerLag> lags(DotSet clock, long nowNanos) {
        List<PeerLag> lags = new ArrayList<>(peers.size());
        peers.forEach((node, peer) -> {
            long missing = clock.minus(peer.reported.clock()).size();
            OptionalLong age =
                    missing == 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, nowNanos - peer.hasAllOfNanos));
            lags.add(new PeerLag(
                    node,
                    nowNanos - peer.reportedNanos,
                    missing,
                    missing == 0 ? 0 : 1,
                    age,
                    peer.behind ? age : OptionalLong.empty()));
        });
        return lags;
    }
}
