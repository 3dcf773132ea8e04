package io.dotkv.server.connection;

import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;

/** Identifies the connections of other nodes by calls that only nodes make. */
public final class PeerCalls implements ServerInterceptor {
    private static final Set<String> METHODS = Set.of(
            GossipServiceGrpc.getExchangeMethod().getFullMethodName(),
            ClusterServiceGrpc.getProbeMethod().getFullMethodName(),
            ClusterServiceGrpc.getExchangeStateMethod().getFullMethodName(),
            ClusterServiceGrpc.getAttachMethod().getFullMethodName(),
            StorageServiceGrpc.getExchangeMethod().getFullMethodName());

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (METHODS.contains(call.getMethodDescriptor().getFullMethodName())) {
            OpenConnection connection = call.getAttributes().get(OpenConnection.KEY);
            if (connection != null) {
                connection.isOfPeer();
            }
        }
        return next.startCall(call, headers);
    }
}
