package io.dotkv.replication.feed;

import com.google.common.collect.Maps;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of one watch. Each event gives the effects that a {@link Feed} carries out.
 *
 * <p>It reads only when its consumer asks for the next answer, so it buffers nothing for a slow one. Changes that find
 * no space are dropped, and read again when it is granted. With nothing to read it waits to be woken. It looks at its
 * sources last of all before it waits, so it misses no change that it is woken for.
 *
 * <p>The token of a prefix has some kilobytes. So on a node with many watches heartbeats are rarer, and an idle watch
 * gets a token only with some of them.
 *
 * <p>One thread at a time.
 */
final class WatchCoordination {
    static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int PARTITIONS_AT_ONCE = 64;
    private static final int HEARTBEATS_TO_ASK = 120;
    private static final int IDLE_TOKENS_PER_SECOND = 1_024;
    /** Clients rely on a heartbeat every 5 s. */
    private static final long RAREST_HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Watch watch;
    private final List<PartitionId> partitions;
    private final FeedProgress progress;
    private final @Nullable GroupMember member;
    private final SortedMap<PartitionId, FeedProgress.Behind> asked = new TreeMap<>();
    private List<FeedPage> fetched = List.of();
    private Space space = Space.NONE;
    private boolean isWaiting;
    private boolean awaitsTurn;
    private long heartbeatNanos;
    private long idleTokenNanos;
    /** Whether the consumer has no token yet, or has got changes since the last one. */
    private boolean needsToken = true;

    private boolean wasCaughtUp;
    private int unavailable;
    private long heartbeats;

    /**
     * The times, the cluster and the load of the node at an event.
     *
     * @param watches how many the node has
     * @param mayRead whether this watch can have a turn
     */
    record Moment(
            long nanos,
            long wallMillis,
            Topology topology,
            int watches,
            boolean mayRead,
            AnswerSpace.Backlog backlog) {}

    /** What has become of the last reservation. */
    private enum Space {
        NONE,
        HELD,
        AWAITED,
        GRANTED,
        REFUSED
    }

    /**
     * @param progress follows the partitions, or none until the consumer group gives this watch its share
     * @param candidate present for a watch in a consumer group
     */
    WatchCoordination(
            Watch watch,
            List<PartitionId> partitions,
            FeedProgress progress,
            Optional<ConsumerGroups.Candidate> candidate,
            long nowNanos) {
        this.watch = watch;
        this.partitions = partitions;
        this.progress = progress;
        this.member =
                candidate.map(self -> new GroupMember(self, progress, nowNanos)).orElse(null);
        this.heartbeatNanos = nowNanos + HEARTBEAT_NANOS;
    }

    FeedFilter filter() {
        return watch.filter();
    }

    FeedProgress progress() {
        return progress;
    }

    /** Whether it is to be woken by the next clock, even if that has no change of its keys. */
    boolean awaitsClock() {
        return isWaiting && !awaitsTurn && space != Space.AWAITED && progress.needsEachClock();
    }

    /** The consumer asks for the next answer, or a pause is over. */
    List<WatchEffect> step(Moment now) {
        List<WatchEffect> effects = new ArrayList<>();
        if (space == Space.HELD) {
            space = Space.NONE;
            effects.add(new WatchEffect.Release());
        }
        Optional<WatchEffect> next = decide(now);
        awaitsTurn = next.orElse(null) instanceof WatchEffect.AwaitTurn;
        isWaiting = next.isEmpty() || awaitsTurn;
        next.ifPresent(effects::add);
        return effects;
    }

    /** A source has changed, or time has passed. */
    List<WatchEffect> wake(Moment now) {
        boolean isInVain = awaitsTurn && !now.mayRead && now.nanos - heartbeatNanos < 0;
        return isWaiting && !isInVain ? step(now) : List.of();
    }

