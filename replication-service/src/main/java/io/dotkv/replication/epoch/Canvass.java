package io.dotkv.replication.epoch;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * One question to the replicas of a group. It waits for no replica that does not respond, and only briefly for the rest
 * once the answers suffice. On the scheduler of the layer.
 */
final class Canvass<T> {

    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int LOOKS_FOR_THE_REST = 2;

    private final HomeGroup group;
    private final Scheduler scheduler;
    private final Predicate<Canvass<T>> suffices;
    private final List<Outcome<T>> outcomes;
    private final CompletableFuture<Canvass<T>> ended = new CompletableFuture<>();
    private Scheduler.Cancellable alarm = () -> {};
    private long awaited;
    private long required;
    private long looksLeft = PATIENCE_NANOS / LOOK_NANOS;

    /** @param suffices is asked after each answer but the last */
    Canvass(HomeGroup group, Scheduler scheduler, Predicate<Canvass<T>> suffices) {
        this.group = group;
        this.scheduler = scheduler;
        this.suffices = suffices;
        this.outcomes = new ArrayList<>(Collections.nCopies(group.replicas().size(), Outcome.unknown("no answer")));
    }

    /** Lets the question end when this replica does not respond, because the others cannot answer without it. */
    Canvass<T> requiring(int replica) {
        required |= 1L << replica;
        return this;
    }

    /** Makes one call at each replica of a set. These calls do not count against the limits of requests. */
    CompletionStage<Canvass<T>> call(long replicas, IntFunction<StorageCall<T>> call) {
        return ask(replicas, replica -> group.replicas().get(replica).storage().call(call.apply(replica)));
    }

    CompletionStage<Canvass<T>> ask(long replicas, IntFunction<CompletionStage<Outcome<T>>> question) {
        awaited = replicas;
        look();
        for (long left = awaited; left != 0; left &= left - 1) {
            int replica = Long.numberOfTrailingZeros(left);
            ReplicaClient.onEnd(question.apply(replica), outcome -> scheduler.execute(() -> take(replica, outcome)));
        }
        return ended;
    }

    private void take(int replica, Outcome<T> outcome) {
        if (ended.isDone()) {
            return;
        }
        outcomes.set(replica, outcome);
        awaited &= ~(1L << replica);
        if (awaited == 0) {
            alarm.cancel();
            ended.complete(this);
        } else if (suffices.test(this)) {
            looksLeft = Math.min(looksLeft, LOOKS_FOR_THE_REST);
        }
    }

    private void look() {
        long responding = group.responding();
        awaited &= (required & ~responding) == 0 ? responding : 0;
        if (awaited == 0 || --looksLeft <= 0) {
            ended.complete(this);
        } else {
            alarm = scheduler.schedule(this::look, LOOK_NANOS);
        }
    }

    Optional<T> answerOf(int replica) {
        return outcomes.get(replica) instanceof Outcome.Done<T>(T value) ? Optional.of(value) : Optional.empty();
    }

    /** The set of the replicas that have done what they were asked. */
    long answered() {
        return group.which(replica -> outcomes.get(replica) instanceof Outcome.Done);
    }

    /**
     * Whether a replica without an answer is merely slow, and not gone or unable to serve. A guest from another region
     * takes no replica for gone, because its own link is the likelier cause. So it never replaces a silent home.
     */
    boolean isSlow(int replica) {
        return (group.topology().isGuest() || group.replicas().get(replica).responds())
                && (!(outcomes.get(replica) instanceof Outcome.Refused<T>(Refusal refusal))
                        || refusal.reason() == Refusal.Reason.OVERLOADED
                        || refusal.reason() == Refusal.Reason.EXPIRED
                        || refusal.reason() == Refusal.Reason.UNREACHABLE);
    }
}
