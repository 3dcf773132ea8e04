package io.dotkv.replication.epoch;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets the polls of several groups share one call to each replica. A poll waits for others for a part of the time that
 * polls take, so a busy cluster gets fewer calls. For the groups of one topology, and on the scheduler of the layer.
 */
final class SharedPolls {
    private static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Scheduler scheduler;
    private final LongSupplier pollNanos;
    private SequencedMap<ReplicaClient, List<Waiting>> waiting = new LinkedHashMap<>();

    private record Waiting(HomeCall.Poll poll, CompletableFuture<Outcome<HomeCall.PollAnswer>> answer) {}

    /** @param pollNanos gives the time that polls take; 0 if there is only one group */
    SharedPolls(Scheduler scheduler, LongSupplier pollNanos) {
        this.scheduler = scheduler;
        this.pollNanos = pollNanos;
    }

    /** @param poll asks only for leases */
    CompletionStage<Outcome<HomeCall.PollAnswer>> call(ReplicaClient replica, HomeCall.Poll poll) {
        if (waiting.isEmpty()) {
            long waitNanos = Math.min(pollNanos.getAsLong() / 4, LONGEST_WAIT_NANOS);
            if (waitNanos == 0) {
                return replica.storage().call(poll);
            }
            scheduler.schedule(this::sendAll, waitNanos);
        }
        Waiting next = new Waiting(poll, new CompletableFuture<>());
        waiting.computeIfAbsent(replica, _ -> new ArrayList<>()).add(next);
        return next.answer;
    }

    private void sendAll() {
        SequencedMap<ReplicaClient, List<Waiting>> due = waiting;
        waiting = new LinkedHashMap<>();
        due.forEach(SharedPolls::send);
    }

    private static void send(ReplicaClient replica, List<Waiting> polls) {
        HomeCall.Poll last = polls.getLast().poll;
        HomeCall.Poll joined = new HomeCall.Poll(
                last.placement(),
                polls.stream().flatMap(each -> each.poll.requests().stream()).toList(),
                polls.stream()
                        .flatMap(each -> each.poll.avoided().stream())
                        .distinct()
                        .toList(),
                0,
                last.deadlineNanos());
        ReplicaClient.onEnd(replica.storage().call(joined), outcome -> {
            int from = 0;
            for (Waiting each : polls) {
                int to = from + each.poll.requests().size();
                each.answer.complete(partOf(outcome, from, to));
                from = to;
            }
        });
    }

    private static Outcome<HomeCall.PollAnswer> partOf(Outcome<HomeCall.PollAnswer> outcome, int from, int to) {
        return outcome.map(all ->
                new HomeCall.PollAnswer(all.promises().subList(from, to), all.avoided(), all.isStopping(), all.life()));
    }
}
