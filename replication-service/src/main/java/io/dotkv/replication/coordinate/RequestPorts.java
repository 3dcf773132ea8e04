package io.dotkv.replication.coordinate;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ports of the shells of requests.
 *
 * @param admission what the request was admitted by
 * @param topology the newest; null while no cluster has formed
 * @param onUnconfirmed is told which replica did not confirm a write that was assigned
 */
public record RequestPorts(
        Clock clock,
        Timers timers,
        RequestAdmission admission,
        RequestCounters counters,
        ReplicationSettings settings,
        Supplier<@Nullable Topology> topology,
        Consumer<ReplicaClient> onUnconfirmed) {
    public RequestPorts admittedBy(RequestAdmission other) {
        return new RequestPorts(clock, timers, other, counters, settings, topology, onUnconfirmed);
    }

    public void unconfirmed(ReplicaClient replica) {
        counters.writesUnconfirmed.increment();
        onUnconfirmed.accept(replica);
    }
}
