package io.dotkv.storage.assigned;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.feed.HistoryRecord;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.shard.Shard;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests with which other replicas change the replicas of this node. Each is checked, queued at the shard
 * of its replica, and checked again when it runs. Any thread; never blocks.
 */
public final class ReplicaWrites {
    /** About how much memory a message of a pull holds besides its deltas. */
    private static final long MESSAGE_BYTES = 1000;

    /**
     * The longest time that one call works on a message of a pull, so that it ends before its caller gives up. If the
     * caller sends the message again, the work continues.
     */
    private static final long MESSAGE_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** If a message times out after fewer steps than this, the refusal blames a busy shard, not the number of rows. */
    private static final int MANY_PARTS = 16;

    /** How long a change from another region may wait for a transaction. Its sender gives up a second later. */
    private static final long HOLD_BACK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Quarantine quarantine;
    private final Clock clock;
    private final StagedPrograms programs;
    private final PackedApply.Shared packed;

    public ReplicaWrites(Quarantine quarantine, Clock clock, StagedPrograms programs) {
        this.programs = programs;
        this.packed = new PackedApply.Shared(programs, quarantine);
        this.clock = clock;
        this.quarantine = quarantine;
    }

    public CompletionStage<Outcome<Confirmation>> apply(StorageState state, Requests.Apply request) {
        Delta delta = request.delta();
        StorageState.Lookup found = state.find(delta.key(), request.placement(), Vote.NONE);
        return found instanceof StorageState.Found && !state.mayConfirm()
                ? CompletableFuture.completedFuture(Outcome.refused(state.withoutBoot()))
                : this.<Replica>submitBetweenTransactions(
                                found,
                                clock::monotonicNanos,
                                List.of(delta),
                                taken -> apply(taken, request),
                                change -> submit(
                                        found,
                                        (shard, call) -> shard.submitWrite(call.after(
                                                        () -> blocker(found, delta.key()),
                                                        shard,
                                                        request.deadlineNanos())
                                                .announcing(delta.key())
                                                .ofElements(delta.parts().size())),
                                        delta.weightBytes(),
                                        change))
                        .thenApply(outcome ->
                                outcome.map(replica -> new Confirmation(state.placement(), replica.fence())));
    }

    public CompletionStage<Outcome<Confirmation>> applyAll(StorageState state, Requests.ApplyAll request) {
        return PackedApply.start(state, request, packed);
    }

    /**
     * Submits a change. If it brings new events of another region for a key that a transaction uses, it waits and is
     * submitted again, for up to {@link #HOLD_BACK_NANOS}. Otherwise a transaction that reads a counter and then resets
     * it could remove increments that it has not read.
     */
    private <T> CompletionStage<Outcome<T>> submitBetweenTransactions(
            StorageState.Lookup lookup,
            LongSupplier beganNanos,
            List<Delta> deltas,
            Change<T> change,
            Function<Change<T>, CompletionStage<Outcome<T>>> submission) {
        return lookup instanceof StorageState.Found found
                        && found.replica().maintenance().peers().hasFar()
                ? submitUntil(beganNanos.getAsLong() + HOLD_BACK_NANOS, deltas, change, submission)
                : submission.apply(change);
    }

    private <T> CompletionStage<Outcome<T>> submitUntil(
            long endNanos,
            List<Delta> deltas,
            Change<T> change,
            Function<Change<T>, CompletionStage<Outcome<T>>> submission) {
        CompletableFuture<Void> woken = new CompletableFuture<>();
        AtomicBoolean waits = new AtomicBoolean();
        return submission
                .apply(found -> {
                    Blocker blocker =
                            clock.monotonicNanos() - endNanos < 0 ? farBlocker(found.replica(), deltas) : null;
                    if (blocker != null) {
                        waits.set(true);
                        blocker.await(() -> woken.complete(null));
                    }
                    return waits.get() ? Outcome.refused(found.state().expired()) : change.stage(found);
                })
                .thenCompose(outcome -> waits.get()
                        ? woken.thenCompose(_ -> submitUntil(endNanos, deltas, change, submission))
                        : CompletableFuture.completedFuture(outcome));
    }

    private @Nullable Blocker blocker(StorageState.Lookup lookup, Key row) {
        return lookup instanceof StorageState.Found found
                ? programs.holders().blocker(found.replica().holds(), row, Holders.Access.DELTA)
                : null;
    }

    /** What blocks the first delta that brings new events of another region and has to wait; null if none does. */
    private @Nullable Blocker farBlocker(Replica replica, List<Delta> deltas) {
        for (Delta delta : deltas) {
            Blocker blocker = programs.holders().blocker(replica.holds(), delta.key(), Holders.Access.FAR_DELTA);
            if (blocker != null && hasFarNews(delta, replica)) {
                return blocker;
            }
        }
        return null;
    }

    private static boolean hasFarNews(Delta delta, Replica replica) {
        return delta.events().stream()
                .anyMatch(event -> !replica.has(event)
                        && replica.maintenance().peers().isFar(event.actor().node()));
    }

