package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.replica.ReplicaStart;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.RowFinder;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.system.ThreadDriver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a shard does between writes. */
class ShardUpkeepTest {
    private static final Actor PEER = new Actor(2, 1);
    private static final int ROWS = 350;

    private final HeapEngine engine = new HeapEngine();
    private final EngineHealth engineHealth = new EngineHealth(engine, failure -> {});

    /** A delta applied on the shard's thread. */
    private record Applying(Replica replica, Delta delta, CompletableFuture<Void> done) implements Task {
        @Override
        public long sizeBytes() {
            return 1;
        }

        @Override
        public @Nullable Replica stage() {
            try {
                replica.replicatedWrites().apply(delta);
                return replica;
            } catch (DamagedRowException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void durable() {
            done.complete(null);
        }

        @Override
        public void failed(String reason) {
            done.completeExceptionally(new AssertionError(reason));
        }

        @Override
        public void refused(Refusal.Reason reason, String detail) {
            failed(detail);
        }
    }

    @Test
    void residualsOfManyRowsAreStrippedWhenTheClockHasCaughtUp() throws Exception {
        Replica replica = open();
        Shard shard = new Shard(
                engine,
                new ShardSettings(true, 1000, 1000, Duration.ofMinutes(1)),
                engineHealth,
                new SystemClock(),
                new ThreadDriver("shard under test", () -> Runnable::run, Runnable::run));
        shard.own(List.of(replica));
        shard.start();
        // Each second event replaces the one before, which comes later than all of them.
        for (int row = 1; row <= ROWS; row++) {
            apply(shard, replica, delta(row, 2L * row, DotSet.of(new Dot(PEER, 2L * row - 1))));
        }
        assertThat(residuals(replica)).isEqualTo(ROWS);
        for (int row = 1; row <= ROWS; row++) {
            apply(shard, replica, delta(row, 2L * row - 1, DotSet.EMPTY));
        }
        Until.isTrue("no row has a residual context", () -> residuals(replica) == 0);
        assertThat(shard.stop()).isTrue();
        assertThat(engineHealth.failure()).isNull();
    }

    private Replica open() {
        Engine.Batch batch = new Engine.Batch();
        Replica replica = new ReplicaStart(
                        "life", false, false, new CatchUp.Donors(2, 2), new ReplicaSettings(KeyLimits.DEFAULT, 1000))
                .open(new PartitionId(0), 1, engine, batch);
        engine.write(batch, true);
        return replica;
    }

    private static Delta delta(int row, long counter, DotSet replaced) {
        Dot dot = new Dot(PEER, counter);
        Leaf leaf = new Leaf(dot, Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("v"));
        return new Delta(Key.of("key " + row), List.of(leaf), replaced.with(dot), List.of(dot));
    }

    private static void apply(Shard shard, Replica replica, Delta delta) throws Exception {
        Applying task = new Applying(replica, delta, new CompletableFuture<>());
        shard.submit(task);
        task.done.get(30, TimeUnit.SECONDS);
    }

    private int residuals(Replica replica) {
        int residuals = 0;
        try (RowFinder rows = new RowFinder(engine, replica.partition(), Bytes.EMPTY, Bytes.EMPTY, ScanRange.ALL)) {
            for (Key key = rows.next(); key != null; key = rows.next()) {
                residuals +=
                        PartitionStore.decode(key, rows.encodedRow()).context().isEmpty() ? 0 : 1;
            }
        } catch (DamagedRowException e) {
            throw new AssertionError(e);
        }
        return residuals;
    }
}
