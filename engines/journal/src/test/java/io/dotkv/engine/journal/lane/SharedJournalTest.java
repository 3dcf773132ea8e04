package io.dotkv.engine.journal.lane;

import static io.dotkv.engine.journal.lane.LaneRig.all;
import static io.dotkv.engine.journal.lane.LaneRig.key;
import static io.dotkv.engine.journal.lane.LaneRig.statistic;
import static io.dotkv.engine.journal.lane.LaneRig.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What the shards gain from their one journal, and what it costs. */
class SharedJournalTest {
    private static final int SHARDS = 8;
    private static final long MEMORY = 32 << 20;

    /** The durable write of a frame, and the write of its position to the cache of the system. */
    private static final int OPERATIONS_OF_SYNC = 2;

    @AutoClose
    private final LaneRig rig = new LaneRig(new SeededRandom(1));

    private static void put(Engine engine, int partition, int bytes, boolean sync) {
        write(engine, sync, batch -> batch.put(key(partition, 1), new byte[bytes]));
    }

    /** Its journal has all its files. */
    private Engine opened() {
        Engine engine = rig.open(SHARDS, MEMORY);
        write(engine, true, batch -> batch.delete(key(0, 1)));
        return engine;
    }

    private Engine afterLossOfPower() {
        rig.kill();
        rig.disk.powerLoss();
        return rig.open(SHARDS, MEMORY);
    }

    /**
     * One shard writes, and all others do while its sync lasts.
     *
     * @return by shard, whether the write has succeeded
     */
    private List<Boolean> writeDuringASync(Engine engine, int bytes) {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        synchronized (rig.disk) {
            for (int shard : IntStream.range(0, SHARDS).toArray()) {
                writes.add(CompletableFuture.runAsync(
                        () -> put(engine, shard, shard == 0 ? 1 : bytes, true),
                        work -> threads.add(Thread.ofPlatform().daemon().start(work))));
                Thread thread = threads.getLast();
                Until.isTrue(
                        "the shard waits",
                        () -> shard == 0 ? isAtTheDisk(thread) : LockSupport.getBlocker(thread) instanceof Condition);
            }
            assertThat(all(engine)).as("what is not durable yet").isEmpty();
        }
        return writes.stream()
                .map(write -> write.handle((_, failure) -> failure == null).join())
                .toList();
    }

    private static boolean isAtTheDisk(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0 && stack[0].getClassName().endsWith("MemoryFile");
    }

    @Test
    void shardsThatWriteDuringASyncShareTheNextOne() {
        Engine engine = opened();
        long before = rig.disk.operations();

        assertThat(writeDuringASync(engine, 100)).containsOnly(true);

        assertThat(rig.disk.operations() - before).isEqualTo(2 * OPERATIONS_OF_SYNC);
        assertThat(all(afterLossOfPower())).hasSize(SHARDS);
    }

    @Test
    void aGroupThatTakesSeveralFramesHasOneSyncToo() {
        Engine engine = opened();
        long before = rig.disk.operations();

        assertThat(writeDuringASync(engine, 200_000)).containsOnly(true);

        // Three frames of two batches each go to the cache, and a fourth one, and then they are synced.
        assertThat(rig.disk.operations() - before).isEqualTo(OPERATIONS_OF_SYNC + 4 + OPERATIONS_OF_SYNC);
        assertThat(all(afterLossOfPower())).hasSize(SHARDS);
    }

    @Test
    void aSyncThatFailsIsToldToAllWhoShareItAndNobodySeesTheirBatches() {
        Engine engine = opened();
        rig.disk.failAfter(OPERATIONS_OF_SYNC);

        assertThat(writeDuringASync(engine, 100))
                .containsExactly(true, false, false, false, false, false, false, false);

        assertThat(all(engine)).hasSize(1);
        assertThat(engine.hasFailed()).isTrue();
    }

    @Test
    void aBatchOfAllShardsCostsOneSyncAndNoCheckpoint() {
        Engine engine = opened();
        long before = rig.disk.operations();

        write(engine, true, batch -> IntStream.range(0, SHARDS).forEach(each -> batch.put(key(each, 1), new byte[1])));

        assertThat(rig.disk.operations() - before).isEqualTo(OPERATIONS_OF_SYNC);
        assertThat(all(rig.stored)).isEmpty();
        assertThat(all(afterLossOfPower())).hasSize(SHARDS);
    }

    @Test
    void anIdleShardDoesNotKeepTheJournalFromBeingReused() {
        Engine engine = rig.open(SHARDS, 128 << 10);
        put(engine, 1, 1, true);
        for (int round = 0; round < 200; round++) {
            put(engine, 0, 1, true);
            rig.time.runFor(1);
            assertThat(statistic(engine, "journal.size")).isLessThanOrEqualTo(128 << 10);
        }
        assertThat(engine.diskBytes()).isBetween(1L, 400L << 10);
        assertThat(all(afterLossOfPower())).hasSize(2);
    }

    /** Each thread counts up in two rows of different lanes, while checkpoints run, until the power fails. */
    @Test
    void aLossOfPowerAmongConcurrentWritersLeavesEachBatchWholeAndAllThatWereAcknowledged() {
        Seeds.run(Soak.size(10, 2_000), random -> {
            try (LaneRig busy = new LaneRig(random);
                    ThreadScheduler background = new ThreadScheduler("checkpoints", (_, _) -> {})) {
                Engine engine = busy.open(4, 32 << 10, background);
                AtomicIntegerArray acknowledged = new AtomicIntegerArray(4);
                busy.disk.crashAfter(random.nextInt(600));
                IntStream.range(0, 4)
                        .mapToObj(writer -> CompletableFuture.runAsync(
                                () -> countUntilFailure(engine, writer, acknowledged),
                                work -> Thread.ofPlatform().daemon().start(work)))
                        .toList()
                        .forEach(CompletableFuture::join);
                busy.kill();
                busy.disk.powerLoss();

                Engine found = busy.open(1 + random.nextInt(4), 32 << 10);
                for (int writer = 0; writer < 4; writer++) {
                    byte[] count = found.get(key(writer, 1, writer));
                    assertThat(found.get(key(writer + 1, 1, writer))).isEqualTo(count);
                    assertThat(count == null ? 0 : Ints.fromByteArray(count))
                            .isBetween(acknowledged.get(writer), acknowledged.get(writer) + 1);
                }
            }
        });
    }

    private static void countUntilFailure(Engine engine, int writer, AtomicIntegerArray acknowledged) {
        try {
            while (true) {
                byte[] count = Ints.toByteArray(acknowledged.get(writer) + 1);
                write(engine, true, batch -> {
                    batch.put(key(writer, 1, writer), count);
                    batch.put(key(writer + 1, 1, writer), count);
                });
                acknowledged.incrementAndGet(writer);
            }
        } catch (EngineException crash) {
            assertThat(engine.hasFailed()).isTrue();
        }
    }
}