    private Optional<WatchEffect> decide(Moment now) {
        if (watch.filter().isExact()
                && now.topology.layout().ruleState().hasChangedAfter(0)
                && !partitions.contains(
                        now.topology.partitionOf(new Key(watch.filter().prefix())))) {
            return Optional.of(fail(new Failure(
                    Failure.Reason.LAYOUT_CHANGED,
                    "The key has got another partition. Continue the watch with the last token.")));
        }
        if (member != null && member.isDue(now.nanos)) {
            return Optional.of(member.renewal());
        }
        List<FeedProgress.Behind> behind = progress.behind();
        if (isHeartbeatDue(now)) {
            return Optional.of(answer(List.of(), Map.of(), now));
        } else if (space == Space.AWAITED) {
            return Optional.empty();
        } else if (space == Space.REFUSED) {
            return Optional.of(fail(AnswerSpace.refusal("The watch")));
        } else if (!behind.isEmpty() && !now.mayRead) {
            return Optional.of(new WatchEffect.AwaitTurn());
        } else if (space == Space.GRANTED || !behind.isEmpty()) {
            space = Space.HELD;
        }
        return behind.isEmpty() ? Optional.empty() : Optional.of(fetch(behind));
    }

    private boolean isHeartbeatDue(Moment now) {
        return now.nanos - heartbeatNanos >= 0
                || (!wasCaughtUp && hasBegun() && now.backlog != AnswerSpace.Backlog.FULL && isCaughtUp(now));
    }

    private boolean isCaughtUp(Moment now) {
        return progress.isCaughtUp() && (!watch.endsCaughtUp() || mayEnd(now));
    }

    /**
     * Whether nothing waits that the watch cannot see: on the other side of a cut, or in the share of a dead member.
     */
    private boolean mayEnd(Moment now) {
        return progress.partitions().allMatch(now.topology::hasMajority)
                && (member == null || member.knowsOthersAlive());
    }

    private boolean hasBegun() {
        return member == null || member.hasJoined();
    }

    /** The end of a {@link WatchEffect.Join}. */
    List<WatchEffect> joined(Result<ConsumerGroup> result, Moment now) {
        return Objects.requireNonNull(member)
                .renewed(result, now.topology, now.nanos)
                .map(failure -> List.of(fail(failure)))
                .orElseGet(() -> step(now));
    }

    private WatchEffect fetch(List<FeedProgress.Behind> behind) {
        ReplicaClient replica = behind.getFirst().source().replica();

        // A storage answers in the order of partitions, and the one that has waited longest must have its turn.
        behind.stream()
                .filter(each -> each.source().replica().equals(replica)
                        && each.partition().compareTo(behind.getFirst().partition()) >= 0)
                .limit(PARTITIONS_AT_ONCE)
                .forEach(each -> asked.put(each.partition(), each));
        return new WatchEffect.Fetch(
                replica,
                new Requests.Changes(
                        watch.filter(), new TreeMap<>(Maps.transformValues(asked, FeedProgress.Behind::position))));
    }

    /** The end of a {@link WatchEffect.Fetch} whose changes have their space. */
    List<WatchEffect> fetched(Outcome<List<FeedPage>> outcome, Moment now) {
        if (outcome instanceof Outcome.Done<List<FeedPage>>(List<FeedPage> pages) && !pages.isEmpty()) {
            fetched = pages;
            List<Key> rows = pages.stream()
                    .filter(_ -> watch.isStrict())
                    .flatMap(page -> page.changes().stream())
                    .map(KeyChange::key)
                    .toList();
            return rows.isEmpty() ? settled(Map.of(), now) : List.of(new WatchEffect.Settle(rows));
        } else if (outcome instanceof Outcome.Refused<?>(Refusal refusal)
                && refusal.reason() == Refusal.Reason.CHANGE_IMPOSSIBLE) {
            return List.of(fail(
                    new Failure(Failure.Reason.NO_HISTORY, "The history was not read: " + refusal.detail() + ".")));
        }
        ReplicaClient replica = asked.firstEntry().getValue().source().replica();
        Set<PartitionId> failed = new TreeSet<>(asked.keySet());
        asked.clear();
        return List.of(new WatchEffect.Avoid(replica, failed), new WatchEffect.StepIn(RETRY_NANOS));
    }

    /** The end of a {@link WatchEffect.Fetch} whose changes were dropped. The reservation waits. */
    List<WatchEffect> lackedSpace(Moment now) {
        space = Space.AWAITED;
        asked.clear();
        return step(now);
    }

    /** The end of the reservation that has waited. */
    List<WatchEffect> reserved(boolean isGranted, Moment now) {
        space = isGranted ? Space.GRANTED : Space.REFUSED;
        return wake(now);
    }