    /** Stages a delta, and returns the replica that has taken it. */
    public static Outcome<Replica> apply(StorageState.Found found, Requests.Apply request) throws DamagedRowException {
        Delta delta = request.delta();
        Refusal refusal = found.hasEnded(request.epoch())
                ? found.state().epochEnded()
                : refusal(found, delta, request.placement(), request.deadlineNanos());
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        found.shard().allowPauses(found.replica());
        // The result is negative for a write of a retired actor that the replica no longer takes. That write must not
        // be confirmed: the clock covers all dots of a retired actor, even those that were never applied.
        if (found.replica().replicatedWrites().applyWhole(delta, request.requestId()) < 0) {
            return Outcome.refused(found.state().retired());
        }
        found.shard().observe(delta);
        return Outcome.done(found.replica());
    }

    /** Answers whether a replica that votes has an attempt of a write. */
    public CompletionStage<Outcome<Boolean>> find(StorageState state, Requests.FindWrite request, RowFetches fetches) {
        return switch (state.find(request.key(), request.placement(), Vote.LOCAL)) {
            case StorageState.NotTaken(Refusal refusal) -> CompletableFuture.completedFuture(Outcome.refused(refusal));
            case StorageState.Found found -> {
                Replica replica = found.replica();
                WriteId name = WriteId.of(request.requestId(), request.key());
                ShardCall<Boolean> call = ShardCall.reading(
                        state,
                        () -> replica.isAbandoned()
                                ? Outcome.refused(state.notVoting(replica.partition()))
                                : Outcome.done(replica.localWrites().repeatable(name, request.key()) != null));
                // The write may still be waiting for its row.
                fetches.submit(
                        call,
                        new RowFetches.RowNeeds(List.of(request.key()), List.of(), 0),
                        state::partitionOf,
                        () -> found.shard().submit(call));
                yield call.answer();
            }
        };
    }

    /** Applies a message of a pull in as many consecutive tasks as it needs, so that writes can run between them. */
    public CompletionStage<Outcome<Integer>> absorb(StorageState state, PullMessage message) {
        Absorption absorption = new Absorption(state);
        absorption.take(message);
        return absorption.answer;
    }

    /** Applies one message of a pull to a replica. Each step begins when the step before it has ended. */
    private final class Absorption {
        private final StorageState state;
        private final long beganNanos = clock.monotonicNanos();
        private final CompletableFuture<Outcome<Integer>> answer = new CompletableFuture<>();
        private Outcome<Integer> soFar = Outcome.done(0);
        private PullMessage.@Nullable Rows rest;
        private int parts;

        Absorption(StorageState state) {
            this.state = state;
        }

        void take(PullMessage message) {
            List<Delta> deltas = message instanceof PullMessage.Rows rows ? rows.deltas() : List.of();
            long size = MESSAGE_BYTES
                    + deltas.stream().mapToLong(Delta::weightBytes).sum();
            boolean isCopied = message instanceof PullMessage.Rows;
            rest = null;
            Change<Integer> change = found -> {
                if (namesOwnFuture(message, found)) {
                    return Outcome.refused(state.ownEventsFromNowhere());
                }
                deltas.forEach(found.shard()::observe);
                return Outcome.done(found.replica().replicatedWrites().absorb(message, later -> rest = later));
            };
            StorageState.Lookup lookup = state.find(message.partition());
            var _ = submitBetweenTransactions(
                            lookup,
                            () -> beganNanos,
                            deltas,
                            change,
                            each -> submit(
                                    lookup,
                                    (shard, call) -> shard.submit(call.after(
                                            () -> blockerOf(lookup, message), shard, beganNanos + MESSAGE_NANOS)),
                                    size,
                                    isCopied,
                                    each))
                    .thenAccept(this::taken);
        }

        /**
         * What a message has to wait for; null if nothing. A row must not change while an atomic program that has
         * written it may still be undone. A message of a full answer covers a range of keys ({@code whole}), and may
         * also change rows in that range that it does not list. So it waits for any such program at the replica.
         */
        private @Nullable Blocker blockerOf(StorageState.Lookup lookup, PullMessage message) {
            if (!(lookup instanceof StorageState.Found found) || !(message instanceof PullMessage.Rows rows)) {
                return null;
            }
            if (rows.whole().isPresent()) {
                programs.openAt(found.replica()).forEach(StagedProgram::holdUpCatchUp);
                StagedProgram undecided = programs.undecidedAt(found.replica());
                return undecided == null
                        ? null
                        : undecided.beforeNextBatch(found.replica().holds());
            }
            List<Blocker> blockers = rows.deltas().stream()
                    .flatMap(delta -> Stream.ofNullable(blocker(found, delta.key())))
                    .toList();
            if (!blockers.isEmpty()
                    && !Iterables.all(rows.deltas(), found.replica().replicatedWrites()::hasWhole)) {
                Iterables.filter(blockers, StagedProgram.class).forEach(StagedProgram::holdUpCatchUp);
            }
            return blockers.isEmpty() ? null : blockers.getFirst();
        }

