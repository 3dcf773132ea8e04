package io.dotkv.replication.converge;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One pull: it sends the clocks of the node's replicas to a peer, and applies the answer to the storage, one message
 * after the other. So it holds one message in memory, whatever is missing.
 *
 * <p>What a pull has brought in stays when it breaks off: each message stands for itself, and the storage believes the
 * end of an answer only when it has taken all of it.
 *
 * <p>Answers come on any thread.
 */
public final class Pull {
    /** For one message. They take about as long as its sender waits. */
    private static final int MOST_CALLS = 7;

    private final Storage own;
    private final Storage peer;
    private final Function<PullMessage, CompletionStage<?>> rest;
    private final Consumer<Ended> onEnd;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong messages = new AtomicLong();
    private final Set<PartitionId> deferred = new ConcurrentSkipListSet<>();
    private final Set<PartitionId> withheld = new ConcurrentSkipListSet<>();
    private final Set<PartitionId> unfinished = new ConcurrentSkipListSet<>();
    private volatile Set<PartitionId> withAllWriteIds = Set.of();
    private volatile Set<PartitionId> copied = Set.of();
    private volatile Optional<PartitionId> copying = Optional.empty();
    private volatile Optional<Requests.FarPull> far = Optional.empty();
    private volatile Set<PartitionId> skipped = Set.of();
    private volatile boolean ownForgot;
    private volatile boolean isJoiningRange;
    private volatile String trouble = "";

    /**
     * How a pull ended.
     *
     * @param events how many events it brought that were missing
     * @param trouble what went wrong, in words; empty when nothing did
     * @param allVote whether all own partitions that it was about vote
     * @param ownForgot whether the own storage said that it does not know who it is
     * @param deferred the partitions of which too much was missing for a brief answer
     */
    public record Ended(long events, String trouble, boolean allVote, boolean ownForgot, Set<PartitionId> deferred) {}

    /** @param rest completes when the next message may follow one of a replica that does not vote yet */
    public Pull(Storage own, Storage peer, Function<PullMessage, CompletionStage<?>> rest, Consumer<Ended> onEnd) {
        this.own = own;
        this.peer = peer;
        this.rest = rest;
        this.onEnd = onEnd;
    }

    /** Makes it a pull from another region, which rests after the messages of all replicas. */
    Pull fromAfar(Requests.FarPull request) {
        far = Optional.of(request);
        return this;
    }

    /** Does not ask for these partitions, unless their replicas vote. */
    Pull skipping(Set<PartitionId> partitions) {
        skipped = partitions;
        return this;
    }

    /** In these partitions, also asks for the write ids of the events that the replica has already. */
    public Pull withAllWriteIds(Set<PartitionId> partitions) {
        withAllWriteIds = partitions;
        return this;
    }

