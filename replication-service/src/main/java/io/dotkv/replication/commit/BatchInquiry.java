package io.dotkv.replication.commit;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.epoch.Electorate;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchCall.HeldHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Ends those held batches of the own storage that a recovery has decided without it, as after a pause or a cut. It only
 * asks the other replicas. A further recovery would outbid the present home, and hold up the commands of all nodes.
 *
 * <p>On the scheduler of the layer.
 */
final class BatchInquiry {
    /** For so long it waits for the answer of a replica that responds, and might complete a majority. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RecoveryCalls calls;
    private final Topology topology;
    private final Storage own;
    private final List<HeldHeader> open;

    BatchInquiry(RecoveryCalls calls, Storage own, List<HeldHeader> batches) {
        this.calls = calls;
        this.topology = calls.electorates().topology();
        this.own = own;
        this.open = new ArrayList<>(batches);
    }

    static SortedSet<PartitionId> partitionsOf(List<HeldHeader> batches) {
        return batches.stream()
                .flatMap(held -> held.header().partitions().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Completes with the batches that need a recovery. */
    CompletionStage<List<HeldHeader>> run() {
        List<HeldHeader> asked = open.stream()
                .filter(held -> !held.header().hasSegments() && quorumOf(held).isReachedBy(this::isAsked))
                .toList();
        if (asked.isEmpty()) {
            return CompletableFuture.completedFuture(open);
        }
        // The lowest term of the batches outbids no home.
        Term lowest = asked.stream()
                .flatMap(held -> held.header().terms().values().stream())
                .min(Term::compareTo)
                .orElseThrow();
        BatchCall.Prepare call = new BatchCall.Prepare(
                topology.placement(), lowest, partitionsOf(asked), new TreeMap<>(), calls.deadlineNanos());
        long untilNanos = calls.clock().monotonicNanos() + PATIENCE_NANOS;
        return calls.ask(
                        membersOf(asked),
                        member -> calls.call(member, call),
                        some -> decided(asked, some).size()
                                        == asked.stream()
                                                .filter(held -> mayBeDecided(held, some))
                                                .count()
                                || calls.clock().monotonicNanos() - untilNanos >= 0)
                .thenApply(reports -> decided(asked, reports))
                .thenCompose(decided -> decided.isEmpty() ? CompletableFuture.completedFuture(true) : end(decided))
                .thenCompose(_ -> own.call(new BatchCall.ListHeld(calls.deadlineNanos())))
                .thenApplyAsync(this::stillOpen, calls.scheduler()::execute);
    }

    /** Leaves out the batches that have ended by themselves meanwhile. */
    private List<HeldHeader> stillOpen(Outcome<List<HeldHeader>> listing) {
        if (listing instanceof Outcome.Done<List<HeldHeader>>(List<HeldHeader> held)) {
            Set<BatchId> ids = ImmutableSet.copyOf(
                    Lists.transform(held, each -> each.header().id()));
            open.removeIf(each -> !ids.contains(each.header().id()));
        }
        return open;
    }

    private boolean mayBeDecided(HeldHeader held, Map<Integer, BatchCall.Prepared> some) {
        return quorumOf(held)
                .isReachedBy(member -> some.containsKey(member)
                        ? RecoveryPlan.isPast(held.header(), some.get(member))
                        : isAsked(member));
    }

    private List<HeldHeader> decided(List<HeldHeader> batches, Map<Integer, BatchCall.Prepared> reports) {
        FenceWatch fences = new FenceWatch(topology.agreement().state().version());
        if (!Iterables.all(reports.values(), report -> fences.covers(report.fence()))) {
            return List.of();
        }
        return batches.stream()
                .filter(held -> RecoveryPlan.isDecided(held.header(), electoratesOf(held), reports))
                .toList();
    }

    /** A tentative batch is stable if another replica has its first write, and void if a majority lacks that. */
    private CompletionStage<Boolean> end(List<HeldHeader> decided) {
        List<HeldHeader> tentative =
                decided.stream().filter(HeldHeader::isTentative).toList();
        List<HeldHeader> others =
                decided.stream().filter(held -> !held.isTentative()).toList();
        var _ = own.call(new BatchCall.Drop(ended(others), List.of(), calls.deadlineNanos()));
        Requests.Clocks call = new Requests.Clocks(partitionsOf(tentative));
        return calls.ask(
                        membersOf(tentative),
                        member -> calls.call(member, call),
                        some -> Iterables.all(tentative, held -> isStable(held, some) || isVoid(held, some)))
                .thenApply(clocks -> {
                    List<BatchId> stable = ended(tentative.stream()
                            .filter(held -> isStable(held, clocks))
                            .toList());
                    List<BatchId> undone = ended(tentative.stream()
                            .filter(held -> isVoid(held, clocks))
                            .toList());
                    var _ = own.call(new BatchCall.Undo(undone, calls.deadlineNanos()));
                    var _ = own.call(new BatchCall.Replicate(
                            topology.placement(), null, List.of(), stable, false, calls.deadlineNanos()));
                    return true;
                });
    }

    private List<BatchId> ended(List<HeldHeader> batches) {
        open.removeAll(batches);
        return batches.stream().map(held -> held.header().id()).toList();
    }

    private boolean isStable(HeldHeader held, Map<Integer, List<PartitionClock>> clocks) {
        KeyDot write = held.header().firstWrite();
        return write != null
                && Iterables.any(
                        Iterables.concat(clocks.values()),
                        each -> isOf(each, write) && each.clock().contains(write.dot()));
    }

    private boolean isVoid(HeldHeader held, Map<Integer, List<PartitionClock>> clocks) {
        KeyDot write = held.header().firstWrite();
        IntPredicate votes = member -> clocks.getOrDefault(member, List.of()).stream()
                .anyMatch(each -> write != null
                        && isOf(each, write)
                        && each.votesLocally()
                        && each.placement() <= topology.placement());
        return write == null || (!isStable(held, clocks) && quorumOf(held).isReachedBy(votes));
    }

    private boolean isOf(PartitionClock clock, KeyDot write) {
        return clock.partition().equals(topology.partitionOf(write.key()));
    }

    private boolean isAsked(int member) {
        return calls.electorates().responds(member) && !calls.isOwn(member);
    }

    private Set<Integer> membersOf(List<HeldHeader> batches) {
        return batches.stream()
                .flatMap(held -> quorumOf(held).members().stream())
                .filter(this::isAsked)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private BatchQuorum quorumOf(HeldHeader held) {
        return new BatchQuorum(electoratesOf(held));
    }

    private List<Electorate> electoratesOf(HeldHeader held) {
        return Lists.transform(held.header().partitions().asList(), calls.electorates()::of);
    }
}
