package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.Peer;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.simulated.HeapEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How many answers a shard hands to its event loop at a time. */
class AnswerGroupsTest {
    private static final long COLD_NANOS = 50_000;
    private static final long HOT_NANOS = 5_000;

    private final Replica replica = new Peer(1).replica;
    private final List<Integer> groups = new ArrayList<>();
    private long nowNanos;
    private int answered;

    private enum Doing {
        READ,
        LONG_READ,
        WRITE,
        DEFECT
    }

    @Test
    void readsAreAnsweredInGroups() {
        run(true, COLD_NANOS, Collections.nCopies(40, Doing.READ));

        assertThat(groups).containsExactly(16, 16, 8);
    }

    @Test
    void readsDoNotWaitForALongTask() {
        run(true, COLD_NANOS, List.of(Doing.READ, Doing.READ, Doing.LONG_READ));

        assertThat(groups).containsExactly(2);
        assertThat(answered).isEqualTo(3);
    }

    @Test
    void readsAreAnsweredWhenALaterTaskFails() {
        run(true, COLD_NANOS, List.of(Doing.READ, Doing.READ, Doing.DEFECT, Doing.READ));

        assertThat(answered).isEqualTo(2);
    }

    @Test
    void slowWritesWithoutSyncsHaveSmallBatches() {
        run(false, COLD_NANOS, Collections.nCopies(40, Doing.WRITE));

        assertThat(groups).containsExactly(16, 16, 8);
    }

    @Test
    void quickWritesShareOneBatch() {
        run(false, HOT_NANOS, Collections.nCopies(40, Doing.WRITE));

        assertThat(groups).containsExactly(40);
    }

    @Test
    void slowWritesShareOneSync() {
        run(true, COLD_NANOS, Collections.nCopies(40, Doing.WRITE));

        assertThat(groups).containsExactly(40);
    }

    private void run(boolean sync, long taskNanos, List<Doing> tasks) {
        HeapEngine engine = new HeapEngine();
        CountingDriver driver = new CountingDriver();
        Shard shard = new Shard(
                engine,
                new ShardSettings(sync, 100, 1000, Duration.ZERO),
                new EngineHealth(engine, _ -> {}),
                driver,
                driver);
        tasks.forEach(doing -> shard.submit(new CostedTask(shard, doing, taskNanos)));
        while (shard.hasWork()) {
            if (shard.compute()) {
                shard.commit();
            }
        }
    }

    private final class CountingDriver implements ShardDriver, Clock {
        @Override
        public void deliver(Runnable news) {
            int before = answered;
            news.run();
            groups.add(answered - before);
        }

        @Override
        public void start(Shard shard) {}

        @Override
        public void wake() {}

        @Override
        public void stop() {}

        @Override
        public long monotonicNanos() {
            return nowNanos;
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    }

    private final class CostedTask implements Task {
        private final Shard shard;
        private final Doing doing;
        private final long nanos;

        CostedTask(Shard shard, Doing doing, long nanos) {
            this.shard = shard;
            this.doing = doing;
            this.nanos = nanos;
        }

        @Override
        public @Nullable Replica stage() {
            nowNanos += nanos;
            if (doing == Doing.DEFECT) {
                throw new IllegalStateException("a defect");
            } else if (doing == Doing.WRITE) {
                replica.placed(replica.placement() + 1);
                return replica;
            }
            shard.answerInGroup(this);
            return null;
        }

        @Override
        public boolean isLong() {
            return doing == Doing.LONG_READ;
        }

        @Override
        public long sizeBytes() {
            return 1;
        }

        @Override
        public void durable() {
            answered++;
        }

        @Override
        public void failed(String reason) {}

        @Override
        public void refused(Refusal.Reason reason, String detail) {}
    }
}
