package io.dotkv.simulation.invariant.data;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.storage.grpc.exchange.SilenceDetector.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node that bounds the lag from one region to another says that a majority of the second has each local write which
 * the first had acknowledged that long ago. A replica that is down or has no vote is taken to have them.
 */
public final class LagIsNeverTooLow implements Invariant {
    /** The clock of the node may be slow by this part. */
    private static final int DRIFT = 1_000;

    private final History history;
    private final Map<Integer, SimulatedNode> members = new TreeMap<>();
    private final Map<String, List<ClientWrite>> writes = new TreeMap<>();

    /** For each pair of regions, how many of the writes of the first were found in the second. */
    private final Map<String, Integer> found = new TreeMap<>();

    private @Nullable ClusterState newest;

    public LagIsNeverTooLow(History history) {
        this.history = history;
    }

    @Override
    public String sentence() {
        return "The lag that a node reports is never too low.";
    }

    @Override
    public void viewed(SimulatedNode node, ClusterView view, Verdict verdict) {
        view.agreement().ifPresent(agreement -> {
            agreement.numberOf(node.id()).ifPresent(number -> members.put(number, node));
            if (newest == null || agreement.state().version() > newest.version()) {
                newest = agreement.state();
            }
        });
    }

    @Override
    public void wrote(ClientWrite write, Verdict verdict) {
        if (write.regions().size() == 1 && write.dot().isPresent() && write.copies() > history.losses()) {
            writes.computeIfAbsent(write.regions().getFirst(), first -> new ArrayList<>())
                    .add(write);
        }
    }

    @Override
    public void reported(SimulatedNode node, RegionLag lag, long nowNanos, Verdict verdict) {
        if (lag.atMostNanos().isEmpty()
                || (newest != null && newest.regions().givenUp().contains(lag.from()))) {
            return;
        }
        long boundNanos = lag.atMostNanos().getAsLong();
        List<ClientWrite> acknowledged = writes.getOrDefault(lag.from(), List.of());
        String pair = lag.from() + " to " + lag.to();
        for (int at = found.getOrDefault(pair, 0); at < acknowledged.size(); found.put(pair, ++at)) {
            ClientWrite write = acknowledged.get(at);
            long ageNanos = nowNanos - write.endedNanos();
            if (ageNanos <= boundNanos + boundNanos / DRIFT) {
                return;
            }
            if (lacks(lag.to(), write)) {
                verdict.violated(node.id() + " bounds the lag from " + pair + " by " + boundNanos / 1_000_000
                        + " ms, and no majority there has " + write.dot().orElseThrow() + " of write "
                        + write.requestId() + ", which is " + ageNanos / 1_000_000 + " ms old");
            }
        }
    }

    private boolean lacks(String region, ClientWrite write) {
        ClusterState state = Objects.requireNonNull(newest);
        PartitionId partition = history.partitionOf(write.key());
        int[] replicas = state.regions()
                .within(state.layout().placementOf(partition.number()).readers(), region);
        long lacking = Arrays.stream(replicas)
                .mapToObj(members::get)
                .filter(node -> node != null && node.isMember())
                .flatMap(node -> node.clockOf(partition).stream())
                .filter(clock ->
                        clock.voting() && !clock.clock().contains(write.dot().orElseThrow()))
                .count();
        return replicas.length > history.losses() && 2 * lacking >= replicas.length;
    }
}
