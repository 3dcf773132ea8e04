package io.dotkv.replication.commit;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.epoch.Electorate;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Term;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides the undecided batches of some partitions in a new term, as a view change of Viewstamped Replication does. The
 * replicas promise the term, store which batches are kept, and apply those. A home then catches up, and proposes its
 * own batches in that term. The own storage takes part in each step, except under the topology of a guest: its
 * terms may then be those of another region.
 *
 * <p>On the scheduler of the layer.
 */
final class BatchRecovery {
    /** A recovery begins again for a newer fence or a batch with further partitions, and a home's for a higher term. */
    private static final int MAX_BEGINNINGS = 8;

    /**
     * A home waits so long for the receipts of all replicas that respond, also of those that have not promised. A
     * majority is not enough if one of it has just restarted, and forgotten its receipts.
     */
    private static final long RECEIPTS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** If the other replicas are silent for so long, the own storage is asked all the same. */
    private static final long SUPPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** With further partitions, all replicas that respond get so long to promise, since one may be their home. */
    private static final long OTHER_HOME_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final CompletionStage<Boolean> FAILED = CompletableFuture.completedFuture(false);

    private final RecoveryCalls calls;
    private final Topology topology;
    private final int own;
    private final SortedMap<PartitionId, HomeEpoch> opening = new TreeMap<>();
    private final NavigableMap<PartitionId, Electorate> electorates = new TreeMap<>();
    private final LongUnaryOperator counterAbove;
    private final Predicate<BatchHeader> isWanted;
    private final FenceWatch fences;
    private SortedMap<Integer, BatchCall.Prepared> promises = new TreeMap<>();
    private Term term = Term.NONE;
    private int beginnings;
    private boolean isExtended;
    private boolean givesWay;
    private boolean leavesBatches;

    /**
     * @param epoch that in which this node is the home of the partitions; none if it only decides their batches
     * @param counterAbove gives a counter that this process has not used
     * @param isFresh tells the batches that this node has just proposed
     */
    BatchRecovery(
            RecoveryCalls calls,
            Set<PartitionId> partitions,
            HomeEpoch epoch,
            LongUnaryOperator counterAbove,
            Predicate<BatchId> isFresh) {
        // The further partitions of a batch can have a home that is at work, whose batches are on their way.
        this.isWanted = batch -> isFresh.test(batch.id()) || Collections.disjoint(batch.partitions(), partitions);
        this.calls = calls;
        this.topology = calls.electorates().topology();
        ReplicaClient first = topology.all().getFirst();
        this.own = first.isOwn() ? topology.agreement().numberOf(first.node()).orElse(0) : 0;
        this.counterAbove = counterAbove;
        this.fences = new FenceWatch(topology.agreement().state().version());
        include(partitions);
        if (!epoch.isNone()) {
            partitions.forEach(partition -> opening.put(partition, epoch));
        }
    }

    Term term() {
        return term;
    }

    /** Whether the replicas are still applying the segments of a kept batch, which a later recovery has to end. */
    boolean leavesBatches() {
        return leavesBatches;
    }

    /** Fails at its next step if it has any of these partitions. */
    void giveWayIn(Set<PartitionId> partitions) {
        givesWay |= !Collections.disjoint(electorates.keySet(), partitions);
    }

    boolean givesWay() {
        return givesWay;
    }

    private void include(Set<PartitionId> partitions) {
        partitions.forEach(
                partition -> electorates.put(partition, calls.electorates().of(partition)));
    }

    SortedSet<PartitionId> partitions() {
        return ImmutableSortedSet.copyOfSorted(electorates.navigableKeySet());
    }

    /** Completes with whether the recovery has succeeded. */
    CompletionStage<Boolean> run() {
        BatchQuorum quorum = new BatchQuorum(electorates.values());
        if (own == 0
                || givesWay
                || ++beginnings > MAX_BEGINNINGS
                || !quorum.isReachedBy(calls.electorates()::responds)) {
            return FAILED;
        }
        term = new Term(counterAbove.applyAsLong(highest().counter()), own);
        BatchCall.Prepare call =
                new BatchCall.Prepare(topology.placement(), term, partitions(), opening, calls.deadlineNanos());
        long untilNanos = calls.clock().monotonicNanos() + (isExtended ? OTHER_HOME_NANOS : 0);
        return calls.ask(
                        members(),
                        opening.isEmpty() || beginnings > 1 ? member -> calls.call(member, call) : othersFirst(call),
                        some -> suffice(some) && calls.clock().monotonicNanos() - untilNanos >= 0)
                .thenCompose(this::prepared);
    }

