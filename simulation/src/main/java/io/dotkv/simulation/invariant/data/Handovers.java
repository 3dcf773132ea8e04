package io.dotkv.simulation.invariant.data;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the writes that no majority has confirmed, until all replicas have them. A new replica votes when it has the
 * writes of every majority. So such a write can be missed from the time at which a replica that has confirmed it loses
 * the partition, until it is handed over.
 */
final class Handovers {
    private final History history;
    private final Map<Integer, SimulatedNode> members = new TreeMap<>();
    private final Map<PartitionId, List<ClientWrite>> pending = new TreeMap<>();
    /** By request id, when each write of a former replica was found at all present ones. */
    private final Map<String, Long> handedOverNanos = new TreeMap<>();

    private @Nullable Agreement newest;

    Handovers(History history) {
        this.history = history;
    }

    void add(ClientWrite write) {
        pending.computeIfAbsent(history.partitionOf(write.key()), _ -> new ArrayList<>())
                .add(write);
        noteIfLeft(write);
    }

    void viewed(SimulatedNode node, Agreement agreement) {
        agreement.numberOf(node.id()).ifPresent(number -> members.put(number, node));
        if (newest == null || agreement.layout().version() > newest.layout().version()) {
            pending.keySet().forEach(this::look);
            newest = agreement;
            pending.values().forEach(writes -> writes.forEach(this::noteIfLeft));
        }
    }

    private void noteIfLeft(ClientWrite write) {
        Agreement agreement = Objects.requireNonNull(newest);
        Placement placement = agreement.layout().placementOf(history.partitionOf(write.key()));
        boolean doAllStay = write.acknowledgedBy().stream()
                .map(node -> agreement.numberOf(node).orElse(-1))
                .allMatch(number -> Placement.contains(placement.current(), number)
                        && (!placement.isMoving() || Placement.contains(placement.next(), number)));
        if (!doAllStay) {
            handedOverNanos.put(write.requestId(), Long.MAX_VALUE);
        }
    }

    /** The replicas of a partition may have got further writes. */
    void look(PartitionId partition) {
        List<ClientWrite> writes = pending.get(partition);
        if (writes == null || writes.isEmpty() || newest == null) {
            return;
        }
        List<DotSet> clocks = IntStream.of(
                        newest.layout().placementOf(partition).holders())
                .mapToObj(number -> Optional.ofNullable(members.get(number))
                        .flatMap(node -> node.clockOf(partition))
                        .map(PartitionClock::clock)
                        .orElse(DotSet.EMPTY))
                .toList();
        writes.removeIf(write -> {
            boolean isEverywhere =
                    clocks.stream().allMatch(clock -> clock.contains(write.dot().orElseThrow()));
            if (isEverywhere) {
                handedOverNanos.replace(write.requestId(), history.nowNanos());
            }
            return isEverywhere;
        });
    }

    /** Whether a former replica had still to hand the write over at this true time. */
    boolean isAwaited(ClientWrite write, long nanos) {
        return handedOverNanos.getOrDefault(write.requestId(), Long.MIN_VALUE) >= nanos;
    }
}
