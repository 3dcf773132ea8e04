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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Ends the batches of the own storage that are stable or void, without its knowing which. A slow get may have read the
 * other replicas before they got such a batch, and so rely on this one. The storage therefore first catches up.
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
        var _ = electorates.catchUp(own, needed, scheduler).whenComplete((caughtUp, _) -> {
            isCatchingUp = false;
            Set<PartitionId> lacking = caughtUp == null ? needed : Sets.difference(needed, caughtUp);
            drop(
                    List.of(),
                    outdated.stream()
                            .filter(batch -> Collections.disjoint(batch.partitions(), lacking))
                            .map(BatchHeader::id)
                            .toList());
        });
    }

    private void drop(List<BatchId> outdated, List<BatchId> caughtUp) {
        var _ = storage.call(new BatchCall.Drop(outdated, caughtUp, clock.monotonicNanos() + CALL_NANOS));
    }
}
