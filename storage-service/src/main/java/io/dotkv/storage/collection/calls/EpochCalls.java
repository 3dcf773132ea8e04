package io.dotkv.storage.collection.calls;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.HomePromise.Standing;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.commit.HomeBatches;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Passes the requests of coordinators about epochs to the {@link EpochAcceptor} of each replica. Any thread. */
final class EpochCalls {

    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_AVOIDED = 1_024;

    private final Clock clock;
    private final long life;
    private final StagedPrograms programs;
    private final HomeBatches batches;

    /** When each member was last named as one to avoid. */
    private final SortedMap<Integer, Long> avoidedNanos = new TreeMap<>();

    private volatile boolean isStopping;

    /**
     * Whether the deltas that were taken before the last promise are in the clocks. A poll tells of that promise only
     * afterwards, so that a clock which is read later has all that the ended epoch will ever bring here.
     */
    private CompletableFuture<Boolean> isFlushed = CompletableFuture.completedFuture(true);

    EpochCalls(Clock clock, StagedPrograms programs, HomeBatches batches) {
        this.batches = batches;
        this.clock = clock;
        this.life = 31 * clock.wallMillis() + clock.monotonicNanos();
        this.programs = programs;
    }

    /**
     * Whether a replica runs a call, as far as the call's epoch is concerned. A node of format 8 can send a call that
     * has an epoch and is not batched. Its writes would bypass the recovery of the next home, so it never runs.
     */
    static boolean admits(StorageState.Found found, Requests.Execute call) {
        HomeEpoch epoch = call.mode().epoch();
        Actor own = found.state().actor();
        if (epoch.isNone() || own == null) {
            return epoch.isNone();
        } else if (!call.mode().has(Requests.Execute.Option.BATCHED)
                || !found.replica().hasRecovered(own.node(), found.shard().clock())) {
            return false;
        }
        return switch (found.replica()
                .epochs()
                .gateFor(epoch, own.node(), found.shard().clock())) {
            case OPEN -> true;
            case DRAINING -> holdsUpDrain(found, call.holder());
            case CLOSED -> false;
        };
    }

    /** Latches in partitions that stay do not count, or new programs would begin there and never let a drain end. */
    private static boolean holdsUpDrain(StorageState.Found found, long holder) {
        return holder != 0
                && found.state().held().stream()
                        .anyMatch(replica -> replica.holds().latches().isAnyHeldBy(holder)
                                && replica.epochs().isDraining(found.shard().clock()));
    }

    void assigned(StorageState state) {
        state.held().forEach(replica -> replica.epochs().placed(replica.placement(), clock.monotonicNanos()));
    }

    List<PartitionId> prepareStop(StorageState state) {
        isStopping = true;
        Actor own = state.actor();
        return state.held().stream()
                .filter(replica -> own != null && replica.epochs().promised().home() == own.node())
                .map(Replica::partition)
                .toList();
    }

    /** One poll runs at a time, so that of two proposals for the same partitions one wins them all. */
    synchronized CompletionStage<HomeCall.PollAnswer> poll(StorageState state, HomeCall.Poll poll) {
        long nowNanos = clock.monotonicNanos();
        avoidedNanos.values().removeIf(named -> nowNanos - named > AVOIDED_NANOS);
        poll.avoided().stream()
                .limit(MAX_AVOIDED - avoidedNanos.size())
                .forEach(member -> avoidedNanos.put(member, nowNanos));
        SequencedMap<Replica, HomeEpoch> resigning = new LinkedHashMap<>();
        boolean needsFlush = !isFlushed.getNow(true);
        for (EpochRequest request : poll.requests()) {
            Replica replica = state.replicaOf(request.partition());
            // A storage that lacks the caller's layout does not know whether leases of another placement are running.
            boolean isUnsafe = request.action() == EpochRequest.Action.PROMISE
                    && (poll.placement() > state.placement() || poll.life() != life);
            if (replica != null && poll.placement() >= replica.placement() && !isUnsafe) {
                replica.epochs().placed(replica.placement(), nowNanos);
                HomeEpoch before = replica.epochs().promised();
                replica.epochs().take(request, isStopping, nowNanos);
                needsFlush |= !before.equals(replica.epochs().promised())
                        && !(before.isNone() && request.next().counter() == 1);
                int own = state.assignment().nodeNumber();
                if (before.home() == own && replica.epochs().promised().home() != own) {
                    undoProgramsAt(replica);
                }
                if (request.action() == EpochRequest.Action.RESIGN) {
                    resigning.put(replica, request.expected());
                    if (avoidedNanos.containsKey(request.expected().home())) {
                        replica.epochs().extendDrain(nowNanos);
                    }
                }
            }
        }
        if (needsFlush) {
            isFlushed = HomeDrain.afterAllShards(state).toCompletableFuture();
        }
        CompletionStage<?> ready =
                resigning.isEmpty() || !areIdle(resigning.sequencedKeySet()) ? isFlushed : resign(state, resigning);
        return ready.thenApply(_ -> answer(state, poll));
    }

    /** The open programs of a replaced home cannot commit, and the batches of the next one would wait for them. */
    private void undoProgramsAt(Replica replica) {
        programs.openAt(replica).stream().filter(StagedProgram::isInEpoch).forEach(programs::undo);
    }

    private CompletionStage<?> resign(StorageState state, SequencedMap<Replica, HomeEpoch> resigning) {
        resigning.sequencedKeySet().removeIf(replica -> !replica.epochs().close());
        return HomeDrain.afterAllShards(state).thenAccept(isDurable -> closed(resigning, isDurable));
    }

    private synchronized void closed(SequencedMap<Replica, HomeEpoch> resigning, boolean isDurable) {
        // A command that had passed the gate before it closed may have taken a latch.
        if (isDurable && areIdle(resigning.sequencedKeySet())) {
            resigning.forEach((replica, epoch) -> replica.epochs().resign(epoch));
        } else {
            resigning.forEach((replica, _) -> replica.epochs().reopen());
        }
    }

    private boolean areIdle(Collection<Replica> replicas) {
        return replicas.stream()
                .allMatch(replica -> !replica.holds().latches().isAnyHeld() && programs.undecidedAt(replica) == null);
    }

    private synchronized HomeCall.PollAnswer answer(StorageState state, HomeCall.Poll poll) {
        long nowNanos = clock.monotonicNanos();
        boolean mayBeHome = state.actor() != null && !batches.isDeserted();
        List<HomePromise> promises = new ArrayList<>(poll.requests().size());
        for (EpochRequest request : poll.requests()) {
            Replica replica = state.replicaOf(request.partition());
            if (replica == null || replica.isAbandoned()) {
                promises.add(HomePromise.ABSENT);
            } else if (poll.placement() < replica.placement() || !isFlushed.getNow(false)) {
                promises.add(HomePromise.UNKNOWN);
            } else {
                boolean isReady = mayBeHome && replica.reading().votesLocally();
                promises.add(replica.epochs().report(isReady ? Standing.READY : Standing.CATCHING_UP, nowNanos));
            }
        }
        return new HomeCall.PollAnswer(promises, List.copyOf(avoidedNanos.keySet()), isStopping, life);
    }
}