    /** The end of a {@link WatchEffect.Settle}. A page with a row that was not read is fetched again. */
    List<WatchEffect> settled(Map<Key, Group> groups, Moment now) {
        List<FeedPage> told = new ArrayList<>();
        boolean isWhole = true;
        for (FeedPage page : fetched) {
            FeedProgress.Behind from = Objects.requireNonNull(asked.get(page.partition()));
            boolean isSettled =
                    !watch.isStrict() || page.changes().stream().allMatch(change -> groups.containsKey(change.key()));
            isWhole &= isSettled;
            progress.advance(
                    from,
                    isSettled ? page : new FeedPage(page.partition(), false, List.of(), from.position()),
                    now.topology.hasEnough(page.partition(), Consistency.DEFAULT, false),
                    now.wallMillis);
            boolean isResync = page.isResync() || mayRepeatSnapshot(from.position());
            if (isSettled && (isResync || !page.changes().isEmpty())) {
                told.add(new FeedPage(page.partition(), isResync, page.changes(), page.position()));
            }
        }
        fetched = List.of();
        asked.clear();
        if (!told.isEmpty()) {
            return List.of(answer(told, groups, now));
        }
        return isWhole ? step(now) : List.of(new WatchEffect.StepIn(RETRY_NANOS));
    }

    /** An earlier watch may have delivered keys after its last token that are deleted by now. */
    private boolean mayRepeatSnapshot(FeedPosition position) {
        return watch.filter().mode() == FeedFilter.Mode.STATES
                && position.equals(FeedPosition.BEGINNING)
                && !(watch.start() instanceof Watch.FromBeginning);
    }

    private WatchEffect answer(List<FeedPage> pages, Map<Key, Group> groups, Moment now) {
        Set<PartitionId> behind = new TreeSet<>();
        progress.behind().forEach(each -> behind.add(each.partition()));
        behind.addAll(progress.stalled());
        needsToken |= !pages.isEmpty();
        // An older token does not know of the snapshot that begins here.
        boolean isResync = pages.stream().anyMatch(FeedPage::isResync);
        Optional<String> token = isHeartbeatDue(now) || heartbeats == 0 || isResync
                ? heartbeat(now, isResync || isTokenDue(now))
                : Optional.empty();
        return new WatchEffect.Answer(new Result.Done<>(new FeedBatch(
                pages,
                groups,
                token,
                wasCaughtUp,
                behind.size(),
                progress.stalled().size(),
                unavailable)));
    }

    private boolean isTokenDue(Moment now) {
        boolean isNeeded = needsToken || (!wasCaughtUp && isCaughtUp(now));
        return watch.filter().isExact()
                || switch (now.backlog) {
                    case LOW -> isNeeded || now.nanos - idleTokenNanos >= 0;
                    case HIGH -> isNeeded;
                    case FULL -> false;
                };
    }

    /** Brings what a heartbeat says up to date. Returns its token, if one is wanted and all positions are known. */
    private Optional<String> heartbeat(Moment now, boolean withToken) {
        long idleNanos = HEARTBEAT_NANOS * Math.ceilDiv(now.watches, IDLE_TOKENS_PER_SECOND);
        heartbeatNanos = now.nanos
                + (wasCaughtUp ? Math.clamp(idleNanos, HEARTBEAT_NANOS, RAREST_HEARTBEAT_NANOS) : HEARTBEAT_NANOS);
        if (!hasBegun()) {
            unavailable = partitions.size();
            return Optional.empty();
        }
        Predicate<PartitionId> isAvailable = partition ->
                progress.hasSource(partition) && now.topology.hasEnough(partition, Consistency.DEFAULT, false);
        wasCaughtUp = (wasCaughtUp || withToken) && isCaughtUp(now);
        if (++heartbeats % HEARTBEATS_TO_ASK == 0) {
            progress.askAgain();
        }
        unavailable = (int) progress.partitions().filter(isAvailable.negate()).count();
        progress.currentAt(now.wallMillis, isAvailable);
        if (!withToken) {
            return Optional.empty();
        }
        Bytes generation = member == null ? Bytes.EMPTY : member.nextGeneration();
        Optional<String> token = progress.positions()
                .map(positions ->
                        now.topology.tokens().feed(watch.hash(), new TokenCodec.FeedToken(positions, generation)));
        needsToken = token.isEmpty();
        idleTokenNanos = now.nanos + idleNanos;
        return token;
    }

    private static WatchEffect fail(Failure failure) {
        return new WatchEffect.Answer(new Result.NotApplied<>(failure));
    }
}
