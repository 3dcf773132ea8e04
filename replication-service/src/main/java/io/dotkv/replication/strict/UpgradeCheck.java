package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether all members can read proposals of the second format, which has pages and users. A member is asked
 * until it says so, and again after it was away. Only availability depends on the answer: a node that cannot read a
 * proposal refuses its group.
 *
 * <p>Any thread.
 */
final class UpgradeCheck {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long IDLE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RequestPorts port;

    /** Those whose last answer was yes. */
    private final Set<NodeId> upgraded = ConcurrentHashMap.newKeySet();

    /** Those that are being asked, or have said yes since they were last away. */
    private final Set<NodeId> asked = ConcurrentHashMap.newKeySet();

    UpgradeCheck(RequestPorts port) {
        this.port = port;
    }

    /** Works until the layer takes no more requests. */
    void start() {
        port.timers().run(this::round, areAllUpgraded() ? IDLE_PAUSE_NANOS : PAUSE_NANOS);
    }

    boolean areAllUpgraded() {
        Topology topology = port.topology().get();
        return topology != null && topology.all().stream().allMatch(member -> upgraded.contains(member.node()));
    }

    private void round() {
        Topology topology = port.topology().get();
        if (port.admission().isClosed()) {
            return;
        } else if (topology != null) {
            for (ReplicaClient member : topology.all()) {
                if (!member.isReachable()) {
                    asked.remove(member.node());
                } else if (asked.add(member.node())) {
                    ask(topology, member);
                }
            }
        }
        start();
    }

    private void ask(Topology topology, ReplicaClient member) {
        PaxosCall probe = new PaxosCall(
                topology.placement(),
                KeySpace.RECEIPTS.row(Bytes.EMPTY),
                PartitionBallot.NONE,
                new PaxosCall.Probe(member.isOwn()),
                port.clock().monotonicNanos() + CALL_NANOS);
        ReplicaClient.onEnd(member.storage().call(new Requests.Paxos(probe)), outcome -> {
            if (outcome instanceof Outcome.Done<PaxosReply>(PaxosReply.Accepted _)) {
                upgraded.add(member.node());
                return;
            } else if (outcome instanceof Outcome.Refused<PaxosReply>(Refusal refusal)
                    && refusal.reason() == Refusal.Reason.NOT_UNDERSTOOD) {
                upgraded.remove(member.node());
            }
            asked.remove(member.node());
        });
    }
}
