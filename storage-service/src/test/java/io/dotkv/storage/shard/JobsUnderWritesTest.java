package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.feed.HistoryWatermark;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.replica.ReplicaStart;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.simulated.HeapEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The background jobs of a shard with two replicas, on virtual time, while one of them takes writes. */
class JobsUnderWritesTest {
    private static final Actor OWN = new Actor(1, 1);
    private static final Actor WRITER = new Actor(2, 1);
    private static final Actor RESTARTED = new Actor(3, 1);
    private static final Actor SUCCESSOR = new Actor(3, 2);
    private static final Dot EARLY = new Dot(RESTARTED, 1);
    private static final Key CART = Key.of("cart");
    private static final WriteId NAME = Objects.requireNonNull(WriteId.of("request", CART));
    private static final Retention HISTORY =
            new Retention(new TreeMap<>(Map.of(Bytes.utf8("logged"), 3_600_000L)), 1000);

    private final SimulatedTime time = new SimulatedTime(1);
    private final SimulatedTime.SimulatedProcess process = time.process();
    private final HeapEngine engine = new HeapEngine();
    private final EngineHealth health = new EngineHealth(engine, _ -> {});
    private final Replica busy = open(0);
    private final Replica quiet = open(1);
    private final Shard shard = new Shard(
            engine,
            new ShardSettings(true, 1000, 1000, Duration.ofMinutes(1)),
            health,
            time,
            new ScheduledDriver(process, () -> 100_000));
    private long counter;

    private interface Change {
        void stage() throws DamagedRowException;
    }

    private record Changing(Replica replica, Change change) implements Task {
        @Override
        public long sizeBytes() {
            return 1;
        }

