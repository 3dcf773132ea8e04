package io.dotkv.storage.local;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.types.Addition;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.collection.LargeUpdates;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.retry.WriteRecord;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shard task for a mutation, which is a client's put, delete, or update of data types. */
final class MutateTask implements Task {
    private static final Logger LOG = LoggerFactory.getLogger(MutateTask.class);

    private final StorageState state;
    private final Replica replica;
    private final Shard shard;
    private final Actor actor;
    private final Quarantine quarantine;
    private final Holders holders;
    private final Requests.Mutate request;
    private final MutationListener listener;
    private @Nullable StampedWrite stamped;

    /**
     * Whether the write is sent to other replicas only once it is durable here. Other writes are sent as soon as they
     * are staged, so they can survive at another replica although a crash loses them here. That would do harm in two
     * ways:
     *
     * <ul>
     *   <li>The delta may have a share, whose sum includes earlier additions that are not durable yet. A crash would
     *       lose the write ids of those additions, while their amounts survive in the share at the other replica. Their
     *       retries would then not be recognized, and would count twice. Three kinds of writes can have such a share:
     *       an addition; a retry of a known write, which is sent with its whole row; and a put or delete whose delta
     *       brings other leaves of the key along.
     *   <li>The write restores a row from a backup, and gives its leaves new dots. After a crash this replica would not
     *       know the write, and would run a retry with other dots. A restore has no facts by which a surplus attempt
     *       could be undone, so the leaves of both attempts would stay.
     * </ul>
     */
    private boolean durableFirst;

    record Shared(Quarantine quarantine, Holders holders) {}

    MutateTask(
            StorageState.Found found, Actor actor, Shared shared, Requests.Mutate request, MutationListener listener) {
        this.state = found.state();
        this.replica = found.replica();
        this.shard = found.shard();
        this.actor = actor;
        this.quarantine = shared.quarantine;
        this.holders = shared.holders;
        this.request = request;
        this.listener = listener;
    }

    @Override
    public List<PartitionId> partitions() {
        return List.of(replica.partition());
    }

    @Override
    public long sizeBytes() {
        return 200L + request.key().bytes().length() + request.mutation().sizeBytes();
    }

    @Override
    public @Nullable Replica stage() {
        try {
            Refusal refusal = check();
            if (refusal != null) {
                return refused(refusal);
            }
            Blocker blocker = holders.blocker(
                    replica.holds(),
                    request.key(),
                    request.mutation() instanceof Mutation.Replace ? Holders.Access.PUT : Holders.Access.UPDATE);
            if (blocker != null) {
                blocker.await(() -> shard.submit(this));
                return null;
            }
            WriteId name = WriteId.of(request.requestId(), request.key());
            WriteRecord.Try known;
            try {
                known = replica.localWrites().repeatable(name, request.key());
            } catch (DamagedDataException e) {
                // Nothing is staged yet, so another replica can take the write.
                return refused(state.damaged(e));
            }
            refusal = known == null ? checkContent() : checkIsSame(known.facts());
            if (refusal != null) {
                return refused(refusal);
            }
            stamped = known == null
                    ? mutate(name)
                    : replica.localWrites().repeat(known, request.key(), request.mutation());
            durableFirst = known != null
                    || mustNotRepeat()
                    || (request.mutation() instanceof Mutation.Replace<DotSet> && stamped.carriesOthers());
            return replica;
        } catch (DamagedRowException e) {
            quarantine.note(e.key());
            return refused(state.damaged(e));
        } catch (NotServedException e) {
            e.damaged().ifPresent(quarantine::note);
            return refused(
                    e.damaged().isPresent()
                            ? state.damaged(e)
                            : state.refuseHere(e.reason(), String.valueOf(e.getMessage()))
                                    .because(e.refusalCause()));
        } catch (ImpossibleChangeException e) {
            return refused(state.refuse(Refusal.Reason.CHANGE_IMPOSSIBLE, String.valueOf(e.getMessage())));
        }
    }

    /** Refuses a write that has the request id of a different write. */
    private @Nullable Refusal checkIsSame(@Nullable AttemptFacts earlier) {
        return earlier == null
                        || earlier.digest() == 0
                        || earlier.digest() == request.mutation().digest()
                ? null
                : state.refuse(Refusal.Reason.CHANGE_IMPOSSIBLE, "its request id belongs to another write of the key")
                        .because(Refusal.Cause.REQUEST_ID_REUSED);
    }

