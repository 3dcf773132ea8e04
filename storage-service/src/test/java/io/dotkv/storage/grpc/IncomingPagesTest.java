package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.InProcess.MILLI;
import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.RowPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class IncomingPagesTest {
    private static final Outcome<RowPage> PAGE = Outcome.done(new RowPage(List.of(), true, Map.of()));

    private final SimulatedTime time = new SimulatedTime(1);
    private final ByteBudget memory = new ByteBudget(2L * RowPage.FULL_BYTES);
    private final IncomingPages pages = new IncomingPages(memory, time);
    private final List<CompletableFuture<Outcome<RowPage>>> sent = new ArrayList<>();

    @Test
    void callsBeyondTheMemoryAreSentInOrderAsOthersEnd() {
        var calls = Stream.generate(() -> fetch(pages)).limit(4).toList();
        assertThat(sent).hasSize(2);

        answer(0);
        assertThat(sent).hasSize(3);
        answer(2);
        assertThat(calls).extracting(CompletableFuture::isDone).containsExactly(true, false, true, false);

        answer(1);
        answer(3);
        assertThat(calls).allMatch(call -> call.join().equals(PAGE));
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void aStorageThatHangsWithAllTheMemoryHoldsUpNoOther() {
        var _ = Stream.generate(() -> fetch(pages)).limit(2).toList();
        IncomingPages other = new IncomingPages(memory, time);
        var calls = List.of(fetch(other), fetch(other));
        assertThat(sent).hasSize(3);

        answer(2);
        answer(3);
        assertThat(calls).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aCallThatIsCancelledOrExpiresWhileItWaitsIsNeverSent() {
        var calls = Stream.generate(() -> fetch(pages)).limit(4).toList();
        calls.get(2).cancel(false);
        time.runFor(2 * SECOND);
        assertThat(calls.get(3).getNow(PAGE))
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused -> assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.EXPIRED));

        calls.forEach(call -> call.cancel(false));
        time.runFor(MILLI);
        assertThat(sent).hasSize(2).allMatch(CompletableFuture::isCancelled);
        assertThat(memory.heldBytes()).isZero();
    }

    private CompletableFuture<Outcome<RowPage>> fetch(IncomingPages from) {
        return from.fetch(
                        () -> {
                            sent.add(new CompletableFuture<>());
                            return sent.getLast();
                        },
                        SECOND)
                .toCompletableFuture();
    }

    private void answer(int call) {
        sent.get(call).complete(PAGE);
        time.runFor(MILLI);
    }
}
