package io.dotkv.client.internal;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Asks again and again, until an answer is enough. Cancelling the result ends it. */
public final class Polling {
    private Polling() {}

    /**
     * The first answer that is enough, or the first failure.
     *
     * @param ask is given the answer before, if there is one
     * @param isEnough may block
     */
    public static <T> CompletableFuture<T> until(
            Caller caller, Duration pause, Function<Optional<T>, CompletableFuture<T>> ask, Predicate<T> isEnough) {
        // The timers of a client end when it is closed. This one goes on, so that the next call fails.
        Executor later = CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS, caller.executor());
        AtomicReference<@Nullable T> last = new AtomicReference<>();
        Function<T, CompletableFuture<Boolean>> goesOn = answer -> {
            last.set(answer);
            return CompletableFuture.supplyAsync(() -> isEnough.test(answer), caller.executor())
                    .thenCompose(enough -> enough
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.supplyAsync(() -> true, later));
        };
        return AsyncLoop.repeat(
                () -> Stages.then(ask.apply(Optional.ofNullable(last.get())), goesOn),
                () -> Objects.requireNonNull(last.get()));
    }
}