    private boolean mustNotRepeat() {
        return request.mutation() instanceof Mutation.Typed<DotSet>(Update update)
                && (update.isRestore() || !Addition.of(update).isEmpty());
    }

    private StampedWrite mutate(@Nullable WriteId name) throws DamagedRowException, ImpossibleChangeException {
        HybridTime time = shard.nextTime();
        boolean isOfKeyRow = request.payload().isPresent()
                || request.context().isPresent()
                || (request.mutation() instanceof Mutation.Typed<DotSet>(Update update) && update.isRestore());
        StampedWrite large = isOfKeyRow
                ? null
                : replica.localWrites()
                        .mutateLarge(
                                request.key(),
                                request.mutation(),
                                new LargeUpdates.Origin(
                                        actor,
                                        time,
                                        shard.clock().wallMillis(),
                                        request.requestId(),
                                        request.ranking(),
                                        request.mayLackExpiry()));
        return large != null
                ? large
                : switch (request.mutation()) {
                    case Mutation.Replace<DotSet> replace ->
                        replica.localWrites().replace(actor, time, request.key(), replace, name, request.ranking());
                    case Mutation.Typed<DotSet> typed ->
                        replica.localWrites()
                                .update(
                                        actor,
                                        time,
                                        shard.clock().wallMillis(),
                                        request.key(),
                                        typed.update(),
                                        name,
                                        request.ranking());
                };
    }

    private @Nullable Replica refused(Refusal refusal) {
        end(Outcome.refused(refusal));
        return null;
    }

    private @Nullable Refusal check() {
        if (shard.isExpired(request.deadlineNanos())) {
            return state.expired();
        }
        if (replica.isAbandoned()) {
            return state.notHeld(replica.partition());
        }
        if (request.placement() < replica.placement()) {
            return state.stale(request.placement(), replica.placement());
        }
        if (replica.maintenance().isRetired(actor)) {
            return state.superseded(actor);
        }
        if (listener.isGivenUp()) {
            return state.refuse(Refusal.Reason.EXPIRED, "the caller cancelled the write before it started");
        }
        if (request.context().isPresent()
                && replica.localWrites().isFromNowhere(request.context().get(), actor)) {
            return state.refuse(
                    Refusal.Reason.CONTEXT_FROM_NOWHERE,
                    "the context names events that node " + state.assignment().node()
                            + " has not issued: it comes from a lost state. Read the key again and use the new "
                            + "context");
        }
        return null;
    }

    /** The refusal of a first attempt because of what the key holds; null if the attempt can run. */
    private @Nullable Refusal checkContent() throws DamagedRowException {
        // A put without a context replaces all values, so it cannot add a sibling.
        if (request.payload().isPresent() && request.context().isPresent()) {
            String tooMuch = replica.localWrites()
                    .tooMuchAfterPut(
                            request.key(),
                            request.context().get(),
                            request.payload().get());
            if (tooMuch != null) {
                replica.siblings().refuse();
                return state.refuse(Refusal.Reason.TOO_MANY_SIBLINGS, tooMuch);
            }
        }
        return request.mutation() instanceof Mutation.Replace<DotSet> put
                        && !replica.localWrites()
                                .meets(request.key(), put, shard.clock().wallMillis())
                ? state.refuse(Refusal.Reason.CONDITION_FAILED, "its condition does not hold")
                : null;
    }

    @Override
    public Key announcedKey() {
        return request.key();
    }

    @Override
    public boolean tellsWhenStaged() {
        return !durableFirst;
    }

    @Override
    public void staged() {
        StampedWrite made = stamped;
        if (made != null && !durableFirst) {
            tell(() -> listener.assigned(made));
        }
    }

    private void end(Outcome<Confirmation> outcome) {
        tell(() -> listener.ended(outcome));
    }

    /** Logs what a listener throws, because the rest of the batch must go on. */
    private static void tell(Runnable news) {
        try {
            news.run();
        } catch (RuntimeException e) {
            LOG.error("A mutation's listener failed.", e);
        }
    }

    @Override
    public void durable() {
        StampedWrite made = stamped;
        if (made != null && durableFirst) {
            tell(() -> listener.assigned(made));
        }
        end(Outcome.done(new Confirmation(state.placement(), replica.fence())));
    }

    @Override
    public void failed(String reason) {
        end(Outcome.unknown(reason));
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        end(Outcome.refused(state.refuseHere(reason, detail)));
    }
}
