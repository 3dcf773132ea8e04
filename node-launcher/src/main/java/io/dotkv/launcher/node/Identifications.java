package io.dotkv.launcher.node;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc;
import io.dotkv.proto.gossip.v1.ListPeersRequest;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.wire.identity.Identification;
import io.dotkv.wire.identity.Identification.Question;
import java.util.List;

/** The rpcs by which each layer is asked who it is. Nodes of every release have them. */
final class Identifications {
    private static final Question<?, ?> DESCRIBE = new Question<>(
            StorageServiceGrpc.getDescribeMethod(),
            DescribeRequest.getDefaultInstance(),
            storage -> new NodeIdentity(storage.getClusterId(), storage.getNode()));
    private static final Question<?, ?> GET_CLUSTER = new Question<>(
            ClusterServiceGrpc.getGetClusterMethod(),
            GetClusterRequest.getDefaultInstance(),
            view -> new NodeIdentity(view.getClusterId(), view.getAnsweredBy()));
    private static final Question<?, ?> LIST_PEERS = new Question<>(
            GossipServiceGrpc.getListPeersMethod(), ListPeersRequest.getDefaultInstance(), _ -> NodeIdentity.UNKNOWN);

    /** A storage without an assignment gets no call of a peer: it may become the storage of any node. */
    static final Identification STORAGE = new Identification(List.of(DESCRIBE), false, true);

    static final Identification CLUSTER = new Identification(List.of(GET_CLUSTER), false, false);

    /** No response of the gossip layer names its node. The cluster layer does, if it runs in the same process. */
    static final Identification GOSSIP = new Identification(List.of(LIST_PEERS, GET_CLUSTER), true, false);

    private Identifications() {}
}
