package io.dotkv.storage.collection.calls;

import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hold.Latches;
import io.dotkv.storage.replica.EpochAcceptor;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.NotServedException;
import org.jspecify.annotations.Nullable;

/** Carries out the requests on latches. These requests read no row, so any thread may run them. */
final class LatchCalls {
    private LatchCalls() {}

    /**
     * Carries out one request, and returns its reply. The reply depends on the action:
     *
     * <ul>
     *   <li>{@code ACQUIRE} replies with the wall time of this replica, in milliseconds. A program uses that time so
     *       that all its commands see the same time. If another holder has the latch, this method returns null, and the
     *       request has to wait.
     *   <li>{@code TRY_ACQUIRE} replies with the number of shards of this storage. If another holder has the latch,
     *       the reply is nil, and nothing waits.
     *   <li>{@code RENEW} extends the holder's lease, stores the request's note on the latch, and replies with an empty
     *       string. A <i>note</i> is data that waiting programs pass on to detect a deadlock. If another holder has the
     *       latch, nothing changes, and the reply is that holder's note, which can be empty. If nobody has the latch,
     *       nothing changes, and the reply is empty.
     *   <li>{@code RELEASE} replies OK, even if the holder did not have the latch.
     * </ul>
     *
     * @throws NotServedException if too many latches are held
     */
    static @Nullable Reply run(LatchRequest request, long holder, StorageState.Found found) {
        Key key = request.key();
        Latches latches = found.replica().holds().latches();
        Clock clock = found.shard().clock();
        long nowNanos = clock.monotonicNanos();
        return switch (request.action()) {
            case ACQUIRE -> latches.take(key, holder, nowNanos) ? Reply.of(CommandSteps.commandMillis(found)) : null;
            case TRY_ACQUIRE ->
                latches.take(key, holder, nowNanos) ? Reply.of(found.state().shardCount()) : Reply.NIL;
            case RENEW -> Reply.of(latches.renew(key, holder, request.note(), nowNanos));
            case RELEASE -> {
                latches.release(key, holder);
                yield Reply.OK;
            }
        };
    }

    /**
     * The epoch shows that a replica has neither restarted nor handed its commands over since they took their latches.
     */
    static long check(StorageState state, HomeCall.CheckLatches call, Clock clock) {
        Actor own = state.actor();
        long leastNanos = Long.MAX_VALUE;
        for (PartitionId partition : call.partitions()) {
            Replica replica = state.replicaOf(partition);
            if (own == null
                    || replica == null
                    || replica.epochs().gateFor(call.epoch(), own.node(), clock) == EpochAcceptor.Gate.CLOSED) {
                return 0;
            }
            leastNanos = Math.min(leastNanos, replica.holds().latches().unexpiredNanos(clock.monotonicNanos()));
        }
        return leastNanos;
    }
}