    public void start(long placement, int ownNumber, Set<PartitionId> shared, long wallMillis) {
        ReplicaClient.onEnd(own.call(new Requests.Clocks(shared)), outcome -> {
            if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
                copied = clocks.stream()
                        .filter(clock -> !clock.voting())
                        .map(PartitionClock::partition)
                        .collect(Collectors.toUnmodifiableSet());
                if (clocks.size() < shared.size()) {
                    trouble = (shared.size() - clocks.size()) + " partitions are not held there";
                }
                ReplicaClient.onEnd(
                        peer.pull(request(placement, ownNumber, clocks, wallMillis), this::take), answer -> {
                            if (answer instanceof Outcome.Refused<Integer>(Refusal busy)
                                    && busy.reason() == Refusal.Reason.OVERLOADED) {
                                withheld.addAll(shared);
                            }
                            end(answer);
                        });
            } else {
                ownForgot = outcome instanceof Outcome.Refused<List<PartitionClock>>(Refusal refusal)
                        && refusal.reason() == Refusal.Reason.NO_ACTOR;
                giveUp("the local storage does not report its clocks: " + outcome.trouble());
            }
        });
    }

    private Requests.Pull request(long placement, int ownNumber, List<PartitionClock> clocks, long wallMillis) {
        List<PartitionClock> asked = clocks.stream()
                .filter(clock -> clock.votesLocally() || !skipped.contains(clock.partition()))
                .map(clock -> withAllWriteIds.contains(clock.partition()) ? clock.withoutWriteIds() : clock)
                .toList();
        Set<PartitionId> brief = asked.stream()
                .map(PartitionClock::partition)
                .filter(partition -> far.isPresent() && far.get().brief().contains(partition))
                .collect(Collectors.toCollection(TreeSet::new));
        return new Requests.Pull(placement, ownNumber, asked, wallMillis, far.map(_ -> new Requests.FarPull(brief)));
    }

    /** The partitions that the peer has left out so far, or was too busy to send. */
    public Set<PartitionId> withheld() {
        return new TreeSet<>(withheld);
    }

    /** The partitions whose full answer has begun, and has not been taken up to its end. */
    public Set<PartitionId> unfinished() {
        return new TreeSet<>(unfinished);
    }

    /** The partition of which a full answer is coming. */
    Optional<PartitionId> copying() {
        return copying;
    }

    /** Grows with each message: a pull for which it does not has stalled. */
    long progress() {
        return messages.get();
    }

    /** Whether the own storage works on a range of a full answer. That takes long if it deletes many rows. */
    boolean isJoiningRange() {
        return isJoiningRange;
    }

    /** Ends it now; the peer is told at its next message. */
    public void giveUp(String why) {
        end(Outcome.unknown(why));
    }

    private CompletionStage<?> take(PullMessage message) {
        messages.incrementAndGet();
        if (ended.get()) {
            return CompletableFuture.failedFuture(new CancellationException("the pull was given up"));
        }
        if (message instanceof PullMessage.Unavailable unavailable && far.isPresent() && unavailable.isDeferred()) {
            deferred.add(unavailable.partition());
            return CompletableFuture.completedFuture(null);
        }
        if (message instanceof PullMessage.Unavailable unavailable) {
            withheld.add(unavailable.partition());
            trouble = "partition " + unavailable.partition() + ": "
                    + unavailable.refusal().detail();
            return CompletableFuture.completedFuture(null);
        }
        if (message instanceof PullMessage.Rows rows && !rows.unreadable().isEmpty()) {
            trouble = "partition " + rows.partition() + ": " + rows.unreadable().getFirst();
        }
        isJoiningRange =
                message instanceof PullMessage.Rows rows && rows.whole().isPresent();
        copying = isJoiningRange ? Optional.of(message.partition()) : Optional.empty();
        if (isJoiningRange) {
            unfinished.add(message.partition());
        }
        return absorb(message, MOST_CALLS)
                .thenCompose(taken -> far.isPresent() || copied.contains(message.partition())
                        ? rest.apply(message)
                        : CompletableFuture.completedStage(null));
    }

    /** A storage that is busy, or deletes very many rows, takes a message in several calls. Each continues the last. */
    private CompletionStage<Void> absorb(PullMessage message, int callsLeft) {
        return own.call(new Requests.Absorb(message)).thenCompose(outcome -> {
            if (!(outcome instanceof Outcome.Refused<Integer>(Refusal refusal))
                    || refusal.reason() != Refusal.Reason.EXPIRED) {
                absorbed(message, outcome);
                return CompletableFuture.completedStage(null);
            } else if (callsLeft == 1 || ended.get()) {
                giveUp("the next pull continues, since the storage did not take a message in time: "
                        + refusal.detail());
                return CompletableFuture.failedStage(new CancellationException("the pull was given up"));
            }
            messages.incrementAndGet();
            return absorb(message, callsLeft - 1);
        });
    }

    private void absorbed(PullMessage message, Outcome<Integer> outcome) {
        isJoiningRange = false;
        if (outcome instanceof Outcome.Done<Integer>(Integer news)) {
            events.addAndGet(news);
            if (message instanceof PullMessage.End && trouble.isEmpty()) {
                unfinished.remove(message.partition());
            }
        } else {
            trouble = "the local storage does not accept the pulled data: " + outcome.trouble();
        }
    }

    private void end(Outcome<Integer> outcome) {
        if (ended.compareAndSet(false, true)) {
            String how = outcome instanceof Outcome.Done<Integer> ? trouble : outcome.trouble();
            onEnd.accept(new Ended(events.get(), how, copied.isEmpty(), ownForgot, new TreeSet<>(deferred)));
        }
    }
}
