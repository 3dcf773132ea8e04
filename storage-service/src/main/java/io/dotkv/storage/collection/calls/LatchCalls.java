package io.dotkv.storage.collection.calls;

import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hold.Latches;
import io.dotkv.storage.replica.store.NotServedException;
import org.jspecify.annotations.Nullable;

/** Carries out the requests on latches. These requests read no row, so any thread may run them. */
final class LatchCalls {
    private LatchCalls() {}

    /**
     * Returns the reply that {@link LatchRequest.Action} describes, or null if the request has to wait for its latch.
     *
     * @throws NotServedException if too many latches are held
     */
    static @Nullable Reply run(LatchRequest request, long holder, StorageState.Found found) {
        Key key = request.key();
        Latches latches = found.replica().holds().latches();
        Clock clock = found.shard().clock();
        long nowNanos = clock.monotonicNanos();
        return switch (request.action()) {
            case ACQUIRE -> latches.take(key, holder, nowNanos) ? Reply.of(clock.wallMillis()) : null;
            case TRY_ACQUIRE ->
                latches.take(key, holder, nowNanos) ? Reply.of(found.state().shardCount()) : Reply.NIL;
            case RENEW -> Reply.of(latches.renew(key, holder, request.note(), nowNanos));
            case RELEASE -> {
                latches.release(key, holder);
                yield Reply.OK;
            }
        };
    }
}
