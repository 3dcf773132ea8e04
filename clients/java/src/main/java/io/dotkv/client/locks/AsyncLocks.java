package io.dotkv.client.locks;

import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.proto.strict.v1.GetHoldersRequest;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * {@link Locks} with stages in place of blocking. They complete on the client's I/O thread. Any thread.
 *
 * <p>A wait ends, and leaves nothing held, when its {@code toCompletableFuture()} is cancelled or completed otherwise,
 * as by {@code orTimeout}. Stages that depend on it do not pass a cancellation on.
 */
public final class AsyncLocks {
    private final Caller caller;

    AsyncLocks(Caller caller) {
        this.caller = caller;
    }

    public CompletionStage<HeldLock> lock(String name) {
        return lock(name, LockOptions.DEFAULT);
    }

    /** See {@link Locks#lock(String, LockOptions)}. */
    public CompletionStage<HeldLock> lock(String name, LockOptions options) {
        return new LockWait<HeldLock>(caller, name, Attempts.FOR_EVER, options, Optional::orElseThrow).start();
    }

    public CompletionStage<Optional<HeldLock>> tryLock(String name) {
        return tryLock(name, Duration.ZERO);
    }

    public CompletionStage<Optional<HeldLock>> tryLock(String name, Duration wait) {
        return tryLock(name, wait, LockOptions.DEFAULT);
    }

    /** See {@link Locks#tryLock(String, Duration, LockOptions)}. */
    public CompletionStage<Optional<HeldLock>> tryLock(String name, Duration wait, LockOptions options) {
        return new LockWait<Optional<HeldLock>>(caller, name, wait, options, lock -> lock).start();
    }

    /** See {@link Locks#holders}. */
    public CompletionStage<List<LockHolder>> holders(String name) {
        GetHoldersRequest request = GetHoldersRequest.newBuilder()
                .setNameBytes(StrictRows.name(name))
                .build();
        return Stages.map(
                caller.call(Call.read(LockServiceGrpc.getGetHoldersMethod(), request)
                        .about(StrictRows.ofLock(name))),
                answer -> LockHolder.of(answer.getHoldersList()));
    }

    /** See {@link Locks#leases}. */
    public AsyncLeases leases() {
        return new AsyncLeases(caller);
    }
}
