package io.dotkv.storage.race;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.EngineHealth;
import io.dotkv.storage.shard.JointRounds;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.ShardSettings;
import io.dotkv.storage.shard.Task;
import io.dotkv.storage.simulated.HeapEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** Each task ends once, no two tasks use a shard at the same time, and no shard sleeps while a round needs it. */
class JointRoundsLincheckTest {
    @Test
    void aJointTaskRunsOnlyWhileItsShardsRunNoTaskOfTheirOwn() {
        explore(50, shards -> {
            Runnable own = shards.submitting(1);
            Runnable joint = shards.submitting(0, 1);
            return List.of(shards.then(joint, 0), shards.then(own, 1));
        });
    }

    @Test
    void aTaskThatComesDuringARoundRunsInThatRoundOrTheNext() {
        explore(50, shards -> {
            shards.submitting(0, 1).run();
            shards.drivers.getFirst().work();
            return List.of(shards.then(() -> {}, 1), shards.then(shards.submitting(0, 1), 0));
        });
    }

    @Test
    void aTaskThatNeedsAFurtherShardWaitsForTheNextRound() {
        explore(50, shards -> {
            shards.submitting(0, 1).run();
            shards.submitting(1, 2).run();
            shards.submitting(2).run();
            shards.drivers.getFirst().work();
            return List.of(shards.then(() -> {}, 1), shards.then(() -> {}, 2));
        });
    }

    @Test
    void aCloseLeavesNoTaskWaitingAndNoShardStopped() {
        explore(50, shards -> {
            shards.submitting(0, 1).run();
            shards.submitting(0).run();
            shards.drivers.getFirst().work();
            return List.of(shards.then(shards.submitting(0, 1), 1), shards.rounds::close);
        });
    }

    private static void explore(int interleavings, Function<ThreeShards, List<Runnable>> threads) {
        Race.explore(
                interleavings,
                () -> {
                    ThreeShards shards = new ThreeShards();
                    return new Race(threads.apply(shards), shards::check);
                },
                Race.classes("storage.shard.Backlog", "storage.shard.TaskQueue")
                        .allMethods()
                        .treatAsAtomic(),
                Race.classes(
                                "storage.shard.OpenBatch",
                                "storage.shard.PendingKeys",
                                "storage.shard.Yielding",
                                "storage.shard.TracedTask",
                                "storage.shard.EngineHealth")
                        .allMethods()
                        .ignore());
    }

    private static final class ThreeShards {
        final List<ManualDriver> drivers = List.of(new ManualDriver(), new ManualDriver(), new ManualDriver());
        final JointRounds rounds;
        private final List<Shard> shards;
        private final List<Probe> tasks = new ArrayList<>();

        /** For each shard, how many tasks use it at present. */
        private final AtomicIntegerArray users = new AtomicIntegerArray(drivers.size());

        ThreeShards() {
            Engine engine = new HeapEngine();
            EngineHealth health = new EngineHealth(engine, Assertions::fail);
            ShardSettings settings = new ShardSettings(true, 10, 1_000, Duration.ZERO);
            SimulatedTime time = new SimulatedTime(1);
            shards = drivers.stream()
                    .map(driver -> new Shard(engine, settings, health, time, driver))
                    .toList();
            rounds = new JointRounds(shards, settings, health);
            shards.forEach(Shard::start);
        }

        /** Gives the step that submits a task for the shards with these numbers. */
        Runnable submitting(int... numbers) {
            Probe task = new Probe(numbers, users);
            tasks.add(task);
            List<Shard> used = IntStream.of(numbers).mapToObj(shards::get).toList();
            return () -> rounds.submit(task, used);
        }

        /** Gives a thread that takes a step, and then runs the shard with this number. */
        Runnable then(Runnable step, int number) {
            ManualDriver driver = drivers.get(number);
            return () -> {
                step.run();
                driver.work();
            };
        }

        void check() {
            ManualDriver.workAll(drivers);
            assertThat(tasks).as("each task has ended once").allMatch(task -> task.ends.get() == 1);
            assertThat(tasks).as("each task has had its shards for itself").noneMatch(task -> task.hasMetOther);
        }
    }

    /** Stages nothing, so it ends when it has run. */
    private static final class Probe implements Task {
        final AtomicInteger ends = new AtomicInteger();
        boolean hasMetOther;
        private final int[] shards;
        private final AtomicIntegerArray users;

        Probe(int[] shards, AtomicIntegerArray users) {
            this.shards = shards;
            this.users = users;
        }

        @Override
        public long sizeBytes() {
            return 1;
        }

        @Override
        public @Nullable Replica stage() {
            for (int shard : shards) {
                if (users.getAndIncrement(shard) > 0) {
                    hasMetOther = true;
                }
            }
            for (int shard : shards) {
                users.decrementAndGet(shard);
            }
            ends.incrementAndGet();
            return null;
        }

        @Override
        public void durable() {
            ends.incrementAndGet();
        }

        @Override
        public void failed(String reason) {
            ends.incrementAndGet();
        }

        @Override
        public void refused(Refusal.Reason reason, String detail) {
            ends.incrementAndGet();
        }
    }
}
