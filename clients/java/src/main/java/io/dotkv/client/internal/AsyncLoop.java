package io.dotkv.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Makes calls one after the other, in constant space however many they are. A cancellation reaches the current one. */
public final class AsyncLoop {
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final Supplier<CompletableFuture<Boolean>> step;
    private volatile CompletableFuture<Boolean> current = CompletableFuture.completedFuture(true);

    private AsyncLoop(Supplier<CompletableFuture<Boolean>> step) {
        this.step = step;
    }

    /** Repeats a step until it yields false or fails, and then yields what {@code end} supplies. */
    public static <T> CompletableFuture<T> repeat(Supplier<CompletableFuture<Boolean>> step, Supplier<T> end) {
        AsyncLoop loop = new AsyncLoop(step);
        var unused = loop.result.whenComplete((value, thrown) -> loop.current.cancel(false));
        loop.run();
        return Stages.map(loop.result, done -> end.get());
    }

    private void run() {
        try {
            while (!result.isDone() && current.isDone()) {
                if (!current.join()) {
                    result.complete(true);
                    return;
                }
                current = step.get();
            }
        } catch (RuntimeException failed) {
            result.completeExceptionally(Stages.causeOf(failed));
        }
        if (result.isDone()) {
            current.cancel(false);
        } else {
            var unused = current.whenComplete((more, thrown) -> run());
        }
    }
}
