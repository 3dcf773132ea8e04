package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation.Block;
import io.dotkv.replication.strict.Sequences;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sequences with a cache. */
@Tag("simulation")
class SequencesTest {
    private static final Bytes NAME = Bytes.utf8("ids");

    private final SimulatedCluster c = SimulatedCluster.of(3);
    private final ScriptedNode n1 = c.node("n1");
    private final Sequences sequences = new Sequences(n1.replication().strict());

    @AfterEach
    void close() {
        c.close();
    }

    private CompletionStage<Result<Block>> next(int count, int cache, long after) {
        return sequences.next(NAME, count, cache, after, n1.deadlineNanos());
    }

    @ParameterizedTest
    @CsvSource({"1,1,300", "60,1,300", "60,1,2", "20,7,10", "60,7,100"})
    void clientsOfOneNodeLeaveNoGaps(int clients, int count, int cache) {
        List<Long> numbers = new ArrayList<>();
        for (int round = 0; round < 12; round++) {
            Stream.generate(() -> next(count, cache, 0)).limit(clients).toList().stream()
                    .map(c::done)
                    .forEach(block ->
                            LongStream.rangeClosed(block.first(), block.last()).forEach(numbers::add));
        }
        assertThat(numbers)
                .isEqualTo(
                        LongStream.rangeClosed(1, 12L * clients * count).boxed().toList());
    }

    @Test
    void requestsThatWaitTogetherShareOneReservation() {
        long sinceNanos = c.nowNanos();
        Stream.generate(() -> next(1, 2, 0)).limit(500).toList().forEach(c::done);
        assertThat(c.nowNanos() - sinceNanos).isLessThan(50 * MILLI);
    }

    @Test
    void aClientThatChangesItsNodeWithEachCallDoesNotLoseABlockEachTime() {
        List<Sequences> all = c.nodes().stream()
                .map(node -> new Sequences(node.replication().strict()))
                .toList();
        long last = 0;
        for (int call = 0; call < 60; call++) {
            long deadlineNanos = c.nodes().get(call % 3).deadlineNanos();
            Block block = c.done(all.get(call % 3).next(NAME, 1, 1000, last, deadlineNanos));
            assertThat(block.first()).isGreaterThan(last);
            last = block.last();
        }
        assertThat(last).isLessThan(3200);
    }

    @Test
    void aWrongAfterFailsAloneAndCostsNoNumbers() {
        var wrong = next(1, 100, 5000);
        var right = next(1, 100, 0);
        assertThatThrownBy(() -> c.done(wrong)).hasMessageContaining("never returned 5000");
        assertThat(c.done(right).first()).isEqualTo(1);
    }

    @Test
    void eachWaitingRequestHasItsOwnDeadline() {
        c.cut("n1", "n2", "n3");
        long nowNanos = n1.machine().clock().monotonicNanos();
        var first = sequences.next(NAME, 1, 100, 0, nowNanos + SECOND);
        var hasty = sequences.next(NAME, 1, 100, 0, nowNanos + 100 * MILLI);
        var patient = next(1, 100, 0);
        c.pass(200 * MILLI);
        assertThat(hasty.toCompletableFuture().getNow(null))
                .extracting("failure.reason")
                .isEqualTo(Failure.Reason.DEADLINE);
        assertThat(c.await(first)).isInstanceOf(Result.Failed.class);
        c.heal();
        assertThat(c.done(patient).first()).isPositive();
    }
}
