package io.dotkv.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.simulated.SimulatedTime.SimulatedProcess;
import io.dotkv.replication.FixedCluster;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the watches of one node call its storage, and when they learn of a write. On virtual time. */
class WatchWakeUpTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final SimulatedTime time = new SimulatedTime(1);
    private final SimulatedProcess scheduler = time.process();
    private final StorageSettings usual = StorageSettings.defaults(StorageSettings.Durability.SYNC, 1);
    private final LocalStorage storage = new LocalStorage(
            new HeapEngine(),
            new MemoryIdentityStore(),
            usual.with(usual.replicas()
                    .with(new Retention(new TreeMap<>(Map.of(Bytes.utf8("retained"), 600_000L)), 0))),
            new StoragePorts(
                    time,
                    new SeededRandom(1),
                    "boot",
                    new ScheduledWorkers(time.process(), ScheduledWorkers.Pace.of(MILLI / 10, MILLI / 10)),
                    failure -> {
                        throw new AssertionError(failure);
                    }));
    private final List<Key> delivered = new ArrayList<>();
    private boolean isInWatches;
    private int callsOfWatches;
    private int answers;

    /** Marks its tasks, so that their calls can be told from those of pulls and sweeps. */
    private final Scheduler watches = new Scheduler() {
        @Override
        public void execute(Runnable task) {
            schedule(task, 0);
        }

        @Override
        public Cancellable schedule(Runnable task, long delayNanos) {
            return time.schedule(
                    () -> {
                        isInWatches = true;
                        task.run();
                        isInWatches = false;
                    },
                    delayNanos);
        }
    };

    /** @param signals false for a storage that behaves as one of another process */
    @SuppressWarnings("ReferenceEquality")
    private LocalReplication watchedNode(boolean signals) {
        Storage counted = (Storage) Proxy.newProxyInstance(
                Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                    callsOfWatches += isInWatches && method.getReturnType() == CompletionStage.class ? 1 : 0;
                    if (method.getName().equals("equals")) {
                        return proxy == arguments[0];
                    }
                    return !signals && method.getName().equals("nextChange")
                            ? InvocationHandler.invokeDefault(proxy, method, arguments)
                            : method.invoke(storage, arguments);
                });
        LocalReplication node = new LocalReplication(
                new FixedCluster(4, List.of(new NodeId("only"))),
                Optional.of(counted),
                (_, _) -> Optional.empty(),
                (_, _) -> {},
                new ReplicationPorts(
                        time,
                        scheduler,
                        watches,
                        Runnable::run,
                        new SeededRandom(2),
                        ReplicationSettings.DEFAULTS,
                        _ -> {}));
        assertThat(time.runUntil(() -> node.status().assigned(), 10 * SECOND)).isTrue();
        Watch all = new Watch(new FeedFilter(FeedFilter.Mode.STATES, Bytes.EMPTY, false), new Watch.FromNow());
        follow(((Result.Done<Feed>) node.feeds().open(all)).value());
        time.runFor(SECOND);
        callsOfWatches = 0;
        answers = 0;
        return node;
    }

    private void follow(Feed feed) {
        var _ = feed.next().thenAccept(result -> {
            answers++;
            for (FeedPage page : ((Result.Done<FeedBatch>) result).value().pages()) {
                page.changes().forEach(change -> delivered.add(change.key()));
            }
            follow(feed);
        });
    }

    private Key put(LocalReplication node, String name) {
        return put(node, name, 0);
    }

    private Key put(LocalReplication node, String name, long expiresMillis) {
        Key key = Key.of(name);
        Mutation<ContextToken> value = new Mutation.Replace<>(
                Optional.of(Bytes.EMPTY), Optional.empty(), expiresMillis, Mutation.Expected.ANYTHING);
        CompletableFuture<?> write = node.write(
                        new Operation.Write(key, value, Consistency.QUORUM, name, time.monotonicNanos() + SECOND))
                .toCompletableFuture();
        assertThat(time.runUntil(write::isDone, SECOND)).isTrue();
        return key;
    }

    @Test
    void anIdleWatchOfTheOwnStorageMakesNoCalls() {
        var _ = watchedNode(true);
        time.runFor(100 * SECOND);
        assertThat(answers).as("heartbeats").isGreaterThanOrEqualTo(50);
        assertThat(callsOfWatches).isZero();
    }

    @Test
    void aWriteWakesAnIdleWatchAtOnce() {
        LocalReplication node = watchedNode(true);
        Key key = put(node, "k");
        time.runFor(MILLI);
        assertThat(delivered).containsExactly(key);
    }

    @Test
    void anExpiryInAHistoryWakesAnIdleWatchAlthoughNobodyWrites() {
        Key key = put(watchedNode(true), "retained", time.wallMillis() + 5_000);
        time.runFor(SECOND);
        delivered.clear();
        assertThat(time.runUntil(() -> delivered.contains(key), 90 * SECOND)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noWriteIsMissedWheneverItFollowsTheOneBefore(boolean signals) {
        LocalReplication node = watchedNode(signals);
        for (long gapNanos = 0; gapNanos < 12 * MILLI; gapNanos += MILLI / 10) {
            delivered.clear();
            Key first = put(node, "first " + gapNanos);
            time.runFor(gapNanos);
            Key second = put(node, "second " + gapNanos);
            time.runFor(21 * MILLI);
            assertThat(delivered).containsOnly(first, second);
        }
    }

    @Test
    void manyWritesAreTakenInFewAnswers() {
        LocalReplication node = watchedNode(true);
        long endNanos = time.monotonicNanos() + 100 * MILLI;
        int writes = 0;
        while (time.monotonicNanos() < endNanos) {
            var _ = put(node, "k" + writes++);
        }
        time.runFor(11 * MILLI);
        assertThat(delivered).hasSize(writes).hasSizeGreaterThan(500);
        assertThat(answers).isLessThan(25);
    }

    @Test
    void anIdleWatchOfADrainedNodeSaysThatItStopsOnceItIsWoken() {
        LocalReplication node = watchedNode(true);
        Watch all = new Watch(new FeedFilter(FeedFilter.Mode.STATES, Bytes.EMPTY, false), new Watch.FromNow());
        Feed feed = ((Result.Done<Feed>) node.feeds().open(all)).value();
        assertThat(time.runUntil(feed.next().toCompletableFuture()::isDone, SECOND))
                .isTrue();
        CompletableFuture<Result<FeedBatch>> next = feed.next().toCompletableFuture();
        time.runFor(50 * MILLI);
        var _ = node.drain();
        time.runFor(MILLI);
        assertThat(next).isNotDone();

        node.feeds().wakeAll();
        time.runFor(MILLI);
        assertThat(next)
                .isCompletedWithValueMatching(result -> result instanceof Result.Failed<FeedBatch> failed
                        && failed.failure().reason() == Failure.Reason.STOPPING);
    }

    private static Result<Feed> open(LocalReplication node, String prefix) {
        return node.feeds()
                .open(new Watch(
                        new FeedFilter(FeedFilter.Mode.STATES, Bytes.utf8(prefix), false), new Watch.FromNow()));
    }

    @ParameterizedTest
    @CsvSource({"other, 0", "own/7x, 0", "own/7/k, 1", "same/k, 1000"})
    void aWriteCostsFewCallsHoweverManyWatchesThereAre(String key, int concerned) {
        LocalReplication node = watchedNode(true);
        for (int at = 0; at < 1_000; at++) {
            follow(open(node, "same/").orElseThrow());
            follow(open(node, "own/" + at + "/").orElseThrow());
        }
        time.runFor(SECOND);
        callsOfWatches = 0;

        var _ = put(node, key);
        time.runFor(SECOND);

        assertThat(delivered).as("with the watch of all keys").hasSize(concerned + 1);
        assertThat(callsOfWatches).isLessThan(12);
    }

    @Test
    void memoryLimitsTheWatchesAndReturnsWhenOneEnds() {
        LocalReplication node = watchedNode(true);
        List<Feed> feeds = Stream.generate(() -> open(node, "k"))
                .limit(30_000)
                .takeWhile(Result.Done.class::isInstance)
                .map(Result::orElseThrow)
                .toList();

        assertThat(feeds).hasSizeBetween(10_000, 29_999);
        feeds.getFirst().close();
        assertThat(open(node, "k")).isInstanceOf(Result.Done.class);
        assertThat(open(node, "k")).isInstanceOf(Result.NotApplied.class);
    }

    @Test
    void watchesThatAreBehindAreEndedWhenTheirPositionsExceedTheMemory() {
        LocalReplication node = watchedNode(true);
        List<Feed> feeds = IntStream.range(0, 30_000)
                .mapToObj(at -> open(node, at / 14 + "/"))
                .takeWhile(Result.Done.class::isInstance)
                .map(Result::orElseThrow)
                .toList();
        List<Feed> slow = feeds.subList(0, 7_000);
        slow.forEach(feed -> {
            var _ = feed.next();
        });
        time.runFor(100 * MILLI);
        for (int at = 0; at < 4_000; at++) {
            var _ = put(node, at % 500 + "/" + at);
            time.runFor(11 * MILLI);
        }
        time.runFor(SECOND);

        List<CompletableFuture<Result<FeedBatch>>> next =
                slow.stream().map(feed -> feed.next().toCompletableFuture()).toList();
        time.runFor(MILLI);

        assertThat(next)
                .filteredOn(each -> each.join() instanceof Result.Failed<FeedBatch> failed
                        && failed.failure().reason() == Failure.Reason.OVERLOADED)
                .hasSizeBetween(1, 1_000);
    }

    @Test
    void watchesDoNotUseTheSchedulerOfTheLayer() {
        var _ = watchedNode(true);
        scheduler.kill();
        time.runFor(10 * SECOND);
        assertThat(answers).isGreaterThanOrEqualTo(5);
    }
}
