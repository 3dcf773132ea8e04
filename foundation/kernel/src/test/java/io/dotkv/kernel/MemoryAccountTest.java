package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.MemoryAccount.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class MemoryAccountTest {
    private final HeapPool pool = new HeapPool(1_000);
    private final MemoryAccount account = pool.account(100);
    private final ByteBudget other = pool.budget(1_000);

    @Test
    void waitsEndInTheirOrderAndACancelledOneTakesNothing() {
        Reservation first = account.new Reservation();
        Reservation second = account.new Reservation();
        assertThat(first.tryGrowTo(101)).isTrue();
        account.new Reservation().growTo(500).cancel(false);
        CompletableFuture<Void> large = second.growTo(200);
        CompletableFuture<Void> small = account.new Reservation().growTo(1);

        first.release();
        assertThat(List.of(large.isDone(), small.isDone())).containsExactly(true, false);
        second.release();
        assertThat(small).isCompleted();
        assertThat(account.heldBytes()).isEqualTo(1);
    }

    @Test
    void inAFullPoolNewReservationsWaitBeyondAnEighthAndOthersGrow() {
        other.add(1_000);
        Reservation first = account.new Reservation();
        assertThat(first.tryGrowTo(13)).isTrue();

        CompletableFuture<Void> second = account.new Reservation().growTo(1);

        assertThat(first.tryGrowTo(50)).isTrue();
        assertThat(first.isInTheWay()).isTrue();
        assertThat(second).isNotDone();
        other.release(1_000);
        pool.wake();
        assertThat(second).isCompleted();
    }

    @RepeatedTest(200)
    void requestsThatGrowInStepsAllEndAndExceedTheLimitByOneAtMost(RepetitionInfo seed) {
        SplittableRandom random = new SplittableRandom(seed.getCurrentRepetition());
        List<Reservation> ready = new ArrayList<>();
        int ended = 0;
        while (ready.size() < 50) {
            ready.add(account.new Reservation());
        }
        while (!ready.isEmpty()) {
            other.add(random.nextInt(900, 1_100) - other.heldBytes());
            Reservation next = ready.remove(random.nextInt(ready.size()));
            if (next.bytes() >= 1 + random.nextInt(130)) {
                next.release();
                ended++;
            } else {
                var _ = next.growTo(next.bytes() + 1 + random.nextInt(20)).thenRun(() -> ready.add(next));
            }
            assertThat(account.heldBytes()).isLessThanOrEqualTo(100 + 150);
        }

        assertThat(ended).isEqualTo(50);
        assertThat(account.heldBytes()).isZero();
    }
}
