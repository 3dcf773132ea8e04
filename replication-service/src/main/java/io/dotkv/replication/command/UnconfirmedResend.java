package io.dotkv.replication.command;

import com.google.common.collect.Lists;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Brings the unconfirmed writes of a key from its home to a majority, and tells the home. It stands in for a pull, so
 * it sends them without an epoch. Any thread.
 *
 * @param replicas those of the key, including the home
 */
record UnconfirmedResend(ReplicaClient home, List<ReplicaClient> replicas, Topology topology, long deadlineNanos) {
    /** Tries once, for this write and the earlier ones. Completes when a majority has them, or all calls have ended. */
    CompletableFuture<Void> upTo(KeyDot write) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        home.callHome(new HomeCall.FetchUnconfirmed(topology.placement(), write, deadlineNanos), outcome -> {
            List<ReplicaClient> others = replicas.stream()
                    .filter(each -> !each.equals(home) && each.responds())
                    .toList();
            if (outcome instanceof Outcome.Done<Optional<PackedWrites>>(Optional<PackedWrites> writes)
                    && writes.isPresent()
                    && !others.isEmpty()) {
                send(writes.get(), others, ended);
            } else {
                ended.complete(null);
            }
        });
        return ended;
    }

    private void send(PackedWrites writes, List<ReplicaClient> others, CompletableFuture<Void> ended) {
        long placement = topology.placement();
        AtomicInteger needed = new AtomicInteger(replicas.size() / 2 + (replicas.contains(home) ? 0 : 1));
        AtomicInteger unanswered = new AtomicInteger(others.size());
        for (ReplicaClient other : others) {
            other.applyAll(new Requests.ApplyAll(placement, writes, deadlineNanos), outcome -> {
                if (counts(outcome) && needed.decrementAndGet() == 0) {
                    home.confirmed(
                            placement, Lists.transform(writes.all(), each -> KeyDot.of(each.delta())), deadlineNanos);
                    ended.complete(null);
                } else if (unanswered.decrementAndGet() == 0) {
                    ended.complete(null);
                }
            });
        }
    }

    /** After a newer {@linkplain Confirmation#fence fence}, a replica that has confirmed may have lost its disk. */
    private boolean counts(Outcome<Confirmation> outcome) {
        return outcome instanceof Outcome.Done<Confirmation>(Confirmation confirmation)
                && confirmation.fence() <= topology.agreement().state().version();
    }
}
