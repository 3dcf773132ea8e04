package io.dotkv.replication.feed;

import static io.dotkv.replication.feed.WatchCoordination.HEARTBEAT_NANOS;
import static io.dotkv.replication.feed.WatchCoordination.RETRY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.GroupUser;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.feed.WatchCoordination.Moment;
import io.dotkv.replication.feed.WatchEffect.Answer;
import io.dotkv.replication.feed.WatchEffect.Avoid;
import io.dotkv.replication.feed.WatchEffect.Fetch;
import io.dotkv.replication.feed.WatchEffect.Join;
import io.dotkv.replication.feed.WatchEffect.Release;
import io.dotkv.replication.feed.WatchEffect.Settle;
import io.dotkv.replication.feed.WatchEffect.StepIn;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A watch of the only partition of one node, which begins at time 0. */
class WatchCoordinationTest {
    private static final PartitionId ONLY = new PartitionId(0);
    private static final Key KEY = Key.of("k");
    private static final long WALL_MILLIS = 7;
    private static final Watch.InGroup GROUP = new Watch.InGroup(Bytes.utf8("group"), GroupUser.ANONYMOUS);

    private final Topology topology = new TopologyTracker(
                    Optional.of(new UnreachableStorage(new NodeId("a")) {
                        @Override
                        public boolean isReachable() {
                            return true;
                        }
                    }),
                    (_, _) -> Optional.empty(),
                    ReplicationSettings.DEFAULTS.calls())
            .of(new AgreeingCluster(1, 1, "a").now())
            .orElseThrow();
    private final ReplicaClient replica = topology.all().getFirst();
    private final Map<PartitionId, ClockPoller.Source> sources = new TreeMap<>();
    private final Moment now = at(1);
    private Watch watch = new Watch(statesOf(Bytes.EMPTY), new Watch.FromNow());
    private WatchCoordination core = open(Optional.empty());

    private static FeedFilter statesOf(Bytes prefix) {
        return new FeedFilter(FeedFilter.Mode.STATES, prefix, false);
    }

    private WatchCoordination open(Optional<ConsumerGroups.Candidate> candidate) {
        FeedProgress progress = new FeedProgress(watch.filter(), sources::get, 0);
        progress.follow(candidate.isPresent() ? Set.of() : Set.of(ONLY), _ -> Optional.empty());
        return new WatchCoordination(watch, List.of(ONLY), progress, candidate, 0);
    }

    private Moment at(long nanos) {
        return new Moment(nanos, WALL_MILLIS, topology, 1, true, AnswerSpace.Backlog.LOW);
    }

    private static DotSet events(int count) {
        return DotSet.upTo(new Actor(1, 1), count);
    }

    private void replicaHas(int count) {
        core.progress().unsync(ONLY, false);
        sources.put(ONLY, new ClockPoller.Source(replica, events(count), 1));
    }

    private Fetch fetchFrom(FeedPosition position) {
        return new Fetch(replica, new Requests.Changes(watch.filter(), new TreeMap<>(Map.of(ONLY, position))));
    }

    private static FeedPosition after(int count) {
        return FeedPosition.after(events(count), WALL_MILLIS);
    }

    private static List<FeedPage> pageUpTo(int count, Key... keys) {
        List<KeyChange> changes = Stream.of(keys)
                .map(key -> new KeyChange(key, Row.EMPTY, Optional.empty(), 0, false))
                .toList();
        return List.of(new FeedPage(ONLY, false, changes, after(count)));
    }

    private static Answer changes(List<FeedPage> pages, Map<Key, Group> groups) {
        return new Answer(new Result.Done<>(new FeedBatch(pages, groups, Optional.empty(), true, 0, 0, 0)));
    }

    private Answer heartbeat(int count, int behind) {
        TokenCodec.FeedToken token = new TokenCodec.FeedToken(new TreeMap<>(Map.of(ONLY, after(count))), Bytes.EMPTY);
        Optional<String> text = Optional.of(topology.tokens().feed(watch.hash(), token));
        return new Answer(new Result.Done<>(new FeedBatch(List.of(), Map.of(), text, true, behind, 0, 0)));
    }

