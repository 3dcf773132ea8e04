package io.dotkv.replication.scrub;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Digests;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Compares the own replica of one partition with those of the peers, once, from the first key to the last: ranges by
 * their digests, differing ranges row by row, differing rows by {@link RowCheck}.
 *
 * <p>What is compared are the events that all of them had at the beginning. A replica that does not answer, or does not
 * vote, is left out from then on.
 *
 * <p>On the scheduler of the layer only.
 */
final class PartitionScrub {
    private static final int ROWS_PER_RANGE = 1_000;
    private static final long CALL_NANOS = Duration.ofSeconds(20).toNanos();

    private final ScrubRun run;
    private final long liveAtMillis;
    private final PartitionId partition;
    private final Runnable onEnd;
    private final Map<ReplicaClient, DotSet> clocks = new LinkedHashMap<>();
    private DotSet common = DotSet.EMPTY;

    private final Deque<Runnable> steps = new ArrayDeque<>();

    PartitionScrub(ScrubRun run, PartitionId partition, Runnable onEnd) {
        this.run = run;
        this.liveAtMillis = run.liveAtMillis();
        this.partition = partition;
        this.onEnd = onEnd;
    }

    /** Begins with the clocks. */
    void start() {
        List<ReplicaClient> replicas = Arrays.stream(run.topology().preferred(partition))
                .filter(ReplicaClient::isReachable)
                .toList();
        if (replicas.isEmpty() || !replicas.getFirst().isOwn()) {
            notCompared("this node holds no replica of it that can be asked");
            return;
        }
        GatheredAnswers.ask(
                replicas,
                run.scheduler(),
                GatheredAnswers.calling(new Requests.Clocks(Set.of(partition))),
                this::begin);
    }

