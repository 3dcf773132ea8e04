package io.dotkv.replication.feed;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.KeyChange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Opens the watches of a node. Any thread. */
public final class Feeds {
    /** A read of the history looks at its deadline with each heartbeat. */
    private static final long LAST_HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final String SUBJECT = "The watch";

    private final RequestPorts port;
    private final Feed.Shared shared;
    /** One list for all watches of prefixes. */
    private volatile List<PartitionId> allPartitions = List.of();

    /**
     * @param scheduler runs all watches
     * @param onLacksFar is told which replica lacks events of other regions
     */
    public Feeds(RequestPorts port, Scheduler scheduler, StrictKeys keys, Consumer<ReplicaClient> onLacksFar) {
        ConsumerGroups groups = new ConsumerGroups(keys, () -> topology().tokens(), port.clock());
        this.port = port;
        WatchMemory memory = new WatchMemory(port.settings().requests().watchBytes());
        ClockPoller poller = new ClockPoller(port, scheduler, memory, onLacksFar);
        this.shared = new Feed.Shared(port, scheduler, keys, groups, poller, new WatchReads(scheduler, keys), memory);
    }

    /** What the watches hold beside their answers. */
    public long heldBytes() {
        return shared.memory().heldBytes();
    }

    public ConsumerGroups groups() {
        return shared.groups();
    }

    GroupReports reports() {
        return new GroupReports(port, shared.scheduler(), shared.keys());
    }

    /** A feed that is to be closed, or why there is none. */
    public Result<Feed> open(Watch watch) {
        return open(watch, AnswerSpace.UNLIMITED);
    }

    /** The same for a consumer whose answers need memory until it asks for the next. */
    public Result<Feed> open(Watch watch, AnswerSpace space) {
        Topology topology = port.topology().get();
        if (topology == null) {
            return new Result.NotApplied<>(FailureMessages.noCluster(SUBJECT));
        }
        Map<PartitionId, FeedPosition> known;
        try {
            known = watch.start() instanceof Watch.FromToken from
                    ? topology.tokens().feed(from.token(), watch.hash()).positions()
                    : Map.of();
        } catch (TokenCodec.RefusedException e) {
            return new Result.NotApplied<>(e.failure(SUBJECT));
        }
        List<PartitionId> partitions = partitionsOf(watch.filter(), topology);
        WatchMemory.Part memory = shared.memory().admit(watch, partitions.size(), known.size());
        if (memory == null) {
            return new Result.NotApplied<>(
                    FailureMessages.overloaded(SUBJECT, shared.memory().watches() + " watches"));
        }
        return new Result.Done<>(begin(
                watch,
                partitions,
                space,
                memory,
                partition -> watch.start() instanceof Watch.FromNow
                        ? Optional.empty()
                        : Optional.of(known.getOrDefault(partition, FeedPosition.BEGINNING))));
    }

    private List<PartitionId> partitionsOf(FeedFilter filter, Topology topology) {
        int count = topology.partitioning().partitions();
        if (allPartitions.size() != count) {
            allPartitions = IntStream.range(0, count).mapToObj(PartitionId::new).toList();
        }
        return filter.isExact() ? List.of(topology.partitionOf(new Key(filter.prefix()))) : allPartitions;
    }

    private Feed begin(
            Watch watch,
            List<PartitionId> partitions,
            AnswerSpace space,
            WatchMemory.Part memory,
            Function<PartitionId, Optional<FeedPosition>> start) {
        long nowNanos = port.clock().monotonicNanos();
        Optional<ConsumerGroups.Candidate> member = watch.start() instanceof Watch.InGroup group
                ? Optional.of(new ConsumerGroups.Candidate(group, shared.keys().newName(), watch.filter(), partitions))
                : Optional.empty();
        FeedProgress progress = new FeedProgress(watch.filter(), shared.poller()::source, nowNanos);
        progress.follow(member.isPresent() ? Set.of() : new LinkedHashSet<>(partitions), start);
        WatchCoordination core = new WatchCoordination(watch, partitions, progress, member, nowNanos);
        Feed feed = new Feed(shared, core, space, memory, closed -> {
            shared.scheduler().execute(() -> shared.poller().release(closed, partitions));
            member.ifPresent(shared::leave);
        });
        shared.scheduler().execute(() -> shared.poller().want(feed, partitions));
        return feed;
    }

    /** Has all watches look at the node now, and not at the next tick. Those of a drained node then end. */
    public void wakeAll() {
        shared.scheduler().execute(shared.poller().watches()::wakeAll);
    }

    /** The id of the cluster, once a watch is open. */
    public String clusterId() {
        return topology().agreement().clusterId();
    }

    private Topology topology() {
        return Objects.requireNonNull(port.topology().get());
    }

    /** The state of a key at a wall time: the join of its writes up to then, from the history of one replica. */
    public CompletionStage<Result<Row>> readAt(Key key, long wallMillis, long deadlineNanos) {
        Watch history = new Watch(new FeedFilter(FeedFilter.Mode.EVENTS, key.bytes(), true), new Watch.FromBeginning());
        return Result.then(
                CompletableFuture.completedFuture(open(history)),
                feed -> replay(feed, Row.EMPTY, wallMillis, deadlineNanos)
                        .whenComplete((done, failure) -> feed.close()));
    }

    private CompletionStage<Result<Row>> replay(Feed feed, Row before, long wallMillis, long deadlineNanos) {
        return Result.then(feed.next(), batch -> {
            Row row = batch.pages().stream()
                    .flatMap(page -> page.changes().stream())
                    .filter(change -> change.wallMillis() <= wallMillis)
                    .map(KeyChange::row)
                    .reduce(batch.pages().stream().anyMatch(FeedPage::isResync) ? Row.EMPTY : before, Row::join);
            long leftNanos = deadlineNanos - port.clock().monotonicNanos();
            if (!batch.isCaughtUp() && batch.stalled() > 0 && leftNanos < LAST_HEARTBEAT_NANOS) {
                return Result.refused(new Failure(
                        Failure.Reason.TOO_FEW_REPLICAS,
                        "The history was not read: a write of the key waits for earlier writes that the replica "
                                + "lacks. Retry when their node has returned or was removed."));
            } else if (!batch.isCaughtUp()) {
                return leftNanos > 0
                        ? replay(feed, row, wallMillis, deadlineNanos)
                        : Result.refused(FailureMessages.expired("The read of the history"));
            }
            return row.isEmpty()
                    ? Result.refused(
                            new Failure(
                                    Failure.Reason.NO_HISTORY,
                                    "The history has no write of the key up to that time. It was written later, or longer ago than the history is kept."))
                    : Result.done(row.liveAt(wallMillis));
        });
    }
}
