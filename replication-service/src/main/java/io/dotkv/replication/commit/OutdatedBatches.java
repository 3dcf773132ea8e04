package io.dotkv.replication.commit;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ends the batches of the own storage that are stable or void, without its knowing which. A slow get may have read the
 * other replicas before they got such a batch, and so rely on this one. The storage therefore first catches up. A batch
 * with segments can be outdated here while the others still apply it, so that catch-up waits until they have forgotten
 * it.
 *
 * <p>On the scheduler of the layer.
 */
final class OutdatedBatches {
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Storage storage;
    private final Clock clock;
    private final Scheduler scheduler;
    private boolean isCatchingUp;

    OutdatedBatches(Storage storage, Clock clock, Scheduler scheduler) {
        this.storage = storage;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** Takes all batches that the storage holds. */
    void end(List<BatchCall.HeldHeader> all, Electorates electorates) {
        List<BatchHeader> outdated = new ArrayList<>();
        for (BatchCall.HeldHeader held : all) {
            if (held.isOutdated()) {
                outdated.add(held.header());
            } else if (Iterables.any(held.header().partitions(), electorates::hasLeft)) {
                drop(List.of(held.header().id()), List.of());
            }
        }
        if (!outdated.isEmpty() && !isCatchingUp) {
            catchUp(outdated, electorates);
        }
    }

    private void catchUp(List<BatchHeader> outdated, Electorates electorates) {
        Topology topology = electorates.topology();
        int own =
                topology.agreement().numberOf(topology.all().getFirst().node()).orElse(0);
        Set<PartitionId> needed = outdated.stream()
                .flatMap(batch -> batch.partitions().stream())
                .filter(partition -> topology.layout().placementOf(partition).isHeldBy(own))
                .collect(Collectors.toCollection(TreeSet::new));
        isCatchingUp = true;
        var _ = whichAreOver(outdated, electorates)
                .thenCompose(over -> electorates
                        .catchUp(own, needed, scheduler)
                        .thenApply(caughtUp -> over.stream()
                                .filter(batch ->
                                        Collections.disjoint(batch.partitions(), Sets.difference(needed, caughtUp)))
                                .map(BatchHeader::id)
                                .toList()))
                .whenComplete((ended, _) -> {
                    isCatchingUp = false;
                    drop(List.of(), ended == null ? List.of() : ended);
                });
    }

    /** Leaves out the batches with segments that a majority may still hold. */
    private CompletionStage<List<BatchHeader>> whichAreOver(List<BatchHeader> outdated, Electorates electorates) {
        Set<Integer> members = new TreeSet<>();
        outdated.stream()
                .filter(BatchHeader::hasSegments)
                .forEach(batch -> members.addAll(quorumOf(batch, electorates).members()));
        if (members.isEmpty()) {
            return CompletableFuture.completedFuture(outdated);
        }
        RecoveryCalls calls = new RecoveryCalls(electorates, clock, scheduler);
        return calls.ask(
                        members,
                        member -> calls.call(member, new BatchCall.ListHeld(calls.deadlineNanos())),
                        _ -> false)
                .thenApply(lists -> outdated.stream()
                        .filter(batch -> !batch.hasSegments()
                                || Iterables.any(batch.partitions(), electorates::hasLeft)
                                || quorumOf(batch, electorates).isMetBy(member -> lacks(lists.get(member), batch)))
                        .toList());
    }

    private static BatchQuorum quorumOf(BatchHeader batch, Electorates electorates) {
        return new BatchQuorum(Iterables.transform(batch.partitions(), electorates::of));
    }

    private static boolean lacks(@Nullable List<BatchCall.HeldHeader> held, BatchHeader batch) {
        return held != null
                && held.stream()
                        .allMatch(
                                each -> each.isOutdated() || !each.header().id().equals(batch.id()));
    }

    private void drop(List<BatchId> outdated, List<BatchId> caughtUp) {
        var _ = storage.call(new BatchCall.Drop(outdated, caughtUp, clock.monotonicNanos() + CALL_NANOS));
    }
}