        @Override
        public Replica stage() {
            try {
                change.stage();
                return replica;
            } catch (DamagedRowException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void durable() {}

        @Override
        public void failed(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void refused(Refusal.Reason reason, String detail) {
            failed(detail);
        }
    }

    /** One script of a job queue. */
    private record Program(long number) implements RollbackLog.Writer {
        @Override
        public void shown() {}
    }

    @BeforeEach
    void start() {
        shard.own(List.of(busy, quiet));
        shard.start();
    }

    @AfterEach
    void nothingHasFailed() {
        assertThat(health.failure()).isNull();
    }

    @Test
    void anActorIsRetired() {
        apply(busy, put(CART, EARLY), NAME);
        agree(busy, Retirement.State.COMMITTED);
        writeSteadily(Duration.ofSeconds(3));
        assertThat(busy.reading().clock().floorOf(RESTARTED.node())).isEqualTo(SUCCESSOR.boot());
    }

    @Test
    void theLogIsPruned() {
        writeSteadily(Duration.ofMinutes(9));
        assertThat(busy.reading().logRecords())
                .isLessThan(busy.reading().clock().size());
    }

    @Test
    void aRequestIdIsKeptForTwentyMinutesAndThenDropped() {
        apply(busy, put(CART, EARLY), NAME);
        writeSteadily(Duration.ofMinutes(20));
        assertThat(busy.localWrites().known(NAME)).containsExactly(EARLY);
        writeSteadily(Duration.ofMinutes(21));
        assertThat(busy.localWrites().known(NAME)).isEmpty();
    }

    @Test
    void aHistoryThatIsTooLargeIsCut() {
        overfillTheHistory();
        writeSteadily(Duration.ofSeconds(3));
        assertThat(row(busy, HistoryWatermark.key(busy.partition())).leaves()).isNotEmpty();
    }

    @Test
    void retirementAndTheSweepOfHistoryFindTheGapsBetweenTheProgramsOfABusyQueue() {
        overfillTheHistory();
        apply(busy, put(CART, EARLY), NAME);
        agree(busy, Retirement.State.COMMITTED);
        // The period of 103 ms does not divide the second of the jobs, so some of their turns fall into a gap.
        for (int job = 0; job < 2000; job++) {
            Program program = beginProgram(job);
            time.runFor(Duration.ofMillis(98).toNanos());
            commit(program);
            time.runFor(Duration.ofMillis(5).toNanos());
        }
        assertThat(busy.reading().clock().floorOf(RESTARTED.node())).isEqualTo(SUCCESSOR.boot());
        assertThat(row(busy, HistoryWatermark.key(busy.partition())).leaves()).isNotEmpty();
    }

    @Test
    void retirementAndTheSweepOfHistoryGoOnWhileProgramsOverlap() {
        Program open = beginProgram(0);
        overfillTheHistory();
        apply(busy, put(CART, EARLY), NAME);
        agree(busy, Retirement.State.COMMITTED);
        for (int job = 1; job < 600; job++) {
            Program next = beginProgram(job);
            commit(open);
            open = next;
            time.runFor(Duration.ofMillis(100).toNanos());
        }

        assertThat(busy.reading().clock().floorOf(RESTARTED.node())).isEqualTo(SUCCESSOR.boot());
        assertThat(row(busy, HistoryWatermark.key(busy.partition())).leaves()).isNotEmpty();
    }

    @Test
    void aSupersededAttemptIsRemoved() {
        Dot deletion = new Dot(RESTARTED, 2);
        AttemptFacts facts = new AttemptFacts(HybridTime.ZERO, 1, 0, 0, true, List.of());
        apply(busy, put(CART, EARLY).withAttempt(facts), NAME);
        apply(busy, new Delta(CART, List.of(), DotSet.upTo(RESTARTED, 2), List.of(deletion)), null);
        apply(busy, put(CART, new Dot(new Actor(4, 1), 1)).withAttempt(facts), NAME);
        writeSteadily(Duration.ofSeconds(3));
        assertThat(row(busy, CART).leaves()).isEmpty();
    }

    @Test
    void anExpiredValueIsRemoved() {
        Leaf expiring = new Leaf(EARLY, Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("v"), time.wallMillis() + 1);
        apply(busy, new Delta(CART, List.of(expiring), DotSet.of(EARLY), List.of(EARLY)), NAME);
        writeSteadily(Duration.ofSeconds(13));
        assertThat(row(busy, CART).leaves()).isEmpty();
    }

    @Test
    void aQuietLogIsKeptForTwentySecondsHoweverManyTurnsTheyHave() {
        apply(quiet, put(CART, EARLY), NAME);
        hurryTheShard();
        time.runFor(Duration.ofSeconds(16).toNanos());
        assertThat(quiet.reading().logRecords()).isEqualTo(1);
        time.runFor(Duration.ofSeconds(3).toNanos());
        assertThat(quiet.reading().logRecords()).isZero();
    }

    @Test
    void aRetirementWaitsAMinuteForAnIdHoweverManyTurnsItHas() {
        apply(quiet, put(CART, EARLY), null);
        agree(quiet, Retirement.State.OPEN);
        hurryTheShard();
        time.runFor(Duration.ofSeconds(56).toNanos());
        assertThat(quiet.reading().retired()).isEmpty();
        time.runFor(Duration.ofSeconds(3).toNanos());
        assertThat(quiet.reading().retired()).hasSize(1);
    }

    @Test
    void aPauseOfTheProcessDoesNotEndTheWaitForAnId() {
        apply(quiet, put(CART, EARLY), null);
        agree(quiet, Retirement.State.OPEN);
        time.runFor(Duration.ofSeconds(2).toNanos());
        process.pause(Duration.ofMinutes(2).toNanos());
        time.runFor(Duration.ofSeconds(150).toNanos());
        assertThat(quiet.reading().retired()).isEmpty();
    }

    @Test
    void anIdleShardWakesOnceASecondAlsoAfterItWasBusy() {
        hurryTheShard();
        time.runFor(Duration.ofSeconds(2).toNanos());
        long before = time.tasksRun();
        time.runFor(Duration.ofSeconds(30).toNanos());
        assertThat(time.tasksRun() - before).isEqualTo(30);
    }

    @Test
    void aReplicaThatGotTheRestOfAStepGetsAllOfTheNext() {
        List<Integer> limits = new ArrayList<>();
        Job job = new RoundRobinJob(100, (replica, limit) -> {
            if (replica.equals(quiet)) {
                return 99;
            }
            limits.add(limit);
            return limit;
        });
        for (int step = 0; step < 4; step++) {
            assertThat(job.step(List.of(quiet, busy))).isEqualTo(Job.Due.SOON);
        }
        assertThat(limits).containsExactly(1, 100, 1, 100);
    }

    private void overfillTheHistory() {
        for (int write = 0; write < 20; write++) {
            change(busy, () -> putHere(Key.of("logged")));
        }
    }

    /** Opens a program at the busy replica, with one write of a key of its own. */
    private Program beginProgram(long number) {
        Program program = new Program(number);
        change(busy, () -> {
            busy.rollbackLog().beginWrite(program);
            putHere(Key.of("job " + program.number()));
            assertThat(busy.rollbackLog().endWrite()).isPositive();
        });
        return program;
    }

    private void commit(Program program) {
        change(busy, () -> assertThat(busy.rollbackLog().end(program)).hasSize(1));
    }

    private void putHere(Key key) throws DamagedRowException {
        Mutation.Replace<DotSet> put = new Mutation.Replace<>(Optional.of(Bytes.wrap(new byte[200])), Optional.empty());
        busy.localWrites().replace(OWN, shard.nextTime(), key, put, null, Ranking.BY_REPLACED);
    }

    /** Each second finds a row to strip. */
    private void writeSteadily(Duration duration) {
        writeEvery(Duration.ofMillis(900), duration);
    }

    /** For three seconds, stripping asks for a turn every 10 ms, because it has more rows than one step takes. */
    private void hurryTheShard() {
        Actor unheard = new Actor(5, 1);
        for (int row = 0; row < 250; row++) {
            Delta put = put(Key.of("waiting " + row), new Dot(new Actor(6, 1), row + 1));
            Dot missing = new Dot(unheard, 1);
            apply(busy, new Delta(put.key(), put.leaves(), put.context().with(missing), put.events()), null);
        }
        writeEvery(Duration.ofMillis(5), Duration.ofSeconds(3));
    }

    /** Each write overtakes one that it has seen, so its row has a residual context until that one follows. */
    private void writeEvery(Duration pause, Duration duration) {
        for (long left = duration.dividedBy(pause); left > 0; left--) {
            Dot overtaken = new Dot(WRITER, ++counter);
            Delta put = put(Key.of("key " + counter), new Dot(WRITER, ++counter));
            apply(busy, new Delta(put.key(), put.leaves(), put.context().with(overtaken), put.events()), null);
            apply(busy, new Delta(Key.of("absent"), List.of(), DotSet.of(overtaken), List.of(overtaken)), null);
            time.runFor(pause.toNanos());
        }
    }

    private static Delta put(Key key, Dot dot) {
        Leaf leaf = new Leaf(dot, Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("v"));
        return new Delta(key, List.of(leaf), DotSet.of(dot), List.of(dot));
    }

    private void apply(Replica replica, Delta delta, @Nullable WriteId name) {
        change(replica, () -> replica.replicatedWrites().apply(delta, name));
    }

    private void change(Replica replica, Change change) {
        shard.submit(new Changing(replica, change));
        time.runFor(100_000);
    }

    private static void agree(Replica replica, Retirement.State state) {
        Retirement retirement =
                new Retirement(SUCCESSOR, 7, state, new TreeMap<>(Map.of(replica.partition(), DotSet.of(EARLY))));
        replica.maintenance().agreed(Retirements.NONE.with(retirement).at(1), OWN);
    }

    private Row row(Replica replica, Key key) {
        try {
            return new PartitionStore(replica.partition()).row(engine, key);
        } catch (DamagedRowException e) {
            throw new AssertionError(e);
        }
    }

    private Replica open(int partition) {
        Engine.Batch batch = new Engine.Batch();
        ReplicaSettings settings = new ReplicaSettings(KeyLimits.DEFAULT, 100_000).with(HISTORY);
        Replica replica = new ReplicaStart("life", false, false, new CatchUp.Donors(2, 2), settings)
                .open(new PartitionId(partition), 1, engine, batch);
        engine.write(batch, true);
        replica.maintenance().peers().others(List.of());
        replica.maintenance().agreed(Retirements.NONE, OWN);
        return replica;
    }
}
