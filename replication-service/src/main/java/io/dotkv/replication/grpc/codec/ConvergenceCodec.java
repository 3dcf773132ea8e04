package io.dotkv.replication.grpc.codec;

import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.replication.v1.Contact;
import io.dotkv.proto.replication.v1.ConvergeRequest;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.Convergence;
import io.dotkv.proto.replication.v1.ConvergingNode;
import io.dotkv.proto.replication.v1.GetPullsResponse;
import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Encodes convergence reports. */
public final class ConvergenceCodec {
    private ConvergenceCodec() {}

    public static Operation<ConvergenceReport> decode(ConvergeRequest request) {
        RequestCheck check = new RequestCheck("The convergence");
        Optional<ConvergenceGoal> goal = Optional.empty();
        try {
            if (!request.getGoal().isEmpty()) {
                goal = Optional.of(
                        ConvergenceGoal.decode(Bytes.wrap(request.getGoal().toByteArray())));
            }
        } catch (MalformedException e) {
            check.wrong("goal", "is none that a node gave (" + e.getMessage() + "); leave it empty to begin");
        }
        return check.passed(new AdminOperation.Converge(goal));
    }

    public static ConvergeResponse encode(ConvergenceReport reported) {
        ConvergeResponse.Builder response = ConvergeResponse.newBuilder()
                .setConvergence(reported.isReached() ? Convergence.CONVERGED : Convergence.NOT_CONVERGED)
                .setGoal(
                        UnsafeByteOperations.unsafeWrap(reported.goal().encode().array()));
        for (ConvergenceReport.Distance distance : reported.nodes()) {
            ConvergingNode.Builder node = ConvergingNode.newBuilder()
                    .setNode(distance.node().name())
                    .setContact(distance.isReached() ? Contact.REACHED : Contact.NOT_REACHED);
            distance.missingEvents().ifPresent(node::setMissingEvents);
            distance.missingPartitions().ifPresent(node::setMissingPartitions);
            response.addNodes(node);
        }
        return response.build();
    }

    public static GetPullsResponse encode(List<ReplicationStatus.PeerStatus> peers, long nowNanos) {
        GetPullsResponse.Builder response = GetPullsResponse.newBuilder();
        peers.forEach(peer -> response.addPeersBuilder()
                .setNode(peer.node().name())
                .setEvents(peer.eventsPulled())
                .setFailures(peer.failures())
                .setProblem(peer.trouble())
                .setProblemMillis(
                        peer.trouble().isEmpty()
                                ? 0
                                : TimeUnit.NANOSECONDS.toMillis(nowNanos - peer.troubleSinceNanos())));
        return response.build();
    }
}