    private static Answer failed(Failure failure) {
        return new Answer(new Result.NotApplied<>(failure));
    }

    /** The replica had one event, and the consumer was told that it has caught up. */
    private void catchUp() {
        replicaHas(1);
        assertThat(core.step(now)).containsExactly(fetchFrom(FeedPosition.after(events(1), 0)));
        assertThat(core.fetched(Outcome.done(pageUpTo(1)), now)).containsExactly(new Release(), heartbeat(1, 0));
    }

    /** The same, and then it fetches a second event. */
    private void fetchSecond() {
        catchUp();
        replicaHas(2);
        assertThat(core.step(now)).containsExactly(fetchFrom(after(1)));
    }

    @Test
    void anIdleWatchHasNoEffectButItsHeartbeat() {
        catchUp();
        assertThat(core.step(now)).isEmpty();
        assertThat(core.wake(at(HEARTBEAT_NANOS))).isEmpty();
        assertThat(core.wake(at(HEARTBEAT_NANOS + 1))).containsExactly(heartbeat(1, 0));
    }

    @Test
    void theTokenOfASyncedWatchFollowsItsSourceWithoutARead() {
        catchUp();
        sources.put(ONLY, new ClockPoller.Source(replica, events(9), 1).currentAt(WALL_MILLIS, true));

        assertThat(core.step(now)).isEmpty();
        assertThat(core.progress().compact()).isZero();
        assertThat(core.wake(at(HEARTBEAT_NANOS + 1))).containsExactly(heartbeat(9, 0));
    }

    @ParameterizedTest
    @CsvSource({"1000, LOW, 24, 24", "10000, LOW, 8, 2", "10000, HIGH, 8, 0"})
    void aBusyNodeSendsFewerHeartbeatsAndIdleTokens(int watches, AnswerSpace.Backlog backlog, int beats, int tokens) {
        catchUp();
        List<WatchEffect> all = new ArrayList<>();
        for (int second = 1; second <= 24; second++) {
            all.addAll(
                    core.step(new Moment(second * HEARTBEAT_NANOS + 1, WALL_MILLIS, topology, watches, true, backlog)));
        }

        assertThat(all).hasSize(beats).filteredOn(heartbeat(1, 0)::equals).hasSize(tokens);
    }

    @Test
    void aWaitingWatchFetchesOnceWhenItIsWoken() {
        catchUp();
        assertThat(core.step(now)).isEmpty();
        replicaHas(2);
        assertThat(core.wake(now)).containsExactly(fetchFrom(after(1)));
        assertThat(core.wake(now)).isEmpty();
    }

    @Test
    void aChangeDuringAFetchIsFetchedWithoutAnotherWakeUp() {
        fetchSecond();
        replicaHas(3);
        assertThat(core.wake(now)).isEmpty();
        assertThat(core.fetched(Outcome.done(pageUpTo(2)), now)).containsExactly(new Release(), fetchFrom(after(2)));
    }

    @Test
    void nothingIsReadOrReleasedUntilTheConsumerAsksAgain() {
        fetchSecond();
        assertThat(core.fetched(Outcome.done(pageUpTo(2, KEY)), now))
                .containsExactly(changes(pageUpTo(2, KEY), Map.of()));
        replicaHas(3);
        assertThat(core.wake(now)).isEmpty();
        assertThat(core.step(now)).containsExactly(new Release(), fetchFrom(after(2)));
    }

    @Test
    void aClockFromBeforeTheWatchDoesNotSayWhatNowIs() {
        sources.put(ONLY, new ClockPoller.Source(replica, DotSet.EMPTY, 0));
        assertThat(core.step(now)).isEmpty();
        replicaHas(5);
        assertThat(core.wake(now)).containsExactly(fetchFrom(FeedPosition.after(events(5), 0)));
    }

    @Test
    void aReplicaThatFailsIsAvoidedAndTheFetchRepeatedAfterAPause() {
        fetchSecond();
        assertThat(core.fetched(Outcome.unknown("no answer"), now))
                .containsExactly(new Avoid(replica, Set.of(ONLY)), new StepIn(RETRY_NANOS));
        assertThat(core.wake(now)).isEmpty();
        assertThat(core.step(now)).containsExactly(new Release(), fetchFrom(after(1)));
    }

