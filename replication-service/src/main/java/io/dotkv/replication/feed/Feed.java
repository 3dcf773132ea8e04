package io.dotkv.replication.feed;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.feed.WatchCoordination.Moment;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.KeyChange;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An open watch: the shell of a {@link WatchCoordination}, whose events it runs on the scheduler of the watches.
 *
 * <p>One call of {@link #next} at a time, from any thread.
 */
public final class Feed implements AutoCloseable {
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final Failure STOPPING = new Failure(
            Failure.Reason.STOPPING, "This node is stopping. Continue the watch at another node, with the last token.");

    private final Shared shared;
    private final WatchCoordination core;
    private final AnswerSpace space;
    private final Consumer<Feed> onClose;
    private final AtomicBoolean closed = new AtomicBoolean();
    private CompletableFuture<Result<FeedBatch>> answer = new CompletableFuture<>();

    /** What all watches of a node use. */
    record Shared(
            RequestPorts requests, Scheduler scheduler, StrictKeys keys, ConsumerGroups groups, ClockPoller poller) {
        long deadlineNanos() {
            return requests.clock().monotonicNanos() + CALL_NANOS;
        }

        void leave(ConsumerGroups.Candidate who) {
            var _ = groups.leave(who, deadlineNanos());
        }
    }

    Feed(Shared shared, WatchCoordination core, AnswerSpace space, Consumer<Feed> onClose) {
        this.shared = shared;
        this.core = core;
        this.space = space;
        this.onClose = onClose;
    }

    /** The next changes, or a heartbeat after a second or two. After a failure the feed is to be closed. */
    public CompletionStage<Result<FeedBatch>> next() {
        CompletableFuture<Result<FeedBatch>> next = new CompletableFuture<>();
        shared.scheduler.execute(() -> {
            answer = next;
            run(core::step);
        });
        return next;
    }

    /** A source has changed, or time has passed. Any thread. */
    void wake() {
        post(core::wake);
    }

    private void post(Function<Moment, List<WatchEffect>> event) {
        shared.scheduler.execute(() -> run(event));
    }

    private void run(Function<Moment, List<WatchEffect>> event) {
        RequestPorts requests = shared.requests;
        if (closed.get() || requests.admission().isClosed()) {
            answer.complete(new Result.NotApplied<>(STOPPING));
            return;
        }
        Topology topology = Objects.requireNonNull(requests.topology().get());
        event.apply(new Moment(
                        requests.clock().monotonicNanos(), requests.clock().wallMillis(), topology))
                .forEach(this::carryOut);
    }

    private void carryOut(WatchEffect effect) {
        switch (effect) {
            case WatchEffect.Join(ConsumerGroups.Candidate who, Optional<ConsumerGroup> known) -> join(who, known);
            case WatchEffect.Fetch(ReplicaClient replica, Requests.Changes request) ->
                ReplicaClient.onEnd(replica.storage().call(request), this::reserve);
            case WatchEffect.Settle(List<Key> rows) -> {
                var _ = ChosenGroups.read(shared.keys, rows, shared.deadlineNanos())
                        .thenAccept(groups -> post(now -> core.settled(groups, now)));
            }
            case WatchEffect.Release() -> space.release();
            case WatchEffect.Avoid(ReplicaClient replica, Set<PartitionId> partitions) ->
                shared.poller.avoid(replica, partitions);
            case WatchEffect.StepIn(long delayNanos) -> shared.scheduler.schedule(() -> run(core::step), delayNanos);
            case WatchEffect.Answer(Result<FeedBatch> result) -> answer.complete(result);
        }
    }

    private void join(ConsumerGroups.Candidate who, Optional<ConsumerGroup> known) {
        var _ = shared.groups.join(who, known, shared.deadlineNanos()).thenAccept(result -> {
            if (closed.get()) {
                // The join may have come after the member has left.
                shared.leave(who);
            }
            post(now -> core.joined(result, now));
        });
    }

    /** On the thread that brings the changes, so that none wait for the scheduler without being counted. */
    private void reserve(Outcome<List<FeedPage>> outcome) {
        List<FeedPage> pages = outcome instanceof Outcome.Done<List<FeedPage>>(List<FeedPage> read) ? read : List.of();
        CompletableFuture<Boolean> reserved = space.reserve(pages.stream()
                .flatMap(page -> page.changes().stream())
                .mapToLong(KeyChange::sizeBytes)
                .sum());
        if (reserved.getNow(false)) {
            post(now -> core.fetched(outcome, now));
        } else {
            post(core::lackedSpace);
            var _ = reserved.thenAccept(isGranted -> post(now -> core.reserved(isGranted, now)));
        }
    }

    /** Any thread. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.accept(this);
            wake();
        }
    }
}
