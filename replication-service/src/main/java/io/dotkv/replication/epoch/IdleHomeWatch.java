package io.dotkv.replication.epoch;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells a node without commands the home in force, if all partitions have the same one. It asks for no lease, so it
 * changes no home. To spare an idle cluster the messages, it watches the promise of the nearest replica, and asks the
 * others only for a while after something has changed. Any thread.
 */
public final class IdleHomeWatch {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The promises of one change reach the replicas at different times, so one census is not enough. */
    private static final int CENSUSES = 5;

    private static final List<EpochRequest> REPORT =
            List.of(new EpochRequest(new PartitionId(0), EpochRequest.Action.LEASE, HomeEpoch.NONE));

    private final ReplicationPorts ports;
    private boolean isLooking;
    private long nextLookNanos;
    private int censusesLeft;
    private @Nullable Signs signs;
    private @Nullable NodeId found;

    private record Signs(long placement, List<ReplicaClient> responding, HomeEpoch promised) {}

    public IdleHomeWatch(ReplicationPorts ports) {
        this.ports = ports;
        this.nextLookNanos = ports.clock().monotonicNanos();
    }

    /** The home as of the last look, if it responds. Begins the next look if that is due. */
    public synchronized Optional<ReplicaClient> home(Topology under) {
        if (!isLooking && ports.clock().monotonicNanos() - nextLookNanos >= 0) {
            isLooking = true;
            ports.scheduler().execute(() -> look(under));
        }
        return Optional.ofNullable(found).flatMap(under::find).filter(ReplicaClient::responds);
    }

    /** Takes the home that the polls for this node's commands have found. */
    public synchronized void polled(NodeId home) {
        found = home;
    }

    private void look(Topology under) {
        List<ReplicaClient> responding = under.all().stream()
                .filter(each ->
                        each.responds() && under.homeOrder(Consistency.DEFAULT).contains(each))
                .toList();
        if (responding.isEmpty()) {
            end();
            return;
        }
        long deadlineNanos = ports.clock().monotonicNanos() + Canvass.PATIENCE_NANOS;
        ReplicaClient.onEnd(
                responding
                        .getFirst()
                        .storage()
                        .call(new HomeCall.Poll(under.placement(), REPORT, List.of(), 0, deadlineNanos)),
                outcome -> {
                    HomeEpoch promised = outcome instanceof Outcome.Done<HomeCall.PollAnswer>(var answer)
                            ? answer.promises().getFirst().promised()
                            : HomeEpoch.NONE;
                    ports.scheduler().execute(() -> compare(under, new Signs(under.placement(), responding, promised)));
                });
    }

    private synchronized void compare(Topology under, Signs present) {
        censusesLeft = present.equals(signs) ? censusesLeft : CENSUSES;
        signs = present;
        if (censusesLeft == 0) {
            end();
        } else {
            var _ = CensusPoll.run(under, ports).thenAccept(this::counted);
        }
    }

    private synchronized void counted(HomeCensus census) {
        if (census.unknown() == 0) {
            censusesLeft--;
            found = census.homes().values().stream().findFirst().orElse(null);
        }
        end();
    }

    private synchronized void end() {
        isLooking = false;
        nextLookNanos = ports.clock().monotonicNanos() + LOOK_NANOS;
    }
}
