package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.replica.Peer;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.system.ThreadDriver;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How tasks cross between a shard's thread and an event loop, which the test plays. */
class HandOverTest {
    private final Replica replica = new Peer(1).replica;
    private final ScriptedEngine engine = new ScriptedEngine(new HeapEngine());
    private final Queue<Runnable> loop = new ConcurrentLinkedQueue<>();
    private final List<String> news = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Thread> shardThread = new AtomicReference<>();
    private final EngineHealth health = new EngineHealth(engine, _ -> {});
    private volatile Executor accepting = loop::add;
    private final Shard shard = new Shard(
            engine,
            new ShardSettings(true, 3, 1000, Duration.ZERO),
            health,
            new StoppedClock(),
            new ThreadDriver("shard under test", () -> accepting, task -> accepting.execute(task)));

    /** It is a day behind once the shard is made, so that upkeep never wakes the shard. */
    private final class StoppedClock implements Clock {
        @Override
        public long monotonicNanos() {
            return shardThread.getAndSet(Thread.currentThread()) == null
                    ? Duration.ofDays(1).toNanos()
                    : 0;
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    }

    private final class Named implements Task {
        private final String name;

        Named(String name) {
            this.name = name;
        }

        @Override
        public long sizeBytes() {
            return 1;
        }

        @Override
        public Replica stage() {
            replica.placed(replica.placement() + 1);
            return replica;
        }

        @Override
        public boolean tellsWhenStaged() {
            return true;
        }

        @Override
        public void staged() {
            news.add(name + " staged");
        }

        @Override
        public void durable() {
            news.add(name + " durable");
        }

        @Override
        public void failed(String reason) {
            news.add(name + " failed");
        }

        @Override
        public void refused(Refusal.Reason reason, String detail) {
            news.add(name + " " + reason);
        }
    }

    @AfterEach
    void stop() {
        var _ = shard.stop();
    }

    private void submit(String... names) {
        for (String name : names) {
            shard.submit(new Named(name));
        }
    }

    private void runLoop() {
        loop.remove().run();
    }

    @Test
    void theTasksOfOneTurnOfALoopShareAWakeUp() {
        shard.start();
        Until.isTrue(
                "the shard waits",
                () -> LockSupport.getBlocker(Objects.requireNonNull(shardThread.get())) instanceof Shard);
        submit("a", "b", "c");
        assertThat(loop).hasSize(1);
        assertThat(shard.queued()).isEqualTo(3);
        runLoop();
        Until.isTrue("the batch is written", () -> loop.size() == 2);
    }

    @Test
    void theNewsOfABatchAreTwoTasksOfTheLoop() {
        submit("a", "b", "c", "d");
        shard.start();
        Until.isTrue("the batch is written", () -> loop.size() == 2);
        assertThat(news).containsExactly("d OVERLOADED");
        runLoop();
        assertThat(news).endsWith("a staged", "b staged", "c staged");
        runLoop();
        assertThat(news).endsWith("c staged", "a durable", "b durable", "c durable");
    }

    @Test
    void aSingleTaskIsToldWithoutTheLoop() {
        submit("a");
        shard.start();
        Until.isTrue("it has ended", () -> news.size() == 2);
        assertThat(news).containsExactly("a staged", "a durable");
        assertThat(loop).isEmpty();
    }

    @Test
    void aFailureDoesNotOvertakeEarlierNews() {
        engine.beforeWrite(ScriptedEngine.fails("no disk"));
        submit("a", "b");
        shard.start();
        Until.isTrue("the batch has failed", () -> loop.size() == 2);
        loop.forEach(Runnable::run);
        assertThat(news).containsExactly("a staged", "b staged", "a failed", "b failed");
    }

    @Test
    void tasksEndWhenTheLoopHasStopped() {
        accepting = _ -> {
            throw new RejectedExecutionException();
        };
        submit("a", "b");
        shard.start();
        Until.isTrue("they have ended", () -> news.contains("b durable"));
        submit("c");
        Until.isTrue("a later one has ended", () -> news.contains("c durable"));
        assertThat(news).containsExactly("a staged", "b staged", "a durable", "b durable", "c staged", "c durable");
    }
}
