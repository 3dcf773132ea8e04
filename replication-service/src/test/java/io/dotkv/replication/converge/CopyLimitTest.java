package io.dotkv.replication.converge;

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
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.PullMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CopyLimitTest {
    private static final Dot DOT = new Dot(new Actor(1, 1), 1);
    private static final long SECOND = 1_000_000_000;

    private final SimulatedTime time = new SimulatedTime(1);
    private final CopyLimit throttle = new CopyLimit(time, time);

    private static PullMessage megabyte() {
        Leaf leaf = new Leaf(DOT, Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.wrap(new byte[1_000_000]));
        return new PullMessage.Rows(
                new PartitionId(0),
                7,
                List.of(new Delta(Key.of("k"), List.of(leaf), DotSet.of(DOT), List.of())),
                Optional.empty(),
                DotSet.EMPTY,
                List.of());
    }

    private long secondsFor(int messages) {
        long start = time.monotonicNanos();
        for (int count = 0; count < messages; count++) {
            CompletableFuture<?> free = throttle.after(megabyte()).toCompletableFuture();
            time.runUntil(free::isDone, 100 * SECOND);
        }
        return (time.monotonicNanos() - start) / SECOND;
    }

    @Test
    void partitionsAreCopiedAtTheLimit() {
        assertThat(secondsFor(10)).isZero();
        throttle.limit(2_000_000);
        assertThat(secondsFor(10)).isEqualTo(5);
        throttle.limit(0);
        assertThat(secondsFor(10)).isZero();
    }
}
