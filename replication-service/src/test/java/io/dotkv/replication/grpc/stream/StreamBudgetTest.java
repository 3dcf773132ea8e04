package io.dotkv.replication.grpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.AnswerSpace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamBudgetTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000L;

    private final SimulatedTime time = new SimulatedTime(1);
    private final StreamBudget budget = new StreamBudget(4 * MIB, time, time);
    private final List<StreamBudget.Share> streams =
            Stream.generate(() -> budget.new Share()).limit(5).toList();

    private List<CompletableFuture<Boolean>> allReserve() {
        return streams.stream().map(each -> each.reserve(MIB)).toList();
    }

    @Test
    void largeAnswersWaitTheirTurnAndSmallOnesPass() {
        List<CompletableFuture<Boolean>> answers = allReserve();
        assertThat(answers).extracting(each -> each.getNow(false)).containsExactly(true, true, true, false, false);
        assertThat(budget.new Share().reserve(ByteBudget.SMALL_BYTES)).isCompletedWithValue(true);

        streams.getFirst().release();

        assertThat(answers.get(3)).isCompletedWithValue(true);
        assertThat(answers.get(4)).isNotDone();
        assertThat(streams.get(3).reserve(MIB)).as("what it holds").isCompletedWithValue(true);
        assertThat(budget.heldBytes()).isEqualTo(3 * MIB);
    }

    @Test
    void waitersAreRefusedBehindAnswersThatDoNotMoveAndAreServedWhenTheyComeAgain() {
        List<CompletableFuture<Boolean>> answers = allReserve();
        time.runFor(4 * SECOND);
        assertThat(answers.get(3)).isNotDone();
        time.runFor(2 * SECOND);
        assertThat(answers.subList(3, 5)).extracting(CompletableFuture::join).containsOnly(false);
        assertThat(budget.new Share().reserve(MIB)).isCompletedWithValue(true);
        assertThat(budget.new Share().reserve(MIB)).isNotDone();
    }

    @Test
    void smallAnswersNeedSpaceWhileManyAreUnsent() {
        streams.get(0).sending(StreamBudget.BACKLOG_BYTES + MIB);

        assertThat(streams.get(1).reserve(4_000)).isCompletedWithValue(true);
        assertThat(budget.heldBytes()).isEqualTo(4_000);
        streams.get(0).close();
        assertThat(streams.get(1).backlog()).isEqualTo(AnswerSpace.Backlog.LOW);
    }

    @Test
    void anAnswerAboveTheLimitPassesBesideAStuckOne() {
        assertThat(streams.get(0).reserve(MIB)).isCompletedWithValue(true);
        assertThat(streams.get(1).reserve(20 * MIB)).isCompletedWithValue(true);
        assertThat(streams.get(2).reserve(MIB)).isNotDone();
    }

    @Test
    void aClosedStreamHoldsNothingAndGetsNothing() {
        List<CompletableFuture<Boolean>> answers = allReserve();
        streams.reversed().forEach(StreamBudget.Share::close);
        assertThat(answers.getLast()).isCompletedWithValue(false);
        assertThat(streams.getFirst().reserve(MIB)).isCompletedWithValue(false);
        assertThat(budget.heldBytes()).isZero();
    }
}