    /**
     * Asks the own storage only when another one has taken the call, like the pre-vote of Raft. A former home may not
     * know that its epoch has ended. Its promise would then make it refuse the batches of the present home.
     */
    private IntFunction<CompletionStage<Outcome<BatchCall.Prepared>>> othersFirst(BatchCall.Prepare call) {
        CompletableFuture<Boolean> isSupported = new CompletableFuture<>();
        AtomicLong awaited = new AtomicLong(members().stream()
                .filter(member -> member != own && calls.electorates().responds(member))
                .count());
        calls.scheduler().schedule(() -> isSupported.complete(true), awaited.get() == 0 ? 0 : SUPPORT_NANOS);
        return member -> member == own
                ? isSupported.thenCompose(goesOn -> goesOn
                        ? calls.call(own, call)
                        : CompletableFuture.completedFuture(Outcome.unknown("no other replica has taken the term")))
                : calls.call(member, call).whenComplete((outcome, _) -> {
                    if (outcome instanceof Outcome.Done || awaited.decrementAndGet() == 0) {
                        isSupported.complete(outcome instanceof Outcome.Done);
                    }
                });
    }

    private Set<Integer> members() {
        Set<Integer> replicas = new TreeSet<>(new BatchQuorum(electorates.values()).members());
        return topology.isGuest() ? replicas : Sets.union(replicas, Set.of(own));
    }

    private Term highest() {
        return promises.values().stream().map(BatchCall.Prepared::highest).reduce(Term.NONE, Term::max);
    }

    private boolean suffice(Map<Integer, BatchCall.Prepared> some) {
        return (topology.isGuest() || some.containsKey(own)) && RecoveryPlan.suffice(electorates.values(), some);
    }

    private boolean haveEnough(Map<Integer, ?> answers) {
        return suffice(Maps.filterKeys(promises, answers::containsKey));
    }

    private <T> boolean areDoubted(Map<Integer, T> answers, ToLongFunction<T> fenceOf) {
        boolean areDoubted = false;
        for (T answer : answers.values()) {
            areDoubted |= fences.doubts(fenceOf.applyAsLong(answer));
        }
        return areDoubted;
    }

    private CompletionStage<Boolean> prepared(SortedMap<Integer, BatchCall.Prepared> answers) {
        promises = answers;
        if (!suffice(answers)) {
            return FAILED;
        } else if (givesWay || (opening.isEmpty() && highest().isAfter(term))) {
            // The later term may end the batches. If it does not, the next recovery begins above it.
            var _ = counterAbove.applyAsLong(highest().counter());
            return FAILED;
        }
        RecoveryPlan plan = RecoveryPlan.of(electorates, answers, isWanted);
        include(plan.further());
        isExtended |= !plan.further().isEmpty();
        if (areDoubted(answers, BatchCall.Prepared::fence)
                || !term.isAfter(highest())
                || !plan.further().isEmpty()) {
            return run();
        }
        BatchCall.Accept call = new BatchCall.Accept(
                topology.placement(),
                term,
                partitions(),
                plan.kept(),
                plan.doubtful().stream()
                        .flatMap(batch -> Stream.ofNullable(batch.firstWrite()))
                        .toList(),
                !opening.isEmpty(),
                calls.deadlineNanos());
        long untilNanos = calls.clock().monotonicNanos() + (opening.isEmpty() ? 0 : RECEIPTS_NANOS);
        return calls.ask(
                        members(),
                        member -> restore(member, plan.kept()).thenCompose(_ -> calls.call(member, call)),
                        some -> haveEnough(some) && calls.clock().monotonicNanos() - untilNanos >= 0)
                .thenCompose(accepted -> areDoubted(accepted, BatchCall.Accepted::fence)
                        ? run()
                        : haveEnough(accepted) ? commit(plan, accepted) : FAILED);
    }

    private boolean holds(int member, BatchId id) {
        BatchCall.Prepared promise = promises.get(member);
        return promise != null
                && Iterables.any(promise.held(), held -> held.header().id().equals(id));
    }

    /**
     * Brings a member the kept batches that it lacks. If that fails, the member refuses the next step. A large batch
     * has to arrive before the next one is fetched, which bounds the memory.
     */
    private CompletionStage<?> restore(int member, List<BatchId> kept) {
        Term proposed = term;
        CompletableFuture<?> mayFetch = CompletableFuture.completedFuture(true);
        List<CompletableFuture<?>> restored = new ArrayList<>();
        for (BatchId id : Iterables.filter(kept, each -> !holds(member, each))) {
            int holder = holds(own, id) ? own : Iterables.find(promises.keySet(), other -> holds(other, id));
            CompletableFuture<Boolean> isSmall = new CompletableFuture<>();
            restored.add(mayFetch.thenComposeAsync(_ -> fetch(holder, id), calls.scheduler()::execute)
                    .thenCompose(batch -> {
                        if (batch.isEmpty()) {
                            return CompletableFuture.completedFuture(Outcome.done(false));
                        } else if (!batch.get().isLarge()) {
                            isSmall.complete(true);
                        }
                        return calls.copySegments(batch.get().header(), holder, member)
                                .thenCompose(_ -> calls.call(
                                        member,
                                        new BatchCall.Restore(
                                                topology.placement(),
                                                batch.get().in(proposed),
                                                calls.deadlineNanos())));
                    }));
            mayFetch = CompletableFuture.anyOf(isSmall, restored.getLast());
        }
        return CompletableFuture.allOf(restored.toArray(CompletableFuture<?>[]::new));
    }

