package io.dotkv.engine.journal.lane;

import static io.dotkv.engine.journal.lane.LaneRig.SECOND;
import static io.dotkv.engine.journal.lane.LaneRig.statistic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Ints;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.api.engine.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class JournaledEngineTest extends EngineContract {
    private static final Executor THREAD = work -> Thread.ofPlatform().daemon().start(work);

    @AutoClose
    private final LaneRig rig = new LaneRig(new SeededRandom(1));

    @AutoClose
    private final ThreadScheduler background = new ThreadScheduler("checkpoints", (_, _) -> {});

    @Override
    protected Engine open() {
        return rig.open(2, 32 << 10, background);
    }

    private static byte[] row(int partition, int number) {
        return LaneRig.key(partition, 1, number >> 8, number);
    }

    private static void put(Engine engine, int number, int bytes) {
        write(engine, batch -> batch.put(row(0, number), new byte[bytes]));
    }

    @Test
    void aFailureOfTheEngineBehindIsToldWithoutACheckpoint() {
        ScriptedEngine behind = new ScriptedEngine(rig.stored);
        JournalPorts ports = new JournalPorts(rig.disk, rig.time, rig.time, new SeededRandom(1));
        try (Engine engine = JournaledEngine.open(behind, ports, 1, 64 << 10)) {
            behind.failForGood("cannot merge");
            assertThatThrownBy(() -> behind.write(new Engine.Batch(), false)).hasMessage("cannot merge");

            assertThat(engine.hasFailed()).isTrue();
            assertThatThrownBy(engine::sync).hasMessage("cannot merge");
        }
    }

    @Test
    void aBatchThatIsLargerThanAllTablesIsTaken() {
        Engine engine = rig.open(1, 64 << 10);
        write(engine, batch -> {
            for (int number = 0; number < 20_000; number++) {
                batch.put(row(0, number), Ints.toByteArray(number));
            }
        });
        assertThat(engine.get(row(0, 19_999))).isEqualTo(Ints.toByteArray(19_999));
        rig.time.runFor(1);
        assertThat(rig.stored.get(row(0, 7))).isEqualTo(Ints.toByteArray(7));
        assertThat(statistic(engine, "memtable.size")).isZero();
    }

    @Test
    void largeBatchesInAllLanesAndTheirReplayStayNearTheBudget() {
        Engine engine = rig.open(8, 64 << 10);
        for (int round = 0; round < 16; round++) {
            byte[] key = row(round % 8, round);
            write(engine, true, batch -> batch.put(key, new byte[30_000]));
            assertThat(statistic(engine, "memtable.size")).isLessThan((64 << 10) + 31_000);
        }
        rig.kill();

        Engine replayed = rig.open(8, 16 << 10);
        assertThat(statistic(replayed, "memtable.size")).isLessThan(16 << 10);
        assertThat(LaneRig.all(replayed)).hasSize(16);
    }

    @Test
    void theLanesShareTheirRoomAndOneCheckpointTakesThemAll() {
        Engine engine = rig.open(4, 80_000);
        AtomicInteger batches = new AtomicInteger();
        rig.beforeCheckpoint = batches::incrementAndGet;
        write(engine, true, batch -> batch.put(row(0, 1), new byte[30_000]));
        write(engine, true, batch -> batch.put(row(1, 1), new byte[100]));
        rig.time.runFor(1);
        assertThat(batches).hasValue(0);

        write(engine, true, batch -> batch.put(row(2, 1), new byte[10_000]));
        write(engine, true, batch -> batch.put(row(1, 2), new byte[100]));
        rig.time.runFor(1);

        assertThat(batches).hasValue(1);
        assertThat(LaneRig.all(rig.stored)).hasSize(3);
        rig.kill();
        assertThat(LaneRig.all(rig.open(4, 80_000))).hasSize(4);
    }

    @Test
    void smallSyncedBatchesLeadToCheckpointsBeforeTheTableIsFull() {
        Engine engine = rig.open(1, 128 << 10);
        for (int round = 0; round < 200; round++) {
            write(engine, true, batch -> batch.put(row(0, 1), new byte[1]));
            rig.time.runFor(1);
            assertThat(statistic(engine, "journal.size")).isLessThanOrEqualTo(128 << 10);
        }
        assertThat(engine.diskBytes()).isBetween(1L, 400L << 10);
    }

    @Test
    void tablesGetSmallerWhileOldSnapshotsHoldMemory() {
        Engine engine = rig.open(1, 1 << 20);
        List<Engine.Snapshot> snapshots = new ArrayList<>();
        for (int number = 0; number < 400; number++) {
            if (number % 100 == 0) {
                snapshots.add(engine.snapshot());
            }
            put(engine, number, 10_000);
            rig.time.runFor(1);
            assertThat(statistic(engine, "memtable.size")).isLessThan(1.1 * (1 << 20));
        }
        assertThat(snapshots.stream().map(each -> LaneRig.all(each).size())).containsExactly(0, 100, 200, 300);
        snapshots.forEach(Engine.Snapshot::close);
        assertThat(statistic(engine, "memtable.size")).isLessThan(1 << 19);
    }

    @Test
    void aSnapshotDoesNotLayASealedTableOverALaterBatchThatGoesPastTheJournal() {
        Engine engine = rig.open(2, 16 << 10);
        put(engine, 1, 10_000);
        rig.beforeSnapshot = () -> {
            rig.beforeSnapshot = () -> {};
            write(engine, batch -> List.of(row(0, 1), LaneRig.key(1, 7)).forEach(key -> batch.put(key, new byte[1])));
        };

        try (Engine.Snapshot snapshot = engine.snapshot()) {
            assertThat(LaneRig.all(snapshot)).isEqualTo(LaneRig.all(engine));
        }
    }

    @Test
    void itIsStalledWhileAWriterWaitsForACheckpoint() {
        Engine engine = rig.open(1, 16 << 10, background);
        CompletableFuture<Boolean> goOn = new CompletableFuture<>();
        rig.beforeCheckpoint = goOn::join;
        put(engine, 1, 10_000);
        put(engine, 2, 10_000);
        assertThat(engine.isStalled()).isFalse();

        CompletableFuture<Void> third = CompletableFuture.runAsync(() -> put(engine, 3, 1), THREAD);
        Until.isTrue("the writer waits", engine::isStalled);
        assertThat(LaneRig.all(engine)).hasSize(2);
        goOn.complete(true);
        third.join();

        assertThat(engine.isStalled()).isFalse();
        assertThat(LaneRig.all(engine)).hasSize(3);
    }

    @Test
    void aWriterThatFindsFullTablesAndNoCheckpointToWaitForCountsNoStall() {
        JournalPorts ports = new JournalPorts(rig.disk, rig.time, new SystemClock(), new SeededRandom(1));
        try (Engine engine = JournaledEngine.open(rig.stored, ports, 1, 16 << 10)) {
            put(engine, 1, 10_000);
            put(engine, 2, 10_000);
            rig.time.runFor(1);

            put(engine, 3, 1);

            assertThat(statistic(engine, "stall")).isZero();
        }
    }

    @Test
    void aFailedCheckpointEndsTheWritesAndLosesNothing() {
        Engine engine = rig.open(2, 16 << 10);
        put(engine, 1, 10_000);
        rig.beforeCheckpoint = () -> {
            throw new EngineException("no space left");
        };
        rig.time.runFor(1);

        assertThatThrownBy(() -> write(engine, batch -> batch.put(row(1, 1), new byte[1])))
                .isInstanceOf(EngineException.class)
                .hasMessage("no space left");
        assertThatThrownBy(engine::sync).hasMessage("no space left");
        assertThat(LaneRig.all(engine)).hasSize(1);
        rig.beforeCheckpoint = () -> {};
        engine.close();
        assertThat(LaneRig.all(open())).hasSize(1);
    }

    @Test
    void theEngineBehindLearnsOfDeletionsWithoutFurtherWrites() {
        Engine engine = rig.open(2, 8 << 20);
        put(engine, 1, 100);
        rig.time.runFor(60 * SECOND);
        assertThat(LaneRig.all(rig.stored)).isEmpty();

        write(engine, batch -> {
            batch.delete(row(0, 2));
            batch.frees(1 << 20);
        });
        rig.time.runFor(10 * SECOND);
        assertThat(rig.freedBytes).isEqualTo(1 << 20);

        write(engine, batch -> batch.deleteRange(LaneRig.key(0, 0), LaneRig.key(0, 0xf0)));
        engine.reclaim(LaneRig.key(0, 0), LaneRig.key(0, 0xf0));
        rig.time.runFor(10 * SECOND);
        assertThat(rig.reclaimed).containsExactly("000000 with 0 keys");
    }

    @Test
    void aFullDiskIsKnownAfterTheCheckpointThatFillsIt() {
        Engine engine = rig.open(2, 64 << 10);
        rig.beforeCheckpoint = () -> rig.isDiskFull = true;
        for (int number = 0; number < 100; number++) {
            put(engine, number, 995);
        }
        assertThat(engine.isDiskFull()).isTrue();

        rig.isDiskFull = false;
        assertThat(engine.whyFull()).isNull();
        assertThat(engine.isDiskFull()).isFalse();
    }

    @Test
    void theSizeOfARangeIncludesWhatIsOnlyInATable() {
        Engine engine = rig.open(2, 8 << 20);
        for (int number = 0; number < 10; number++) {
            put(engine, number, 995);
        }
        assertThat(engine.bytesWithin(LaneRig.key(0, 0), LaneRig.key(0, 0xf0))).isEqualTo(10_000);
        assertThat(engine.bytesWithin(row(0, 2), row(0, 5))).isEqualTo(3_000);
        assertThat(engine.bytesWithin(LaneRig.key(2, 0), LaneRig.key(2, 0xf0))).isZero();
    }

    @Test
    void whatIsOpenCanBeReadAfterTheEngineIsClosedAndNothingElse() {
        Engine engine = filled("a");
        Engine.Snapshot snapshot = engine.snapshot();
        Cursor cursor = snapshot.scan(key("a"), key("ab"));
        snapshot.close();
        engine.close();

        assertThat(cursor.next()).isTrue();
        assertThat(cursor.value()).isEqualTo(value("a"));
        cursor.close();
        List.<Runnable>of(
                        cursor::value,
                        () -> snapshot.get(key("a")),
                        () -> engine.get(key("a")),
                        () -> engine.scan(key("a"), key("b")),
                        engine::snapshot,
                        engine::sync,
                        () -> put(engine, 1, 1))
                .forEach(call -> assertThatThrownBy(call::run).isInstanceOf(EngineException.class));
    }

    /** The writer counts up in one batch of both lanes, and then in a row of the second lane. */
    @Test
    void readersSeeOneMomentWhileTablesAreSealedAndTheirMemoryIsReused() {
        Engine engine = open();
        Runnable count = () -> {
            for (int round = 0; round < Soak.size(4_000, 2_000_000); round++) {
                byte[] value = Ints.toByteArray(round);
                write(engine, batch -> List.of(row(0, 1), row(0, 2), row(1, 2)).forEach(key -> batch.put(key, value)));
                write(engine, batch -> batch.put(row(1, 1), value));
            }
        };
        write(
                engine,
                batch -> List.of(row(0, 1), row(0, 2), row(1, 1), row(1, 2))
                        .forEach(key -> batch.put(key, new byte[4])));
        CompletableFuture<Void> writer = CompletableFuture.runAsync(count, THREAD);
        for (int seen = 0; !writer.isDone(); ) {
            int first = numberIn(engine, row(0, 1));
            assertThat(first).isBetween(seen, numberIn(engine, row(1, 2)));
            try (Engine.Snapshot snapshot = engine.snapshot();
                    Cursor cursor = engine.scan(row(0, 0), row(0, 3))) {
                seen = numberIn(snapshot, row(0, 1));
                assertThat(seen).isGreaterThanOrEqualTo(first).isEqualTo(numberIn(snapshot, row(0, 2)));
                assertThat(numberIn(snapshot, row(1, 2))).isEqualTo(seen);
                assertThat(numberIn(snapshot, row(1, 1))).isBetween(seen - 1, seen);
                assertThat(cursor.next()).isTrue();
                byte[] value = cursor.value();
                assertThat(cursor.next()).isTrue();
                assertThat(cursor.value()).isEqualTo(value);
            }
        }
        writer.join();
    }

    private static int numberIn(View view, byte[] key) {
        return Ints.fromByteArray(Objects.requireNonNull(view.get(key)));
    }
}