    private void begin(Map<ReplicaClient, Outcome<List<PartitionClock>>> answers) {
        answers.forEach((replica, outcome) -> {
            if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> found)
                    && found.size() == 1
                    && found.getFirst().voting()) {
                clocks.put(replica, found.getFirst().clock());
            }
        });
        if (clocks.isEmpty() || !clocks.keySet().iterator().next().isOwn()) {
            notCompared("the own replica does not answer, or does not vote yet");
            return;
        }
        common = clocks.values().iterator().next().base();
        for (DotSet clock : clocks.values()) {
            common = common.intersect(clock.base());
        }
        page(Bytes.EMPTY, List.of());
    }

    /** Compares ranges from behind a key on; up to the ends that are given, or as the own rows are. */
    private void page(Bytes after, List<Bytes> ends) {
        if (!run.isWanted().getAsBoolean()) {
            notCompared("the scrub was given up");
            return;
        }
        if (clocks.isEmpty() || !clocks.keySet().iterator().next().isOwn()) {
            notCompared("the own replica cannot be read to its end");
            return;
        }
        int rowsPerRange = ends.isEmpty() ? ROWS_PER_RANGE : Integer.MAX_VALUE;
        List<ReplicaClient> own = List.of(clocks.keySet().iterator().next());
        digest(own, after, ends, rowsPerRange, ofOwn -> {
            Digests digests = ofOwn.get(own.getFirst());
            if (digests == null) {
                page(after, ends);
                return;
            }
            List<Bytes> ownEnds =
                    digests.ranges().stream().map(Digests.Range::end).toList();
            List<ReplicaClient> peers = List.copyOf(clocks.keySet()).subList(1, clocks.size());
            digest(peers, after, ownEnds, Integer.MAX_VALUE, ofPeers -> {
                Map<ReplicaClient, Digests> all = new LinkedHashMap<>(ofOwn);
                all.putAll(ofPeers);
                compare(after, all);
            });
        });
    }

    private void compare(Bytes after, Map<ReplicaClient, Digests> digests) {
        RangeComparison comparison = RangeComparison.of(digests.values());
        if (comparison.compared() == 0) {
            page(after, List.of(RangeComparison.firstEnd(digests.values())));
            return;
        }
        Digests own = digests.values().iterator().next();
        List<Digests.Range> compared = own.ranges().subList(0, comparison.compared());
        run.tally().compared(compared.stream().mapToLong(Digests.Range::rows).sum(), own.bytes());
        for (int range : comparison.differing()) {
            Bytes begin = range == 0 ? after : compared.get(range - 1).end();
            steps.add(() -> rows(begin, compared.get(range).end()));
        }
        Bytes end = compared.getLast().end();
        steps.add(() -> {
            if (end.isEmpty()) {
                end(clocks.size() > 1 || run.topology().preferred(partition).length == 1);
            } else {
                page(end, List.of());
            }
        });
        long delayNanos = run.bytesPerSecond() == 0
                ? 0
                : own.bytes() * Duration.ofSeconds(1).toNanos() / run.bytesPerSecond();
        run.scheduler().schedule(this::next, delayNanos);
    }

    private void next() {
        steps.removeFirst().run();
    }

    /** Compares a range row by row. */
    private void rows(Bytes after, Bytes end) {
        digest(List.copyOf(clocks.keySet()), after, List.of(end), 1, digests -> {
            if (digests.isEmpty()) {
                next();
                return;
            }
            Bytes reach = RangeComparison.firstOf(digests.values().stream().map(Digests::end));
            if (!reach.equals(end)) {
                steps.addFirst(() -> rows(reach, end));
            }
            for (Key key : differing(digests, reach)) {
                steps.addFirst(
                        () -> new RowCheck(run, partition, key, List.copyOf(clocks.keySet()), this::next).start());
            }
            next();
        });
    }

    /** The keys up to an end whose rows differ, although all replicas have them whole. Tells of damaged ones. */
    private Set<Key> differing(Map<ReplicaClient, Digests> digests, Bytes reach) {
        Map<Bytes, Map<ReplicaClient, Digests.Range>> rows = new TreeMap<>();
        digests.forEach((replica, digest) -> {
            for (Digests.Range row : digest.ranges()) {
                boolean isWithin = reach.isEmpty() || row.end().compareTo(reach) <= 0;
                if (row.rows() == 1 && !row.end().isEmpty() && isWithin) {
                    rows.computeIfAbsent(row.end(), unknown -> new LinkedHashMap<>())
                            .put(replica, row);
                }
            }
        });
        Set<Key> differing = new TreeSet<>();
        rows.forEach((end, row) -> {
            row.forEach((replica, digest) -> {
                if (digest.damaged() > 0) {
                    run.tally().damagedRow(partition, new Key(end), replica);
                }
            });
            boolean areWhole = row.values().stream().allMatch(Digests.Range::isWhole);
            Set<Bytes> hashes = new TreeSet<>();
            digests.keySet().forEach(replica -> {
                Digests.Range digest = row.get(replica);
                hashes.add(digest == null ? Digests.NO_ROWS : digest.hash());
            });
            if (areWhole && hashes.size() > 1) {
                differing.add(new Key(end));
            }
        });
        return differing;
    }

    /** Asks these for digests, and leaves out from now on who cannot give any. */
    private void digest(
            List<ReplicaClient> asked,
            Bytes after,
            List<Bytes> ends,
            int rowsPerRange,
            Consumer<Map<ReplicaClient, Digests>> taker) {
        Requests.Digest request = new Requests.Digest(
                run.topology().placement(),
                partition,
                common,
                after,
                ends,
                rowsPerRange,
                liveAtMillis,
                run.deadlineNanos(CALL_NANOS));
        GatheredAnswers.ask(asked, run.scheduler(), GatheredAnswers.calling(request), answers -> {
            Map<ReplicaClient, Digests> digests = new LinkedHashMap<>();
            answers.forEach((replica, outcome) -> {
                if (outcome instanceof Outcome.Done<Digests>(Digests done)
                        && done.clock().containsAll(common)) {
                    digests.put(replica, done);
                } else {
                    leaveOut(replica, outcome);
                }
            });
            taker.accept(digests);
        });
    }

    private void leaveOut(ReplicaClient replica, Outcome<Digests> outcome) {
        clocks.remove(replica);
        if (outcome instanceof Outcome.Refused<Digests>(Refusal refusal)
                && refusal.reason() == Refusal.Reason.DAMAGED) {
            run.tally().unreadable(partition, replica);
        } else {
            run.tally().note(partition, replica.node() + " was left out of the comparison: " + outcome);
        }
    }

    private void notCompared(String why) {
        run.tally().note(partition, "it was not compared: " + why);
        end(false);
    }

    private void end(boolean isCompared) {
        run.tally().partitionDone(isCompared);
        onEnd.run();
    }
}
