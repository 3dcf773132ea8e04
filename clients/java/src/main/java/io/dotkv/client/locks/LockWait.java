package io.dotkv.client.locks;

import com.google.common.collect.Comparators;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a lock, through outages of any length: a lease that ends meanwhile is replaced. Only the first grant must
 * succeed, so that a wrong endpoint is reported. However the wait ends without handing out the lock, its lease is
 * revoked.
 *
 * <p>Threading: its steps follow one another; any thread may cancel the result.
 */
final class LockWait<T> {
    /** For so long a node holds one call. A node that falls silent is noticed that much later. */
    private static final Duration LONGEST_CALL = Duration.ofSeconds(10);

    private static final long PAUSE_MILLIS = 50;

    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private final Caller caller;
    private final String name;
    private final Duration patience;
    private final LockOptions options;
    private final Duration margin;
    private final Function<Optional<HeldLock>, T> form;
    private volatile @Nullable KeptLease lease;
    private volatile Future<?> call = CompletableFuture.completedFuture(true);
    private volatile @Nullable T handedOut;
    private boolean isWaiting;
    private boolean isInOutage;

    /** @param form makes the result; a stage that did so could be cancelled while the lock is on its way */
    LockWait(Caller caller, String name, Duration patience, LockOptions options, Function<Optional<HeldLock>, T> form) {
        this.caller = caller;
        this.name = name;
        this.patience = patience;
        this.options = options;
        this.margin = options.margin();
        this.form = form;
    }

    CompletionStage<T> start() {
        var unused = result.whenComplete((value, thrown) -> {
            if (value == null || !value.equals(handedOut)) {
                abandon();
            }
        });
        ask();
        return result;
    }

    private void abandon() {
        call.cancel(false);
        KeptLease present = lease;
        if (present != null) {
            var unused = present.revoke();
        }
    }

    private void ask() {
        if (result.isDone()) {
            return;
        }
        KeptLease present = lease;
        CompletionStage<KeptLease> leased = present == null || present.hasEnded()
                ? KeptLease.grant(caller, options.ttl())
                : CompletableFuture.completedFuture(present);
        var unused = leased.thenCompose(this::claim)
                .exceptionallyCompose(this::outlast)
                .exceptionally(thrown -> result.completeExceptionally(Stages.causeOf(thrown)));
    }

    /** The first call does not wait, so that the listener is told of the holders. */
    private CompletionStage<Boolean> claim(KeptLease present) {
        lease = present;
        Duration wait = isWaiting ? Comparators.min(left(), LONGEST_CALL) : Duration.ZERO;
        CompletableFuture<LockResult> answer = new AsyncLeases(caller.withRetry(Retry.ROUNDS))
                .lock(present.id(), name, wait, options)
                .toCompletableFuture();
        call = answer;
        if (result.isDone()) {
            abandon();
        }
        return answer.thenCompose(told -> {
            isInOutage = false;
            return told.isAcquired() ? acquired(present, told.token().getAsLong()) : held(present, told.holders());
        });
    }

    private CompletionStage<Boolean> acquired(KeptLease present, long token) {
        if (present.hasEnded()) {
            return askIn(PAUSE_MILLIS);
        }
        CompletionStage<?> fresh =
                present.remaining().compareTo(margin) > 0 ? CompletableFuture.completedFuture(true) : present.renew();
        return fresh.thenApply(done -> end(Optional.of(new HeldLock(caller, present, name, token, margin).start())));
    }

    private CompletionStage<Boolean> held(KeptLease present, List<LockHolder> holders) {
        if (!hasTime()) {
            return tell(() -> options.listener().gaveUp(holders))
                    .thenCompose(done -> present.release(name))
                    .thenApply(done -> end(Optional.empty()));
        } else if (isWaiting) {
            return askIn(PAUSE_MILLIS);
        }
        isWaiting = true;
        return tell(() -> options.listener().waiting(holders)).thenCompose(done -> askIn(0));
    }

    private CompletionStage<Boolean> outlast(Throwable thrown) {
        KeptLease present = lease;
        if (present == null
                || !(Stages.causeOf(thrown) instanceof DotKvException failure)
                || failure.reason().equals("CLIENT_CLOSED")) {
            return CompletableFuture.failedFuture(thrown);
        }
        boolean hasEnded = present.endedBy(failure);
        if (!hasTime() || (failure instanceof RefusedException && !hasEnded)) {
            return CompletableFuture.failedFuture(thrown);
        } else if (hasEnded || isInOutage) {
            return askIn(PAUSE_MILLIS);
        }
        isInOutage = true;
        return tell(() -> options.listener().unavailable(failure)).thenCompose(done -> askIn(PAUSE_MILLIS));
    }

    private boolean end(Optional<HeldLock> lock) {
        T value = form.apply(lock);
        handedOut = value;
        return result.complete(value);
    }

    /** Unlike the timers of the client, this one also fires after a close, so the wait always ends. */
    private CompletionStage<Boolean> askIn(long millis) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(this::ask);
        return CompletableFuture.completedFuture(true);
    }

    private CompletionStage<?> tell(Runnable notice) {
        return CompletableFuture.runAsync(notice, caller.executor());
    }

    private Duration left() {
        return patience.minusNanos(System.nanoTime() - startNanos);
    }

    private boolean hasTime() {
        return left().compareTo(Duration.ZERO) > 0;
    }
}
