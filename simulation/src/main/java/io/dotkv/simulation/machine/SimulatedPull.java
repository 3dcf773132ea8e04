package io.dotkv.simulation.machine;

import io.dotkv.simulation.history.TraceText;
import io.dotkv.storage.api.PullMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one pull on a connection. The puller takes them one after the other. Within a region the server waits
 * until each is taken. Across a link it sends some ahead, as the flow control of gRPC lets it. One thread.
 */
final class SimulatedPull {
    private static final int AHEAD_ON_A_LINK = 64;

    private final SimulatedConnection through;
    private final long call;
    private final Function<PullMessage, CompletionStage<?>> taker;

    /** At the server: the messages for which it has not waited yet. */
    private final Deque<CompletableFuture<Boolean>> underWay = new ArrayDeque<>();

    /** At the puller: completes when it has taken all that has arrived, and fails with the first refusal. */
    private CompletionStage<?> arrived = CompletableFuture.completedFuture(true);

    SimulatedPull(SimulatedConnection through, long call, Function<PullMessage, CompletionStage<?>> taker) {
        this.through = through;
        this.call = call;
        this.taker = taker;
    }

    /** Completes when the server may send the next message, and fails when the puller or the connection is gone. */
    CompletionStage<?> hand(PullMessage message) {
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        underWay.addLast(taken);
        CompletableFuture<Boolean> awaited = underWay.size() > (through.crossesALink() ? AHEAD_ON_A_LINK : 0)
                ? underWay.removeFirst()
                : CompletableFuture.completedFuture(true);
        through.serve(call, why -> {
            CancellationException broken = new CancellationException(why);
            List.copyOf(underWay).forEach(each -> each.completeExceptionally(broken));
            awaited.completeExceptionally(broken);
        });
        through.toClient("pull brings " + TraceText.of(message), () -> {
            if (through.isWaiting(call)) {
                arrived = arrived.thenCompose(
                        _ -> through.isWaiting(call) ? taker.apply(message) : CompletableFuture.completedFuture(null));
                afterAll(failure -> through.toServer("pull is taken", () -> {
                    if (failure == null) {
                        taken.complete(true);
                    } else {
                        taken.completeExceptionally(failure);
                    }
                }));
            }
        });
        return awaited;
    }

    /** Tells when the puller has taken all that has arrived, and why not if it has refused a message. */
    void afterAll(Consumer<@Nullable Throwable> then) {
        var _ = arrived.whenComplete((_, failure) -> then.accept(failure));
    }
}
