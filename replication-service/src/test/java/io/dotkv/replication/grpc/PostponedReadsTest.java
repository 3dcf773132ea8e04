package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.simulated.SimulatedTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PostponedReadsTest {
    private static final long SECOND = 1_000_000_000;

    private final SimulatedTime time = new SimulatedTime(1);
    private final MemoryAccount replies = new MemoryAccount(1 << 20);
    private final List<String> events = new ArrayList<>();
    private boolean isReading = true;
    private final PostponedReads reads = new PostponedReads(replies, time, () -> isReading);

    @Test
    void readsRunOneAtATimeUntilEachHasRoom() {
        PostponedReads.Postponed first = add("first", 60);
        PostponedReads.Postponed second = add("second", 60);
        time.runFor(SECOND);
        assertThat(events).containsExactly("first runs");
        assertThat(replies.heldBytes()).isPositive();

        reads.add(first, 50 * SECOND);
        time.runFor(SECOND);
        reads.remove(second);
        time.runFor(SECOND);
        reads.remove(first);
        time.runFor(100 * SECOND);

        assertThat(events).containsExactly("first runs", "second runs", "first runs");
        assertThat(replies.heldBytes()).isZero();
    }

    @Test
    void anotherClientWaitsForOnlyOneRead() {
        PostponedReads.Postponed first = add("first", 60);
        add("second", 60);
        time.runFor(SECOND);
        var other = replies.new Reservation().growTo(2 << 20);

        reads.remove(first);
        time.runFor(SECOND);

        assertThat(other).isCompleted();
        assertThat(events).containsExactly("first runs");
    }

    @Test
    void aClientThatDoesNotReadReservesNothing() {
        isReading = false;
        add("short", 3);
        add("long", 60);
        time.runFor(10 * SECOND);
        assertThat(replies.heldBytes()).isZero();

        isReading = true;
        reads.proceedIfRead();
        time.runFor(SECOND);

        assertThat(events).containsExactly("short gives up", "long runs");
    }

    @Test
    void aTurnThatComesTooLateIsGivenBack() {
        MemoryAccount.Reservation other = replies.new Reservation();
        other.resize(2 << 20);
        add("late", 3);
        reads.remove(add("cancelled", 60));
        time.runFor(10 * SECOND);

        other.release();
        time.runFor(SECOND);

        assertThat(events).containsExactly("late gives up");
        assertThat(replies.heldBytes()).isZero();
    }

    private PostponedReads.Postponed add(String name, long seconds) {
        var read = new PostponedReads.Postponed() {
            @Override
            public void runAgain() {
                events.add(name + " runs");
            }

            @Override
            public void giveUp() {
                events.add(name + " gives up");
            }
        };
        assertThat(reads.add(read, seconds * SECOND)).isTrue();
        return read;
    }
}
