package io.dotkv.simulation.workload;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A consumer of all keys. Every few seconds it continues at another node, with its last token. It checks the order of
 * events, that a resync has a cause, that it lacks nothing when it is told that it has caught up, and the final states.
 */
public final class FeedConsumer implements CheckedClients {
    private final ClientPorts ports;
    private final FeedFilter.Mode mode;
    private final Map<Key, Row> states = new TreeMap<>();
    private final Map<PartitionId, DotSet> events = new TreeMap<>();
    private final Map<PartitionId, DotSet> pasts = new TreeMap<>();
    private final Map<PartitionId, DotSet> skipped = new TreeMap<>();
    private final boolean isHistoryLimited;
    private final int replicas;
    private final List<FeedPage> uncommitted = new ArrayList<>();
    private final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
    private Watch.Start start = new Watch.FromBeginning();
    private int session;
    private long sessionNanos;
    private boolean isSessionChecked;
    private int firstAtRest = Integer.MAX_VALUE;

    /**
     * @param isHistoryLimited whether events may be missing before a resync
     * @param replicas of a partition
     */
    public FeedConsumer(ClientPorts ports, FeedFilter.Mode mode, boolean isHistoryLimited, int replicas) {
        this.replicas = replicas;
        this.isHistoryLimited = isHistoryLimited;
        this.ports = ports;
        this.mode = mode;
    }

    @Override
    public void begin() {
        int own = ++session;
        sessionNanos = ports.nowNanos();
        isSessionChecked = false;
        uncommitted.clear();
        Watch watch = new Watch(new FeedFilter(mode, Bytes.EMPTY, false), start);
        ports.call(
                "watch " + mode,
                1_000 * ClientPorts.MILLI,
                (node, deadlineNanos) -> {
                    if (node.replication().feeds().open(watch) instanceof Result.Done<Feed>(Feed feed)) {
                        follow(feed, node, own);
                    }
                    return CompletableFuture.completedFuture(true);
                },
                opened -> {});
        ports.within(6_000, this::begin);
    }

    private void follow(Feed feed, SimulatedNode node, int own) {
        var _ = feed.next().thenAccept(result -> {
            // A node that was given up is no part of the cluster, even while it does not know that.
            if (own != session || node.isGivenUp() || !(result instanceof Result.Done<FeedBatch>(FeedBatch batch))) {
                feed.close();
                return;
            }
            uncommitted.addAll(batch.pages());
            batch.token().ifPresent(token -> start = new Watch.FromToken(token));
            // Only a token tells the next node of a delivered write that a disk has lost.
            if (batch.token().isPresent() || ports.history().losses() == 0) {
                uncommitted.forEach(this::take);
                uncommitted.clear();
            }
            if (batch.isCaughtUp() && !isSessionChecked) {
                isSessionChecked = true;
                checkCaughtUp();
            }
            if (own >= firstAtRest && batch.isCaughtUp() && batch.unavailable() == 0) {
                caughtUp.complete(true);
            }
            follow(feed, node, own);
        });
    }

    private void take(FeedPage page) {
        ports.world()
                .trace()
                .event(
                        "feed",
                        mode + " " + page.partition() + (page.isResync() ? " resync " : " ")
                                + page.changes().size() + " changes to " + page.position());
        if (page.isResync()) {
            states.keySet().removeIf(key -> ports.history().partitionOf(key).equals(page.partition()));
        }
        if (isHistoryLimited && page.isResync()) {
            skipped.merge(page.partition(), page.position().seen(), DotSet::union);
        } else if (mode != FeedFilter.Mode.STATES && page.isResync()) {
            violated("partition " + page.partition() + " has a resync, although its whole history is kept");
        }
        for (KeyChange change : page.changes()) {
            states.put(change.key(), change.row());
            if (mode != FeedFilter.Mode.STATES) {
                take(page.partition(), change.dot().orElseThrow(), change.row().context());
            }
        }
    }

    private void take(PartitionId partition, Dot dot, DotSet past) {
        DotSet before = events.getOrDefault(partition, DotSet.EMPTY);
        if (!before.contains(dot) && before.highest(dot.actor()) > dot.counter()) {
            violated(dot + " comes after a later event of its writer");
        } else if (!before.contains(dot)
                && mode == FeedFilter.Mode.CAUSAL_EVENTS
                && pasts.getOrDefault(partition, DotSet.EMPTY).contains(dot)) {
            violated(dot + " comes after an event that follows from it");
        }
        events.put(partition, before.with(dot));
        pasts.merge(partition, past, DotSet::union);
    }

    /** Whichever replica serves the watch has the writes that all replicas acknowledged before it began. */
    private void checkCaughtUp() {
        if (mode == FeedFilter.Mode.STATES) {
            return;
        }
        for (Key key : ports.history().allKeys()) {
            undelivered(key, write -> write.required() >= replicas && write.endedNanos() < sessionNanos)
                    .forEach(dot -> violated("it is caught up without the write " + dot + " of " + key));
        }
    }

    private Stream<Dot> undelivered(Key key, Predicate<ClientWrite> isDue) {
        PartitionId partition = ports.history().partitionOf(key);
        return ports.history().promised(key).stream()
                .filter(isDue)
                .flatMap(write -> write.dot().stream())
                .filter(dot -> !events.getOrDefault(partition, DotSet.EMPTY).contains(dot))
                .filter(dot -> !isSkipped(partition, dot));
    }

    @Override
    public void end() {}

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        firstAtRest = session + 1;
        return caughtUp.thenRun(() -> ports.history().allKeys().forEach(key -> check(key, rest)));
    }

    private void check(Key key, FinalState rest) {
        PartitionId partition = ports.history().partitionOf(key);
        if (mode == FeedFilter.Mode.STATES) {
            DotSet own = states.getOrDefault(key, Row.EMPTY).dots();
            rest.replicas().stream()
                    .filter(replica -> replica.partition().equals(partition))
                    .map(replica -> replica.rows().getOrDefault(key, Row.EMPTY).dots())
                    .filter(theirs -> !theirs.equals(own))
                    .forEach(theirs -> violated("it has " + own + " of " + key + ", and a replica " + theirs));
        } else {
            undelivered(key, write -> !isDeliveredAsLaterState(write))
                    .forEach(dot -> violated("the acknowledged write " + dot + " of " + key + " was never delivered"));
        }
    }

    /** The record of a write can be given up with its region, while a pull or a repair has brought its value. */
    private boolean isDeliveredAsLaterState(ClientWrite write) {
        return ports.history().isConfirmedOnlyByGivenUp(write)
                && write.dot()
                        .filter(states.getOrDefault(write.key(), Row.EMPTY).context()::contains)
                        .isPresent();
    }

    /** A position ends at a record, whose dot precedes that of its write. */
    private boolean isSkipped(PartitionId partition, Dot write) {
        return skipped.containsKey(partition)
                && skipped.get(partition).contains(new Dot(write.actor(), write.counter() - 1));
    }

    private void violated(String how) {
        ports.violated(
                "FeedsDeliverEverything",
                "A feed delivers every change, in the promised order.",
                "with " + mode + " " + how);
    }
}
