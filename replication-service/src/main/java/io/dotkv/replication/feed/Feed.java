package io.dotkv.replication.feed;

import com.google.common.collect.Maps;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.api.strict.Group;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An open watch. It reads only when its consumer asks for the next answer, so it buffers nothing for a slow one.
 * Changes that find no space are dropped, and read again when it is granted.
 *
 * <p>One call of {@link #next} at a time, from any thread. Its steps follow each other on changing threads.
 */
public final class Feed implements AutoCloseable {
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int PARTITIONS_AT_ONCE = 64;
    private static final int HEARTBEATS_TO_ASK = 120;

    private final Feeds feeds;
    private final Watch watch;
    private final List<PartitionId> partitions;
    private final AnswerSpace space;
    private final FeedProgress progress;
    private final @Nullable GroupMember member;
    private final long beganNanos;
    private final AtomicBoolean closed = new AtomicBoolean();
    private CompletableFuture<Result<FeedBatch>> answer = new CompletableFuture<>();
    private @Nullable CompletableFuture<Boolean> awaitedSpace;
    private long heartbeatNanos;
    private boolean wasCaughtUp;
    private int unavailable;
    private long heartbeats;

    Feed(
            Feeds feeds,
            Watch watch,
            List<PartitionId> partitions,
            AnswerSpace space,
            Function<PartitionId, Optional<FeedPosition>> start) {
        this.feeds = feeds;
        this.watch = watch;
        this.partitions = partitions;
        this.space = space;
        this.progress = new FeedProgress(watch.filter(), this::source);
        this.member = watch.start() instanceof Watch.InGroup group
                ? new GroupMember(
                        feeds,
                        new ConsumerGroups.Candidate(group, feeds.keys.newName(), watch.hash(), partitions),
                        progress)
                : null;
        this.beganNanos = nowNanos();
        this.heartbeatNanos = beganNanos + HEARTBEAT_NANOS;
        progress.follow(member != null ? Set.of() : new LinkedHashSet<>(partitions), start);
        feeds.scheduler.execute(() -> feeds.poller.want(partitions));
    }

    /** A clock that was polled for another watch can lack writes from before this one. */
    private ClockPoller.@Nullable Source source(PartitionId partition) {
        ClockPoller.Source source = feeds.poller.source(partition);
        return source != null && source.isAfter(beganNanos) ? source : null;
    }

    /** The next changes, or a heartbeat after a second or two. After a failure the feed is to be closed. */
    public CompletionStage<Result<FeedBatch>> next() {
        CompletableFuture<Result<FeedBatch>> next = new CompletableFuture<>();
        answer = next;
        feeds.scheduler.execute(this::step);
        return next;
    }

    private void step() {
        if (awaitedSpace == null) {
            space.release();
        }
        if (closed.get() || feeds.port.admission().isClosed()) {
            fail(new Failure(
                    Failure.Reason.STOPPING,
                    "This node is stopping. Continue the watch at another node, with the last token."));
        } else if (member != null && member.isDue()) {
            var _ = member.renew()
                    .thenAccept(
                            ending -> ending.ifPresentOrElse(this::fail, () -> feeds.scheduler.execute(this::step)));
        } else {
            long seen = feeds.poller.changes();
            List<FeedProgress.Behind> behind = progress.behind();
            if (isTokenDue()) {
                deliver(List.of(), Map.of());
            } else if (awaitedSpace != null && !awaitedSpace.isDone()) {
                stepAtHeartbeatOr(awaitedSpace);
            } else if (awaitedSpace != null && !awaitedSpace.join()) {
                fail(AnswerSpace.refusal("The watch"));
            } else if (behind.isEmpty()) {
                awaitedSpace = null;
                feeds.poller.await(seen, this::step);
            } else {
                awaitedSpace = null;
                fetch(behind);
            }
        }
    }

    private void stepAtHeartbeatOr(CompletableFuture<Boolean> event) {
        CompletableFuture<Boolean> first = event.copy();
        feeds.scheduler.schedule(() -> first.complete(false), Math.max(0, heartbeatNanos - nowNanos()));
        var _ = first.thenRun(() -> feeds.scheduler.execute(this::step));
    }

    private boolean isTokenDue() {
        return nowNanos() - heartbeatNanos >= 0 || (!wasCaughtUp && hasBegun() && progress.isCaughtUp());
    }

    private boolean hasBegun() {
        return member == null || member.hasJoined();
    }

    private void fetch(List<FeedProgress.Behind> behind) {
        ReplicaClient replica = behind.getFirst().source().replica();
        SortedMap<PartitionId, FeedProgress.Behind> asked = new TreeMap<>();
        // A storage answers in the order of partitions, and the one that has waited longest must have its turn.
        behind.stream()
                .filter(each -> each.source().replica().equals(replica)
                        && each.partition().compareTo(behind.getFirst().partition()) >= 0)
                .limit(PARTITIONS_AT_ONCE)
                .forEach(each -> asked.put(each.partition(), each));
        Requests.Changes request =
                new Requests.Changes(watch.filter(), Maps.transformValues(asked, FeedProgress.Behind::position));
        ReplicaClient.onEnd(replica.storage().changes(request), outcome -> {
            if (outcome instanceof Outcome.Done<List<FeedPage>>(List<FeedPage> pages) && !pages.isEmpty()) {
                fetched(asked, pages);
            } else if (outcome instanceof Outcome.Refused<?>(Refusal refusal)
                    && refusal.reason() == Refusal.Reason.CHANGE_IMPOSSIBLE) {
                fail(new Failure(Failure.Reason.NO_HISTORY, "The history was not read: " + refusal.detail() + "."));
            } else {
                feeds.scheduler.execute(
                        () -> asked.keySet().forEach(partition -> feeds.poller.avoid(partition, replica)));
                feeds.scheduler.schedule(this::step, RETRY_NANOS);
            }
        });
    }

    private void fetched(Map<PartitionId, FeedProgress.Behind> asked, List<FeedPage> pages) {
        CompletableFuture<Boolean> reserved = space.reserve(pages.stream()
                .flatMap(page -> page.changes().stream())
                .mapToLong(KeyChange::sizeBytes)
                .sum());
        if (!reserved.getNow(false)) {
            awaitedSpace = reserved;
            feeds.scheduler.execute(this::step);
            return;
        }
        Map<Key, Group> groups = new ConcurrentHashMap<>();
        var _ = ChosenGroups.read(feeds.keys, watch.isStrict() ? pages : List.of(), groups, nowNanos() + CALL_NANOS)
                .thenRun(() -> {
                    List<FeedPage> told = new ArrayList<>();
                    boolean isWhole = true;
                    for (FeedPage page : pages) {
                        FeedProgress.Behind from = Objects.requireNonNull(asked.get(page.partition()));
                        boolean isSettled = !watch.isStrict()
                                || page.changes().stream().allMatch(change -> groups.containsKey(change.key()));
                        isWhole &= isSettled;
                        progress.advance(
                                from,
                                isSettled ? page : new FeedPage(page.partition(), false, List.of(), from.position()),
                                feeds.topology().hasMajority(page.partition()),
                                feeds.port.clock().wallMillis());
                        boolean isResync = page.isResync() || mayRepeatSnapshot(from.position());
                        if (isSettled && (isResync || !page.changes().isEmpty())) {
                            told.add(new FeedPage(page.partition(), isResync, page.changes(), page.position()));
                        }
                    }
                    if (told.isEmpty()) {
                        feeds.scheduler.schedule(this::step, isWhole ? 0 : RETRY_NANOS);
                    } else {
                        deliver(told, groups);
                    }
                });
    }

    /** An earlier watch may have delivered keys after its last token that are deleted by now. */
    private boolean mayRepeatSnapshot(FeedPosition position) {
        return watch.filter().mode() == FeedFilter.Mode.STATES
                && position.equals(FeedPosition.BEGINNING)
                && !(watch.start() instanceof Watch.FromBeginning);
    }

    private void deliver(List<FeedPage> pages, Map<Key, Group> groups) {
        Set<PartitionId> behind = new TreeSet<>();
        progress.behind().forEach(each -> behind.add(each.partition()));
        behind.addAll(progress.stalled());
        // An older token does not know of the snapshot that begins here.
        Optional<String> token =
                isTokenDue() || heartbeats == 0 || pages.stream().anyMatch(FeedPage::isResync)
                        ? heartbeat()
                        : Optional.empty();
        answer.complete(new Result.Done<>(new FeedBatch(
                pages,
                groups,
                token,
                wasCaughtUp,
                behind.size(),
                progress.stalled().size(),
                unavailable)));
    }

    /** Brings what a heartbeat says up to date. Returns its token, unless a position is not known yet. */
    private Optional<String> heartbeat() {
        heartbeatNanos = nowNanos() + HEARTBEAT_NANOS;
        if (!hasBegun()) {
            unavailable = partitions.size();
            return Optional.empty();
        }
        Topology topology = feeds.topology();
        Predicate<PartitionId> isAvailable =
                partition -> feeds.poller.source(partition) != null && topology.hasMajority(partition);
        wasCaughtUp = progress.isCaughtUp();
        if (++heartbeats % HEARTBEATS_TO_ASK == 0) {
            progress.askAgain();
        }
        unavailable = (int)
                progress.partitions().stream().filter(isAvailable.negate()).count();
        progress.currentAt(feeds.port.clock().wallMillis(), isAvailable);
        Bytes generation = member == null ? Bytes.EMPTY : member.nextGeneration();
        return progress.positions()
                .map(positions ->
                        topology.tokens().feed(watch.hash(), new TokenCodec.FeedToken(positions, generation)));
    }

    private void fail(Failure failure) {
        answer.complete(new Result.Failed<>(failure, false));
    }

    private long nowNanos() {
        return feeds.port.clock().monotonicNanos();
    }

    /** Any thread. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            feeds.closed(partitions);
            if (member != null) {
                member.leave();
            }
        }
    }
}