    /** Gives nothing if the holder fails, so that the next recovery can begin. */
    private CompletionStage<Optional<CommandBatch>> fetch(int holder, BatchId id) {
        BatchCall.Fetch call = new BatchCall.Fetch(id, calls.deadlineNanos());
        return calls.ask(List.of(holder), member -> calls.call(member, call), _ -> false)
                .thenApply(answers -> answers.getOrDefault(holder, Optional.empty()));
    }

    private CompletionStage<Boolean> commit(RecoveryPlan plan, SortedMap<Integer, BatchCall.Accepted> accepted) {
        Map<Boolean, List<BatchId>> byStability = plan.doubtful().stream()
                .collect(Collectors.partitioningBy(
                        batch -> batch.firstWrite() != null
                                && Iterables.any(
                                        accepted.values(), each -> each.known().contains(batch.firstWrite())),
                        Collectors.mapping(BatchHeader::id, Collectors.toList())));
        if (!plan.doubtful().isEmpty()) {
            tell(new BatchCall.Undo(byStability.getOrDefault(false, List.of()), calls.deadlineNanos()));
            tellStable(byStability.getOrDefault(true, List.of()));
        }
        if (plan.kept().isEmpty()) {
            return open(accepted);
        }
        BatchCall.Replicate call = new BatchCall.Replicate(
                topology.placement(), null, plan.kept(), List.of(), true, calls.deadlineNanos());
        // Segments can take long to apply. A home does not wait for that, since its storage holds their keys meanwhile.
        List<BatchId> awaited =
                plan.kept().stream().filter(id -> !hasSegments(id)).toList();
        Predicate<Map<Integer, BatchCall.Ack>> suffice = acks -> areStable(awaited, acks);
        // A replica lacks a kept batch if it has meanwhile heard that it is stable.
        Predicate<Map<Integer, BatchCall.Ack>> cannotSuffice = acks -> !haveEnough(Maps.filterKeys(
                accepted,
                member ->
                        !acks.containsKey(member) || acks.get(member).applied().containsAll(awaited)));
        return calls.ask(accepted.keySet(), member -> calls.call(member, call), suffice.or(cannotSuffice))
                .thenCompose(acks -> {
                    if (givesWay || !suffice.test(acks)) {
                        return FAILED;
                    }
                    List<BatchId> stable = plan.kept().stream()
                            .filter(id -> areStable(List.of(id), acks))
                            .toList();
                    tellStable(stable);
                    leavesBatches = stable.size() < plan.kept().size();
                    return leavesBatches && opening.isEmpty() ? FAILED : open(accepted);
                });
    }

    private boolean hasSegments(BatchId id) {
        return promises.values().stream()
                .flatMap(promise -> promise.held().stream())
                .anyMatch(held ->
                        held.header().hasSegments() && held.header().id().equals(id));
    }

    private boolean areStable(List<BatchId> ids, Map<Integer, BatchCall.Ack> acks) {
        return haveEnough(Maps.filterValues(acks, ack -> ack.applied().containsAll(ids)));
    }

    private void tellStable(List<BatchId> ids) {
        tell(new BatchCall.Replicate(topology.placement(), null, List.of(), ids, false, calls.deadlineNanos()));
    }

    /** A storage that misses the call begins a recovery of its own. */
    private void tell(BatchCall<?> call) {
        for (int member : Iterables.filter(members(), calls.electorates()::responds)) {
            var _ = calls.call(member, call);
        }
    }

    private CompletionStage<Boolean> open(SortedMap<Integer, BatchCall.Accepted> accepted) {
        if (opening.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        List<CallReceipt> receipts = accepted.values().stream()
                .flatMap(each -> each.receipts().stream())
                .distinct()
                .toList();
        long since = RecoveryPlan.receiptsSince(new BatchQuorum(electorates.values()), accepted);
        return calls.electorates()
                .catchUp(own, opening.keySet(), calls.scheduler())
                .thenCompose(caughtUp -> calls.call(
                        own,
                        new BatchCall.Open(
                                term,
                                ImmutableSortedMap.copyOf(Maps.filterKeys(opening, caughtUp::contains)),
                                receipts,
                                since,
                                calls.deadlineNanos())))
                .handleAsync((outcome, _) -> outcome instanceof Outcome.Done, calls.scheduler()::execute);
    }
}
