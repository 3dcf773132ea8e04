package io.dotkv.cluster.grpc;

import io.dotkv.cluster.admin.ClusterAdmin;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.Cluster.Departed;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.DecommissionRequest;
import io.dotkv.proto.cluster.v1.LeaveForGoodRequest;
import io.dotkv.proto.cluster.v1.LeaveForGoodResponse;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Makes a named member leave. The member itself is asked, because only then does it know that its departure is no
 * error, and ends its process in order. Any thread.
 *
 * @param channels to the cluster layer of a node at an address. No call may reach whoever else listens there: that node
 *     would leave
 */
record Decommissions(Cluster cluster, ClusterAdmin admin, BiFunction<NodeIdentity, String, Channel> channels) {
    /** More than the member waits for an agreement. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    CompletionStage<Departed> begin(DecommissionRequest request) {
        NodeId node = WireText.node(request.getNode());
        if (request.getCancel() && request.getForce()) {
            throw new IllegalArgumentException("cancel cannot be combined with force");
        } else if (request.getCancel()) {
            return admin.stay(node);
        }
        return cluster.view()
                .thenCompose(view -> node.equals(view.self())
                        ? cluster.leaveForGood(request.getForce())
                        : ask(view, node, request.getForce()));
    }

    private CompletionStage<Departed> ask(ClusterView view, NodeId node, boolean force) {
        String address = ClusterAdmin.leaver(view, node).clusterAddress();
        return new UnaryReply<LeaveForGoodResponse, Departed>(AgreementCodec::decode, failure -> {
                    throw relayed(node, failure);
                })
                .send(
                        ClusterServiceGrpc.newStub(
                                channels.apply(view.identity().withNode(node.name()), address)),
                        TIMEOUT_NANOS,
                        ClusterServiceGrpc.ClusterServiceStub::leaveForGood,
                        LeaveForGoodRequest.newBuilder().setForce(force).build());
    }

    /** A refusal of the member keeps its reason. */
    private static StatusException relayed(NodeId node, Throwable failure) {
        Status status = Status.fromThrowable(failure);
        com.google.rpc.Status details = StatusProto.fromThrowable(failure);
        return status.getCode() == Status.Code.FAILED_PRECONDITION && details != null
                ? StatusProto.toStatusException(details)
                : Status.UNAVAILABLE
                        .withDescription(node + " has not confirmed that it leaves (" + status.getCode() + ": "
                                + status.getDescription() + "). It may still do so; ask again.")
                        .asException();
    }
}
