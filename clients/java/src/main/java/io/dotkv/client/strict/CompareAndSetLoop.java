package io.dotkv.client.strict;

import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.data.StrictEntry;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Stages;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One update: reads a key, changes its value, and writes it if the version is still the same. After a conflict it
 * pauses for a random time, so that contenders spread out.
 *
 * <p>Each call has the whole timeout, and no round begins after it. A write with only the rest of the time would turn
 * mere contention into an unknown outcome.
 */
final class CompareAndSetLoop<V> {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int MOST_DOUBLINGS = 7;

    private final CompletableFuture<V> result = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private final AsyncStrict<V> strict;
    private final Caller caller;
    private final String key;
    private final Function<? super Optional<V>, ? extends V> change;

    CompareAndSetLoop(
            AsyncStrict<V> strict, Caller caller, String key, Function<? super Optional<V>, ? extends V> change) {
        this.strict = strict;
        this.caller = caller;
        this.key = key;
        this.change = change;
    }

    CompletionStage<V> start() {
        round(0);
        return result;
    }

    private void round(int conflicts) {
        var unused = strict.get(key)
                .thenComposeAsync(this::write, caller.executor())
                .thenAccept(written -> written.ifPresentOrElse(result::complete, () -> conflict(conflicts + 1)))
                .exceptionally(thrown -> {
                    result.completeExceptionally(Stages.causeOf(thrown));
                    return null;
                });
    }

    /** The new value, if it was written. */
    private CompletionStage<Optional<V>> write(Optional<StrictEntry<V>> read) {
        V value = Objects.requireNonNull(change.apply(read.map(StrictEntry::value)), "the new value is null");
        if (result.isDone()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        StrictOptions unchanged =
                StrictOptions.ifVersion(read.map(StrictEntry::version).orElse(0L));
        return strict.put(
                        key,
                        value,
                        read.flatMap(StrictEntry::ttl).map(unchanged::withTtl).orElse(unchanged))
                .thenApply(put -> put.isApplied() ? Optional.of(value) : Optional.empty());
    }

    private void conflict(int conflicts) {
        long pauseNanos =
                ThreadLocalRandom.current().nextLong(FIRST_PAUSE_NANOS << Math.min(conflicts - 1, MOST_DOUBLINGS));
        if (System.nanoTime() - startNanos + pauseNanos >= caller.timeout().toNanos()) {
            result.completeExceptionally(new NotAppliedException(
                    "others changed the key during each of " + conflicts + " attempts; nothing was changed.",
                    ErrorCode.ABORTED,
                    "CONTENDED",
                    null));
        } else if (!result.isDone()) {
            // Unlike the timers of the client, this one also fires after a close, so the update always ends.
            CompletableFuture.delayedExecutor(pauseNanos, TimeUnit.NANOSECONDS, caller.executor())
                    .execute(() -> round(conflicts));
        }
    }
}
