package io.dotkv.storage.collection.calls;

import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.assigned.ShardCall;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Stops the commands of a storage whose node is about to stop being the home. At first, only the programs that hold
 * latches go on. When these have ended, the storage is drained, and runs no command at all.
 *
 * <p>A drain and each command name the version of the layout under which they were sent, here called {@code placement}.
 * A drain concerns the commands of its version or an earlier one. It has a lease, and ends unless {@link #drain} is
 * called again in time. But once the storage has a newer layout, it keeps refusing these commands, because their
 * senders have missed the move.
 *
 * <p>Commands in epochs have their own handover. A drain stops them only at a storage that has lately run others too,
 * because it cannot tell whose latches it waits for.
 *
 * <p>Any thread.
 */
final class HomeDrain {

    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    private static final long LATELY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Drain(long placement, long untilNanos, boolean isDrained) {}

    private final Clock clock;
    private final AtomicReference<@Nullable Drain> latest = new AtomicReference<>();
    private volatile long withoutEpochNanos;

    HomeDrain(Clock clock) {
        this.clock = clock;
        this.withoutEpochNanos = clock.monotonicNanos() - LATELY_NANOS;
    }

    /** Whether a call of commands is refused because the home moves. Latches can always be renewed and released. */
    boolean refuses(StorageState state, Requests.Execute request) {
        if (request.mode().epoch().isNone()
                && !LatchRequest.keepsOrReleases(request.requests().getFirst())) {
            withoutEpochNanos = clock.monotonicNanos();
        }
        return latest.get() != null
                && !request.requests().stream().allMatch(LatchRequest::keepsOrReleases)
                && refuses(state, request.placement(), request.holder());
    }

    boolean refuses(StorageState state, HomeCall.Commit commit) {
        return refuses(state, commit.placement(), commit.holder());
    }

    private boolean refuses(StorageState state, long placement, long holder) {
        Drain drain = latest.get();
        if (drain == null || placement > drain.placement || !hasCommandsWithoutEpoch()) {
            return false;
        }
        return state.placement() > drain.placement
                || (isLeased(drain) && (drain.isDrained || !hasLatch(state, holder)));
    }

    private boolean hasCommandsWithoutEpoch() {
        return clock.monotonicNanos() - withoutEpochNanos < LATELY_NANOS;
    }

    private boolean isLeased(Drain drain) {
        return clock.monotonicNanos() - drain.untilNanos < 0;
    }

    static boolean hasLatch(StorageState state, long holder) {
        return holder != 0
                && state.held().stream()
                        .anyMatch(replica -> replica.holds().latches().isAnyHeldBy(holder));
    }

    /**
     * Begins a drain under a version of the layout, or renews its lease. Completes with true if the storage is drained,
     * and the changes of all its commands are durable.
     */
    CompletionStage<Boolean> drain(StorageState state, long placement) {
        lease(placement, false);
        if (!hasCommandsWithoutEpoch()) {
            return CompletableFuture.completedFuture(true);
        }
        return afterAllShards(state).thenCompose(isFlushed -> {
            if (!isFlushed
                    || state.held().stream()
                            .anyMatch(replica -> replica.holds().latches().isAnyHeld())) {
                return CompletableFuture.completedFuture(false);
            }
            lease(placement, true);
            // The last program may have written and released its keys after the first wait for the shards.
            return afterAllShards(state);
        });
    }

    private void lease(long placement, boolean isDrained) {
        latest.updateAndGet(before -> before != null && before.placement > placement
                ? before
                : new Drain(
                        placement,
                        clock.monotonicNanos() + LEASE_NANOS,
                        isDrained
                                || (before != null
                                        && before.placement == placement
                                        && before.isDrained
                                        && isLeased(before))));
    }

    /** Completes with true when all that the shards have staged so far is durable. */
    static CompletionStage<Boolean> afterAllShards(StorageState state) {
        CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
        for (List<Replica> ofShard : state.byShard(state.held()).values()) {
            if (!ofShard.isEmpty()) {
                StorageState.Found found = state.found(ofShard.getFirst());
                ShardCall<Boolean> barrier = ShardCall.changing(found, 0, () -> Outcome.done(true), _ -> {})
                        .overtakingNothing();
                found.shard().submit(barrier);
                all = all.thenCombine(barrier.answer(), (others, one) -> others && one instanceof Outcome.Done);
            }
        }
        return all;
    }
}
