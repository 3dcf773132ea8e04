package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Key;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.hold.Latches;
import io.dotkv.storage.replica.write.WatchStamps;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two replicas stand for two partitions of one storage. Their logs have a retention of two events. */
final class SharedBudgetsTest {
    private static final int LATCHES = 40_000;
    private static final int BUDGET = 100;

    private final Peer busy = new Peer(1, 2, 2);
    private final Peer other = new Peer(2, 2, 2);

    private void divide() {
        SharedBudgets.divide(List.of(busy.replica, other.replica), BUDGET, LATCHES);
    }

    private void write(Peer peer, int events) {
        for (int event = 0; event < events; event++) {
            peer.put("k" + event, "v");
        }
        divide();
        peer.checkpoint();
    }

    private static long logged(Peer peer) {
        return peer.replica.reading().logRecords();
    }

    @ParameterizedTest
    @CsvSource({"90, false", "91, true"})
    void aPeerCatchesUpFromTheLogWhileAllLogsFitIntoTheBudget(int missed, boolean isFull) {
        write(other, 10);
        write(busy, missed);

        assertThat(busy.answer(new Peer(3).asking()).getLast())
                .isInstanceOfSatisfying(
                        PullMessage.End.class, end -> assertThat(end.full()).isEqualTo(isFull));
        assertThat(logged(other)).isEqualTo(10);
    }

    @Test
    void aLogWithoutWritesMakesRoomAndThenRests() {
        other.replica.maintenance().peers().others(List.of(3));
        write(other, BUDGET);
        write(busy, BUDGET);

        other.replica.maintenance().prune(0);
        other.write();
        other.replica.maintenance().prune(0);

        assertThat(List.of(logged(busy), logged(other))).containsOnly(BUDGET / 2L);
        assertThat(other.replica.hasChanges()).isFalse();
    }

    @Test
    void theActorsOfAPartitionDivideItsShare() {
        Peer writer = new Peer(3);
        for (int event = 0; event < 30; event++) {
            busy.apply(writer.put("theirs", "v"));
        }
        write(busy, 2 * BUDGET);

        assertThat(logged(busy)).isEqualTo(BUDGET);
        assertThat(busy.replica.memory().log().recorded(writer.clock()).size()).isEqualTo(30);
    }

    @Test
    void onePartitionCanHaveAllLatchesAndStampsOfItsStorage() {
        divide();
        Latches latches = busy.replica.holds().latches();
        WatchStamps stamps = busy.replica.memory().stamps();

        IntStream.range(0, LATCHES).forEach(key -> latches.take(Key.of("k" + key), 1, 0));
        IntStream.rangeClosed(0, LATCHES).forEach(key -> stamps.of(Key.of("k" + key), 0));

        assertThatThrownBy(() -> latches.take(Key.of("more"), 1, 0)).hasMessageContaining("too many keys");
        assertThat(stamps.size()).isEqualTo(LATCHES);
    }
}
