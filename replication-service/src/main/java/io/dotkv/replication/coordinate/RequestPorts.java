package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.link.FarWrite;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ports of the shells of requests.
 *
 * @param admission what the request was admitted by
 * @param topology the newest; null while no cluster has formed
 * @param onUnconfirmed is told which replica did not confirm a write that was assigned
 * @param onSuspect is told of a key whose row a replica may have lost
 * @param far sends a delta to these replicas in other regions, a bit for each
 * @param kind what the admission counts, for messages
 */
public record RequestPorts(
        Clock clock,
        Timers timers,
        RequestAdmission admission,
        RequestCounters counters,
        ReplicationSettings settings,
        Supplier<@Nullable Topology> topology,
        Consumer<ReplicaClient> onUnconfirmed,
        Consumer<Key> onSuspect,
        ObjLongConsumer<FarWrite> far,
        String kind) {
    public RequestPorts admittedBy(RequestAdmission other, String otherKind) {
        return new RequestPorts(
                clock, timers, other, counters, settings, topology, onUnconfirmed, onSuspect, far, otherKind);
    }

    public RequestPorts under(Supplier<@Nullable Topology> other) {
        return new RequestPorts(
                clock, timers, admission, counters, settings, other, onUnconfirmed, onSuspect, far, kind);
    }

    /** Admits a request to a cluster and returns null; or returns why not, as the failure for a subject. */
    public @Nullable Function<String, Failure> admit(long sizeBytes, long deadlineNanos) {
        if (admission.isClosed()) {
            return FailureMessages::stopping;
        } else if (deadlineNanos - clock.monotonicNanos() <= 0) {
            return FailureMessages::expired;
        } else if (topology.get() == null) {
            return FailureMessages::noCluster;
        } else if (admission.enter(sizeBytes)) {
            return null;
        }

        return admission.isClosed()
                ? FailureMessages::stopping
                : subject -> FailureMessages.overloaded(subject, "too many " + kind);
    }

    public void unconfirmed(ReplicaClient replica) {
        counters.writesUnconfirmed.increment();
        onUnconfirmed.accept(replica);
    }
}