        private void taken(Outcome<Integer> part) {
            if (soFar instanceof Outcome.Done<Integer>(Integer before)) {
                soFar = part.map(news -> before + news);
            }
            parts++;
            if (rest == null) {
                answer.complete(soFar);
            } else if (clock.monotonicNanos() - beganNanos > MESSAGE_NANOS) {
                String why = parts < MANY_PARTS ? "the shard or its disk is so busy" : "it deletes so many rows";
                answer.complete(Outcome.refused(
                        state.refuseHere(Refusal.Reason.EXPIRED, why + " that the message is only partly taken")));
            } else {
                take(rest);
            }
        }
    }

    /** Whether a message names dots of this node's own actor that were never issued, and so cannot be trusted. */
    private static boolean namesOwnFuture(PullMessage message, StorageState.Found found) {
        return switch (message) {
            case PullMessage.Rows rows ->
                rows.deltas().stream().anyMatch(delta -> found.isFromNowhere(delta.context()))
                        || rows.whole()
                                .filter(range -> found.isFromNowhere(range.covered()))
                                .isPresent();
            case PullMessage.End end -> found.isFromNowhere(end.clock());
            case PullMessage.Unavailable unavailable -> false;
        };
    }

    public CompletionStage<Outcome<RowRepair>> mend(StorageState state, Requests.Mend request) {
        Delta row =
                new Delta(request.key(), request.row().leaves(), request.row().context(), List.of());
        StorageState.Lookup lookup = state.find(row.key(), request.placement(), Vote.NONE);
        return submit(
                        lookup,
                        (shard, call) -> shard.submit(
                                call.after(() -> blocker(lookup, row.key()), shard, request.deadlineNanos())),
                        row.weightBytes(),
                        found -> mend(found, row, request))
                .whenComplete((outcome, failure) -> {
                    if (outcome instanceof Outcome.Done<RowRepair>(RowRepair mended)
                            && mended != RowRepair.EVENTS_MISSING) {
                        quarantine.release(row.key(), mended == RowRepair.REPLACED);
                    }
                });
    }

    private static Outcome<RowRepair> mend(StorageState.Found found, Delta row, Requests.Mend request) {
        Refusal refusal = refusal(found, row, request.placement(), request.deadlineNanos());
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        found.shard().observe(row);
        return Outcome.done(found.replica().replicatedWrites().mend(row.key(), request.row(), request.acceptsLoss()));
    }

    /** Checks a delta on its shard, just before it is staged. Returns null if the delta may be applied. */
    static @Nullable Refusal refusal(StorageState.Found found, Delta delta, long placement, long deadlineNanos) {
        if (placement < found.replica().placement()) {
            return found.state().stale(placement, found.replica().placement());
        }
        if (found.shard().isExpired(deadlineNanos)) {
            return found.state().expired();
        }
        PopRow pop = delta.parts().isEmpty() ? null : PopRow.of(delta.key());
        Key owner = pop == null ? delta.key() : pop.owner();
        for (Delta part : delta.parts()) {
            Refusal refusal = !owner.equals(ElementRows.ownerOf(part.key()))
                    ? found.state().refuse(Refusal.Reason.NOT_UNDERSTOOD, "a part of the write is of another key")
                    : refusal(found, part, placement, deadlineNanos);
            if (refusal != null) {
                return refusal;
            }
        }
        Optional<Delta> history = delta.history();
        if (history.isPresent()
                && !history.get()
                        .key()
                        .bytes()
                        .startsWith(HistoryRecord.prefix(found.replica().partition()))) {
            return found.state()
                    .refuse(Refusal.Reason.NOT_UNDERSTOOD, "the record of the write is of another partition");
        }
        return found.isFromNowhere(
                        history.isPresent()
                                ? delta.context().union(history.get().context())
                                : delta.context())
                ? found.state().ownEventsFromNowhere()
                : null;
    }

    /** The work that a request does on its shard. */
    private interface Change<T> {
        Outcome<T> stage(StorageState.Found found) throws DamagedRowException;
    }

    private <T> CompletionStage<Outcome<T>> submit(
            StorageState.Lookup lookup, BiConsumer<Shard, ShardCall<T>> queue, long sizeBytes, Change<T> change) {
        return submit(lookup, queue, sizeBytes, false, change);
    }

    /**
     * @param isCopied whether the change consists of rows from a pull. A replica that does not vote skips the sync to
     *     disk for such rows, because it pulls them again if a crash loses them
     */
    private <T> CompletionStage<Outcome<T>> submit(
            StorageState.Lookup lookup,
            BiConsumer<Shard, ShardCall<T>> queue,
            long sizeBytes,
            boolean isCopied,
            Change<T> change) {
        return switch (lookup) {
            case StorageState.NotTaken(Refusal refusal) -> CompletableFuture.completedFuture(Outcome.refused(refusal));
            case StorageState.Found found -> {
                Replica replica = found.replica();
                ShardCall<T> call = ShardCall.changing(
                                found,
                                sizeBytes,
                                () -> replica.isAbandoned()
                                        ? Outcome.refused(found.state().notVoting(replica.partition()))
                                        : change.stage(found),
                                quarantine::note)
                        .withoutSync(isCopied && !replica.reading().votesLocally());
                queue.accept(found.shard(), call);
                yield call.answer();
            }
        };
    }
}