    @Test
    void keysWithoutAHistoryEndTheWatch() {
        fetchSecond();
        assertThat(core.fetched(Outcome.refused(new Refusal(Refusal.Reason.CHANGE_IMPOSSIBLE, 0, "none")), now))
                .containsExactly(failed(new Failure(Failure.Reason.NO_HISTORY, "The history was not read: none.")));
    }

    @Test
    void changesWithoutSpaceAreReadAgainIntoTheGrantedSpaceAndHeartbeatsGoOnMeanwhile() {
        fetchSecond();
        assertThat(core.lackedSpace(now)).isEmpty();
        Moment later = at(HEARTBEAT_NANOS + 1);
        assertThat(core.wake(later)).containsExactly(heartbeat(1, 1));
        assertThat(core.step(later)).isEmpty();
        assertThat(core.reserved(true, later)).containsExactly(fetchFrom(after(1)));
    }

    @Test
    void aRefusalOfSpaceEndsTheWatchWhenTheConsumerAsks() {
        fetchSecond();
        Moment later = at(HEARTBEAT_NANOS + 1);
        assertThat(core.lackedSpace(later)).containsExactly(heartbeat(1, 1));
        assertThat(core.reserved(false, later)).isEmpty();
        assertThat(core.step(later)).containsExactly(failed(AnswerSpace.refusal("The watch")));
    }

    @Test
    void aRowOfStrictKeysIsDeliveredOnlyWithItsChosenState() {
        watch = new Watch(statesOf(KeySpace.KEYS.prefix()), new Watch.FromNow());
        core = open(Optional.empty());
        fetchSecond();
        assertThat(core.fetched(Outcome.done(pageUpTo(2, KEY)), now)).containsExactly(new Settle(List.of(KEY)));
        assertThat(core.settled(Map.of(), now)).containsExactly(new StepIn(RETRY_NANOS));
        assertThat(core.step(now)).containsExactly(new Release(), fetchFrom(after(1)));
        assertThat(core.fetched(Outcome.done(pageUpTo(2, KEY)), now)).containsExactly(new Settle(List.of(KEY)));
        Map<Key, Group> chosen = Map.of(KEY, Group.empty(3));
        assertThat(core.settled(chosen, now)).containsExactly(changes(pageUpTo(2, KEY), chosen));
    }

    @Test
    void aMemberJoinsItsGroupFirstThenFollowsItsShareAndRenews() throws ImpossibleChangeException {
        ConsumerGroups.Candidate self = joining();
        ConsumerGroup created = new ConsumerGroup(Group.empty(0)
                .apply(
                        ConsumerGroup.create(watch.filter(), GroupUser.ANONYMOUS, List.of(ONLY), 0),
                        TransactionId.of("create")));
        ConsumerGroup joined =
                new ConsumerGroup(created.keys().apply(created.join(self.name()), TransactionId.of("join")));
        assertThat(core.joined(new Result.Done<>(joined), now)).containsExactly(fetchFrom(FeedPosition.BEGINNING));
        assertThat(core.fetched(Outcome.unknown("no answer"), now)).endsWith(new StepIn(RETRY_NANOS));
        assertThat(core.step(at(3 * HEARTBEAT_NANOS)))
                .containsExactly(new Release(), new Join(self, Optional.of(joined)));
    }

    @Test
    void aRefusedJoinEndsTheWatch() {
        var _ = joining();
        Failure foreign = new Failure(Failure.Reason.FOREIGN_GROUP, "The group is of another user.");
        assertThat(core.joined(new Result.NotApplied<>(foreign), now)).containsExactly(failed(foreign));
    }

    private ConsumerGroups.Candidate joining() {
        watch = new Watch(statesOf(Bytes.EMPTY), GROUP);
        ConsumerGroups.Candidate self = new ConsumerGroups.Candidate(GROUP, "me", watch.filter(), List.of(ONLY));
        core = open(Optional.of(self));
        replicaHas(1);
        assertThat(core.step(now)).containsExactly(new Join(self, Optional.empty()));
        return self;
    }
}
