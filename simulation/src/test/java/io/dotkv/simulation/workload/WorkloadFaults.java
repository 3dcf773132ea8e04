package io.dotkv.simulation.workload;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** What can be planted in the calls for strict keys, feeds and expiry. */
public final class WorkloadFaults {
    private WorkloadFaults() {}

    /** What a storage does in place of a step. */
    interface Instead<S> {
        CompletionStage<Outcome<PaxosReply>> call(Storage real, PaxosCall call, S step);
    }

    static FaultHooks inCalls(UnaryOperator<Storage> fault) {
        return new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage storage) {
                return fault.apply(storage);
            }
        };
    }

    static <S extends PaxosCall.Step> FaultHooks instead(Class<S> kind, Instead<S> instead) {
        return inCalls(storage -> new TamperedStorage(storage).on(Requests.Paxos.class, request -> {
            PaxosCall call = request.call();
            return kind.isInstance(call.step())
                    ? instead.call(storage, call, kind.cast(call.step()))
                    : storage.call(new Requests.Paxos(call));
        }));
    }

    static PaxosCall with(PaxosCall call, PartitionBallot ballot, PaxosCall.Step step) {
        return new PaxosCall(call.placement(), call.key(), ballot, step, call.deadlineNanos());
    }

    static CompletionStage<Outcome<PaxosReply>> reply(PaxosReply reply) {
        return CompletableFuture.completedFuture(Outcome.done(reply));
    }

    /** Changes the answers to prepares. */
    static FaultHooks promises(BiFunction<PaxosCall, PaxosReply.Promised, PaxosReply> change) {
        return instead(
                PaxosCall.Prepare.class,
                (real, call, step) -> real.call(new Requests.Paxos(call))
                        .thenApply(outcome -> outcome.map(reply -> change.apply(call, (PaxosReply.Promised) reply))));
    }

    /** Changes what proposers get. */
    static FaultHooks proposals(
            UnaryOperator<Transaction> transaction,
            UnaryOperator<TransactionId> id,
            UnaryOperator<List<PaxosReply.Promised>> promises) {
        return instead(
                PaxosCall.Propose.class,
                (real, call, step) -> real.call(new Requests.Paxos(with(
                        call,
                        call.ballot(),
                        new PaxosCall.Propose(
                                step.epoch(),
                                step.partitionPlacement(),
                                transaction.apply(step.transaction()),
                                id.apply(step.id()),
                                promises.apply(step.promises()))))));
    }

    /** Changes the pages of feeds. */
    static FaultHooks pages(UnaryOperator<FeedPage> change) {
        return inCalls(storage -> new TamperedStorage(storage)
                .on(
                        Requests.Changes.class,
                        request -> storage.call(request)
                                .thenApply(outcome -> outcome.map(
                                        pages -> pages.stream().map(change).toList()))));
    }

    /** A consumer of events takes those behind a gap for events of other keys. It gets them when the gap closes. */
    static FaultHooks gapsAreNotWaitedFor() {
        return inCalls(storage -> new TamperedStorage(storage)
                .on(
                        Requests.Changes.class,
                        request -> request.filter().mode() == FeedFilter.Mode.STATES
                                ? storage.call(request)
                                : storage.call(request)
                                        .thenCombine(
                                                storage.call(new Requests.Clocks(
                                                        request.positions().keySet())),
                                                (outcome, clocks) -> outcome.map(pages -> pages.stream()
                                                        .map(page -> passingGaps(page, clocks))
                                                        .toList()))));
    }

    private static FeedPage passingGaps(FeedPage page, Outcome<List<PartitionClock>> outcome) {
        FeedPosition position = page.position();
        if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
            for (PartitionClock each : clocks) {
                if (each.partition().equals(page.partition())) {
                    position = position.passing(each.clock().minus(each.clock().base()));
                }
            }
        }
        return new FeedPage(page.partition(), page.isResync(), page.changes(), position);
    }

    static FaultHooks causalOrderIsIgnored() {
        return inCalls(storage -> new TamperedStorage(storage)
                .on(
                        Requests.Changes.class,
                        request -> storage.call(
                                request.filter().mode() == FeedFilter.Mode.STATES
                                        ? request
                                        : new Requests.Changes(
                                                new FeedFilter(FeedFilter.Mode.EVENTS, Bytes.EMPTY, false),
                                                request.positions()))));
    }

    /** Replicas that get a value from another keep it so much longer. */
    static FaultHooks expiryIsShifted(long millis) {
        return inCalls(storage -> new TamperedStorage(storage).on(Requests.Apply.class, request -> {
            long expiry = request.delta().leaves().stream()
                    .mapToLong(Leaf::expiresMillis)
                    .sum();
            return storage.call(new Requests.Apply(
                    request.placement(),
                    request.delta().expiringAt(expiry == 0 ? 0 : expiry + millis),
                    request.requestId(),
                    request.deadlineNanos()));
        }));
    }

    /** Each renewal writes its values again. */
    static FaultHooks renewalsCopy() {
        return inCalls(storage -> new ForwardingStorage(storage) {
            @Override
            public void mutate(Requests.Mutate request, MutationListener listener) {
                Mutation<DotSet> mutation = request.mutation() instanceof Mutation.Typed<DotSet>(Update update)
                                && update.isRenewal()
                        ? new Mutation.Typed<>(new Update(
                                List.of(new Step(Place.PLAIN, new TypeChange.Renew(false))), update.expiresMillis()))
                        : request.mutation();
                real.mutate(
                        new Requests.Mutate(
                                request.placement(),
                                request.key(),
                                mutation,
                                request.requestId(),
                                request.deadlineNanos()),
                        listener);
            }
        });
    }

    /** Replicas confirm the renewals of others, and keep the expiry that they have. */
    static FaultHooks renewalsAreIgnored() {
        return inCalls(storage -> new TamperedStorage(storage).on(Requests.Apply.class, request -> {
            Delta delta = request.delta();
            List<Leaf> leaves = delta.leaves().stream()
                    .map(leaf -> leaf.renewal() == null ? leaf : leaf.expiring(1, null))
                    .toList();
            return storage.call(new Requests.Apply(
                    request.placement(),
                    new Delta(delta.key(), leaves, delta.context(), delta.events(), delta.history()),
                    request.requestId(),
                    request.deadlineNanos()));
        }));
    }

    /** A read takes the row of the first replica that answers for the rows of all. */
    static FaultHooks oneReplicaIsRead() {
        Map<Long, PaxosReply> first = new TreeMap<>();
        return promises((call, promise) -> call.ballot().equals(PartitionBallot.NONE)
                ? first.computeIfAbsent(call.deadlineNanos(), request -> promise)
                : promise);
    }

    /** A restart forgets all promises. */
    public static FaultHooks bootsHaveNoFloor() {
        return inCalls(WorkloadFaults::withoutFloor);
    }

    private static Storage withoutFloor(Storage storage) {
        AtomicBoolean hasBoot = new AtomicBoolean();
        return new TamperedStorage(storage).on(Requests.Assume.class, request -> {
            Assignment a = request.assignment();
            Retirements told = hasBoot.getAndSet(a.boot() > 0)
                    ? a.retirements()
                    : a.retirements().at(0);
            return storage.call(new Requests.Assume(new Assignment(
                    a.clusterId(),
                    a.node(),
                    a.nodeNumber(),
                    a.boot(),
                    a.formerLife(),
                    a.placement(),
                    a.partitions(),
                    a.held(),
                    a.handedOver(),
                    told)));
        });
    }

    /** A replica that has lost its disk votes again while proposals that it had confirmed are still on their way. */
    public static FaultHooks donorsKeepTheirBallots() {
        return inCalls(storage -> new TamperedStorage(storage).on(Requests.Clocks.class, request -> {
            Set<PartitionId> partitions = request.partitions();
            return storage.call(new Requests.Clocks(partitions))
                    .thenApply(outcome -> outcome.map(clocks -> clocks.stream()
                            .map(c -> new PartitionClock(
                                    c.partition(),
                                    c.clock(),
                                    c.replica(),
                                    c.voting(),
                                    c.promises(),
                                    c.unnamed(),
                                    c.placement(),
                                    c.resume(),
                                    0))
                            .toList()));
        }));
    }

    /** Rows are removed although only a majority has told its events. */
    public static FaultHooks aMajorityIsDrained() {
        return instead(
                PaxosCall.Drain.class,
                (real, call, step) -> reply(new PaxosReply.Drained(call.ballot(), DotSet.EMPTY, 1)));
    }

    /** Acceptors do not remember the versions of groups whose rows go. */
    public static FaultHooks deletedVersionsAreForgotten() {
        return instead(
                PaxosCall.Accept.class,
                (real, call, step) ->
                        real.call(new Requests.Paxos(with(call, call.ballot(), new PaxosCall.Accept(step.row(), 0)))));
    }
}
