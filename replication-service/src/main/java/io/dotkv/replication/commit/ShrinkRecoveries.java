package io.dotkv.replication.commit;

import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeEpoch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the partitions that move to fewer replicas in some region. A majority of those that stay can lack terms and
 * batches, which only a replica that joins gets from its donors. A recovery during the move brings the terms to a
 * majority of both sets, and ends all earlier batches, so that the clocks tell what is left to copy. A region that
 * loses all its replicas commits without the next ones, so it is recovered again when it runs no more commands.
 *
 * <p>On the scheduler of the layer.
 */
public final class ShrinkRecoveries {
    private static final Logger LOG = LoggerFactory.getLogger(ShrinkRecoveries.class);

    private final Clock clock;
    private final Scheduler scheduler;

    /** By region and partition, the version of the placement under which a recovery has succeeded. */
    private final Table<String, PartitionId, Long> recovered = TreeBasedTable.create();

    private long counter;
    private int running;

    public ShrinkRecoveries(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** The partitions that must not enter their next phase yet. Begins their recoveries, unless some run. */
    public Set<PartitionId> pending(Topology topology) {
        ClusterState state = topology.agreement().state();
        SortedMap<String, List<PartitionId>> due = new TreeMap<>();
        for (PartitionId partition : state.layout().which(Placement::isMoving)) {
            Placement placement = topology.layout().placementOf(partition);
            state.regions().groups(placement.current()).forEach((region, present) -> {
                int staying = state.regions().within(placement.next(), region).length;
                if ((placement.isReadAtNext() ? staying == 0 : staying < present.length)
                        && Placement.hasMajority(present, state::hasNumber)
                        && !Objects.equals(recovered.get(region, partition), placement.version())) {
                    due.computeIfAbsent(region, _ -> new ArrayList<>()).add(partition);
                }
            });
        }
        if (running == 0) {
            due.forEach((region, partitions) -> begin(new Electorates(topology.asGuestOf(region)), partitions));
        }
        return Sets.newTreeSet(Iterables.concat(due.values()));
    }

    private void begin(Electorates electorates, List<PartitionId> partitions) {
        Multimaps.index(partitions, partition -> electorates.of(partition).members())
                .asMap()
                .forEach((_, alike) -> {
                    running++;
                    var _ = new BatchRecovery(
                                    new RecoveryCalls(electorates, clock, scheduler),
                                    new TreeSet<>(alike),
                                    HomeEpoch.NONE,
                                    above -> counter = Math.max(counter, above) + 1,
                                    _ -> false)
                            .run()
                            .whenComplete((isDone, defect) -> {
                                running--;
                                if (defect != null) {
                                    LOG.error(
                                            "The last commands of some moving partitions could not be recovered.",
                                            defect);
                                } else if (isDone) {
                                    alike.forEach(each -> recovered.put(
                                            electorates.topology().region(),
                                            each,
                                            electorates.of(each).placement()));
                                }
                            });
                });
    }
}
