package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {
    private final ByteBudget room = new ByteBudget(100_000);

    @Test
    void largeAnswersFitUntilTheRoomIsFull() {
        assertThat(room.tryTakeAnswer(60_000)).isTrue();
        assertThat(room.tryTakeAnswer(60_000)).isFalse();
        assertThat(room.tryTakeAnswer(40_000)).isTrue();
    }

    @Test
    void aSmallAnswerAlwaysFits() {
        assertThat(room.tryTakeAnswer(100_000)).isTrue();
        assertThat(room.tryTakeAnswer(1_000)).isTrue();
        assertThat(room.tryTakeAnswer(20_000)).isFalse();
    }

    @Test
    void anAnswerLargerThanTheRoomFitsWhenNoOtherWaits() {
        assertThat(room.tryTakeAnswer(200_000)).isTrue();
        assertThat(room.tryTakeAnswer(20_000)).isFalse();
    }

    @Test
    void whatWasGivenBackIsRoomAgain() {
        assertThat(room.tryTakeAnswer(100_000)).isTrue();
        room.release(100_000);
        assertThat(room.tryTakeAnswer(100_000)).isTrue();
    }

    @Test
    void aStrictAttemptIsRefusedEvenAloneAndCountsNothing() {
        assertThat(room.tryTake(100_001)).isFalse();
        assertThat(room.heldBytes()).isZero();
        assertThat(room.tryTake(100_000)).isTrue();
        assertThat(room.tryTake(1)).isFalse();
    }

    @Test
    void theOnlyHolderGrowsBeyondTheLimit() {
        room.add(90_000);
        assertThat(room.tryTake(20_000, 89_999)).isFalse();
        assertThat(room.tryTake(20_000, 90_000)).isTrue();
        assertThat(room.isExceeded()).isTrue();
    }

    @Test
    void aShareIsSmallByAllThatItHoldsAndReleasesOnlyItsOwnBytes() {
        room.add(100_000);
        ByteBudget.Share share = room.new Share();
        assertThat(share.grow(ByteBudget.SMALL_BYTES)).isTrue();
        assertThat(share.grow(1)).isFalse();
        share.release();
        share.release();
        assertThat(room.heldBytes()).isEqualTo(100_000);
    }
}
