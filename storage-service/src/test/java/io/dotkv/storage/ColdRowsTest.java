package io.dotkv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.assigned.RowFetches;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands on rows that are only on the disk. A task of a reader takes 20 ms of simulated time. */
class ColdRowsTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1000 * MILLISECOND;
    private static final Requests.Execute.Mode MODE = new Requests.Execute.Mode(
                    Requests.Execute.Retries.NONE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    private final SimulatedTime time = new SimulatedTime(1);
    private final ColdEngine engine = new ColdEngine();
    private final DiskPace pace = new DiskPace();
    private final LocalStorage storage = new LocalStorage(
            engine,
            new MemoryIdentityStore(),
            StorageRig.settings(StorageSettings.Durability.SYNC),
            new StoragePorts(
                    time, new SeededRandom(1), "boot", new ScheduledWorkers(time.process(), pace), Assertions::fail));
    private int calls;

    private static final class DiskPace implements ScheduledWorkers.Pace {
        long writeNanos = 1;

        @Override
        public long writeNanos() {
            return writeNanos;
        }

        @Override
        public long readNanos() {
            return 20 * MILLISECOND;
        }
    }

    private static final class ColdEngine extends ForwardingEngine {
        final Set<Bytes> cold = new HashSet<>();
        final List<Boolean> reclaimsAreEmpty = new ArrayList<>();
        final List<Key> preloaded = new ArrayList<>();
        boolean isSlow = true;
        boolean failsOnce;
        boolean hasDefect;
        boolean missesOften;
        int probes;

        ColdEngine() {
            super(new HeapEngine());
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            if (hasDefect && cold.contains(Bytes.wrap(key))) {
                throw new IllegalStateException("a defect");
            }
            if (cold.remove(Bytes.wrap(key)) && failsOnce) {
                throw new EngineException("cannot read");
            }
            return super.get(key);
        }

        @Override
        public byte @Nullable [] getCached(byte[] key) {
            probes++;
            return cold.contains(Bytes.wrap(key)) ? NOT_CACHED : super.getCached(key);
        }

        @Override
        public boolean readsSlowly() {
            return isSlow;
        }

        @Override
        public boolean grantsPreloads(int rows) {
            return missesOften;
        }

        @Override
        public void preload(byte[] key) {
            preloaded.add(EngineKeys.keyOf(key));
        }

        @Override
        public void reclaim(byte[] from, byte[] to) {
            reclaimsAreEmpty.add(Arrays.equals(from, to));
        }
    }

    @BeforeEach
    void serve() {
        var _ = storage.call(new Requests.Assume(new Assignment(
                "cluster",
                new NodeId("n1"),
                1,
                1,
                0,
                1,
                1,
                StorageRig.held(1, 1, List.of()),
                List.of(),
                Retirements.NONE)));
        time.runFor(SECOND);
        replies(send(0, "set a 1", "set b 2", "set hot 3"));
        Stream.of("a", "b")
                .forEach(key -> engine.cold.add(Bytes.wrap(new EngineKeys(new PartitionId(0)).row(Key.of(key)))));
    }

    @Test
    void theShardServesOthersWhileRowsAreFetched() {
        var cold = send(0, "incr a", "incr b");
        var hot = send(0, "incr hot");
        time.runFor(MILLISECOND);

        assertThat(hot).isDone();
        assertThat(engine.cold).hasSize(2);
        assertThat(storage.statistics().readQueue()).isEqualTo(2);
        assertThat(replies(cold)).containsExactly(Reply.of(2), Reply.of(3));
    }

    @Test
    void theWritesOfAKeyKeepTheirOrderAlsoWhenTheDiskBecomesFast() {
        var first = send(0, "incr hot", "incr a");
        engine.isSlow = false;
        var second = send(0, "incr hot");

        assertThat(replies(first)).startsWith(Reply.of(4));
        assertThat(replies(second)).containsExactly(Reply.of(5));
    }

    @Test
    void theCallsOfAHolderKeepTheirOrder() {
        var _ = send(7, "get a");
        var second = send(7, "incr hot");
        time.runFor(MILLISECOND);

        assertThat(second).isNotDone();
        assertThat(replies(second)).containsExactly(Reply.of(4));
    }

    @Test
    void theSearchForAWriteWaitsBehindItsFetch() {
        Key key = Key.of("a");
        long deadlineNanos = time.monotonicNanos() + SECOND;
        storage.mutate(
                new Requests.Mutate(1, key, Optional.of(Bytes.utf8("v")), Optional.empty(), "id", deadlineNanos),
                new StorageRig.Told());
        engine.isSlow = false;
        var found = storage.call(new Requests.FindWrite(1, key, "id", deadlineNanos));
        time.runFor(SECOND);
        assertThat(found).isCompletedWithValue(Outcome.done(true));
    }

    @Test
    void aFailedFetchChangesNoAnswer() {
        engine.failsOnce = true;
        assertThat(replies(send(0, "incr a"))).containsExactly(Reply.of(2));
    }

    @Test
    void waitingCallsAreBoundedAndAllEnd() {
        String line = "set a " + "v".repeat(20_000);
        var answers = Lists.newArrayList(List.of(send(0, line)));
        while (!answers.getLast().isDone() && answers.size() < 4_000) {
            answers.add(send(0, line));
        }
        assertThat(answers.getLast()).isCompletedWithValueMatching(Outcome.Refused.class::isInstance);

        time.runFor(SECOND);
        assertThat(answers).allMatch(CompletableFuture::isDone);
    }

    @Test
    void rowsAreReadAheadWithinABudgetThatComesBack() {
        List<Runnable> queue = new ArrayList<>();
        RowFetches fetches = new RowFetches(engine, queue::add, 1 << 20);
        for (int call = 0; call < 5_000; call++) {
            fetches.readAhead(List.of(Key.of("a")), _ -> new PartitionId(0));
        }
        assertThat(queue).hasSizeBetween(500, 1_024);
        queue.forEach(Runnable::run);
        queue.clear();

        fetches.readAhead(List.of(Key.of("a"), Key.of("b")), _ -> new PartitionId(0));
        queue.forEach(Runnable::run);

        assertThat(queue).hasSize(1);
        assertThat(engine.cold).isEmpty();
    }

    @Test
    void withAFastDiskAWriteNeedsNeitherAProbeNorAReader() {
        engine.isSlow = false;
        engine.probes = 0;
        var answer = send(0, "incr a");
        time.runFor(MILLISECOND);

        assertThat(answer).isDone();
        assertThat(engine.probes).isZero();
    }

    @Test
    void withAFastDiskOneReaderAnswersAPipelineOfReads() {
        engine.isSlow = false;
        var answer = send(0, "get hot", "get a", "get b");

        assertThat(storage.statistics().readQueue()).isOne();
        assertThat(replies(answer))
                .containsExactly(Reply.of(Bytes.utf8("3")), Reply.of(Bytes.utf8("1")), Reply.of(Bytes.utf8("2")));
    }

    @Test
    void aLargeReplyDoesNotWaitForAGroup() {
        engine.isSlow = false;
        replies(send(0, "set large " + "v".repeat(100_000)));
        List<String> answered = new ArrayList<>();
        for (String key : List.of("hot", "large")) {
            var _ = send(0, "getex " + key).thenRun(() -> answered.add(key));
        }
        time.runFor(SECOND);

        assertThat(answered).containsExactly("large", "hot");
    }

    @Test
    void aBatchEndsWhenItsRepliesAreLarge() {
        engine.isSlow = false;
        replies(send(0, "set large " + "v".repeat(1_000_000)));
        pace.writeNanos = 10 * MILLISECOND;
        var answers = Stream.generate(() -> send(0, "incr hot", "get large"))
                .limit(30)
                .toList();
        time.runFor(15 * MILLISECOND);

        assertThat(answers).filteredOn(CompletableFuture::isDone).hasSize(9);
        assertThat(replies(answers.getLast())).startsWith(Reply.of(33));
    }

    @Test
    void aDefectInAPipelineOfReadsIsReportedAndAnswered() {
        List<RuntimeException> defects = new ArrayList<>();
        storage.onDefect(defects::add);
        engine.isSlow = false;
        engine.hasDefect = true;
        var answer = send(0, "get a", "get b");
        time.runFor(30 * MILLISECOND);

        assertThat(answer).isCompletedWithValueMatching(Outcome.Unknown.class::isInstance);
        assertThat(defects).hasSize(1);
    }

    @Test
    void aPipelineThatWaitsForItsShardIsPreloadedFromItsEndWhileRowsOftenMiss() {
        engine.isSlow = false;
        pace.writeNanos = 100 * MILLISECOND;
        var _ = send(0, "incr hot");
        time.runFor(MILLISECOND);
        var _ = send(0, "incr w", "incr x", "incr y", "incr z");
        engine.missesOften = true;

        assertThat(replies(send(0, "incr a", "incr b", "incr c", "incr d"))).hasSize(4);
        assertThat(engine.preloaded).containsExactly(Key.of("d"), Key.of("c"), Key.of("b"));
    }

    @Test
    void aPipelineWaitsForNoPreloadAndGetsNoneAfterItHasRun() {
        engine.isSlow = false;
        engine.missesOften = true;
        var answer = send(0, "incr a", "incr b", "incr c", "incr d");
        time.runFor(MILLISECOND);
        assertThat(answer).isDone();

        time.runFor(SECOND);
        assertThat(engine.preloaded).isEmpty();
    }

    @Test
    void aSweepAsksForNoCompactionOfItsPartition() {
        for (int key = 0; key < 1_100; key++) {
            var _ = send(0, "set k" + key + " v ex 1");
            time.runFor(MILLISECOND);
        }
        time.runFor(60 * SECOND);

        assertThat(storage.statistics().expiredRows()).isEqualTo(1_100);
        assertThat(engine.reclaimsAreEmpty).containsExactly(true);
    }

    private CompletableFuture<Outcome<List<Execution>>> send(long holder, String... lines) {
        List<Command> commands = Stream.of(lines)
                .map(Splitter.on(' ')::splitToList)
                .map(words -> Command.of(
                        Verbs.named(words.getFirst()),
                        Key.of(words.get(1)),
                        words.stream().skip(2).map(Bytes::utf8).toArray(Bytes[]::new)))
                .toList();
        return storage.call(new Requests.Execute(
                        1, commands, new CommandId(++calls, 0), holder, 0, MODE, time.monotonicNanos() + SECOND))
                .toCompletableFuture();
    }

    private List<Reply> replies(CompletableFuture<Outcome<List<Execution>>> answer) {
        time.runFor(SECOND);
        return StorageRig.done(answer).stream().map(Execution::reply).toList();
    }
}
