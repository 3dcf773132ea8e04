package io.dotkv.replication.feed;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.feed.WatchCoordination.Moment;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.feed.FeedFilter;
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

    private static final Failure SHED = new Failure(
            Failure.Reason.OVERLOADED,
            "The watch was ended: it is behind, and the memory for the watches of this node is full. Continue with the "
                    + "last token.");

    private final Shared shared;
    private final WatchCoordination core;
    private final AnswerSpace space;
    private final Consumer<Feed> onClose;
    private final WatchMemory.Part memory;
    private final AtomicBoolean closed = new AtomicBoolean();
    private Failure ending = STOPPING;
    private boolean isReading;
    private CompletableFuture<Result<FeedBatch>> answer = new CompletableFuture<>();

    /** What all watches of a node use. */
    record Shared(
            RequestPorts requests,
            Scheduler scheduler,
            StrictKeys keys,
            ConsumerGroups groups,
            ClockPoller poller,
            WatchReads reads,
            WatchMemory memory) {
        long deadlineNanos() {
            return requests.clock().monotonicNanos() + CALL_NANOS;
        }

        void leave(ConsumerGroups.Candidate who) {
            var _ = groups.leave(who, deadlineNanos());
        }
    }

    Feed(Shared shared, WatchCoordination core, AnswerSpace space, WatchMemory.Part memory, Consumer<Feed> onClose) {
        this.memory = memory;
        this.shared = shared;
        this.core = core;
        this.space = space;
        this.onClose = onClose;
    }

    /** The next changes, or a heartbeat after a few seconds. After a failure the feed is to be closed. */
    public CompletionStage<Result<FeedBatch>> next() {
        CompletableFuture<Result<FeedBatch>> next = new CompletableFuture<>();
        shared.scheduler.execute(() -> {
            answer = next;
            run(core::step);
        });
        return next;
    }

    FeedFilter filter() {
        return core.filter();
    }

    FeedProgress progress() {
        return core.progress();
    }

    long heldBytes() {
        return memory.bytes();
    }

    /** Ends the watch for lack of memory. */
    void shed() {
        ending = SHED;
        close();
    }

    /** A source has changed, or time has passed. On the scheduler. */
    void wake() {
        run(core::wake);
    }

    private void endRead(Function<Moment, List<WatchEffect>> event) {
        shared.scheduler.execute(() -> {
            isReading = false;
            run(event);
        });
    }

    private void post(Function<Moment, List<WatchEffect>> event) {
        shared.scheduler.execute(() -> run(event));
    }

    private void run(Function<Moment, List<WatchEffect>> event) {
        RequestPorts requests = shared.requests;
        if (closed.get() || requests.admission().isClosed()) {
            shared.reads.stopWaiting(this);
            // A client that does not read keeps this object alive.
            progress().forget(progress().partitions().toList());
            answer.complete(new Result.NotApplied<>(ending));
        } else {
            event.apply(now()).forEach(this::carryOut);
            memory.hold(progress().compact());
            if (core.awaitsClock()) {
                shared.poller.watches().wakeAtNextClock(this);
            }
        }
        if (!isReading) {
            shared.reads.endTurn(this);
        }
    }

    private Moment now() {
        RequestPorts requests = shared.requests;
        return new Moment(
                requests.clock().monotonicNanos(),
                requests.clock().wallMillis(),
                Objects.requireNonNull(requests.topology().get()),
                shared.memory.watches(),
                shared.reads.mayRead(this),
                space.backlog());
    }

    private void carryOut(WatchEffect effect) {
        switch (effect) {
            case WatchEffect.Join(ConsumerGroups.Candidate who, Optional<ConsumerGroup> known) -> join(who, known);
            case WatchEffect.AwaitTurn() -> shared.reads.awaitTurn(this);
            case WatchEffect.Fetch fetch -> {
                isReading = true;
                shared.reads.fetch(this, fetch, this::reserve);
            }
            case WatchEffect.Settle(List<Key> rows) -> {
                isReading = true;
                shared.reads.settle(rows, shared.deadlineNanos(), groups -> endRead(now -> core.settled(groups, now)));
            }
            case WatchEffect.Release() -> space.release();
            case WatchEffect.Avoid(ReplicaClient replica, Set<PartitionId> partitions) ->
                shared.poller.avoid(replica, partitions);
            case WatchEffect.StepIn(long delayNanos) -> shared.scheduler.schedule(() -> run(core::step), delayNanos);
            case WatchEffect.Answer(Result<FeedBatch> result) -> {
                answer.complete(result);
                // The changes must not stay on the heap while a slow client reads them.
                answer = new CompletableFuture<>();
            }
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
        long changeBytes = pages.stream()
                .flatMap(page -> page.changes().stream())
                .mapToLong(KeyChange::sizeBytes)
                .sum();
        // A resync comes with a token, however large the backlog is.
        long leastBytes = pages.stream().anyMatch(FeedPage::isResync) ? ByteBudget.SMALL_BYTES : 0;
        CompletableFuture<Boolean> reserved = space.reserve(Math.max(changeBytes, leastBytes));
        if (reserved.getNow(false)) {
            endRead(now -> core.fetched(outcome, now));
        } else {
            endRead(core::lackedSpace);
            var _ = reserved.thenAccept(isGranted -> post(now -> core.reserved(isGranted, now)));
        }
    }

    /** Any thread. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            memory.close();
            onClose.accept(this);
            post(core::wake);
        }
    }
}
