package io.dotkv.simulation.history;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import java.util.Map;
import java.util.TreeMap;

/** The events of retired actors that no replica had, as far as any node has shown the agreement on them. */
public final class DiscardedEvents {
    private final Map<Actor, Retirement> committed = new TreeMap<>();

    public void learn(ClusterView view) {
        view.agreement()
                .ifPresent(agreement -> agreement.state().retirements().pending().values().stream()
                        .filter(Retirement::isCommitted)
                        .forEach(retirement -> committed.put(retirement.first(), retirement)));
    }

    public boolean contains(PartitionId partition, Dot dot) {
        return committed.values().stream()
                .filter(retirement -> retirement.ends().containsKey(partition))
                .anyMatch(retirement -> !retirement.admits(partition, DotSet.of(dot)));
    }
}
