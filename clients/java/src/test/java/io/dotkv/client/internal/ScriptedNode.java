package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.GetLayoutRequest;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import io.dotkv.proto.cluster.v1.Phase;
import io.dotkv.proto.cluster.v1.RegionReplicas;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A server that takes puts and tells of a cluster with one partition, and fails as a test says. */
final class ScriptedNode implements AutoCloseable {
    final String name;
    final Endpoint endpoint;
    final List<PutRequest> piped = new CopyOnWriteArrayList<>();
    final List<PutRequest> single = new CopyOnWriteArrayList<>();
    final AtomicInteger probes = new AtomicInteger();
    final Queue<Runnable> unanswered = new ConcurrentLinkedQueue<>();
    volatile String clusterId = "c1";
    volatile List<ScriptedNode> replicas = List.of(this);
    volatile String region = "";
    volatile boolean hasRegions;
    volatile long layoutVersion = 1;
    volatile Status answer = Status.OK;
    volatile boolean hangs;
    volatile boolean hasPipeline = true;

    @SuppressWarnings("NullAway.Init")
    volatile StreamObserver<PipelineResponse> pipeline;

    private final Server server;

    ScriptedNode(String name) throws IOException {
        this.name = name;
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .addService(new Keys())
                .addService(new Cluster())
                .build()
                .start();
        endpoint = new Endpoint("127.0.0.1", server.getPort());
    }

    List<String> requestIds() {
        return Stream.concat(piped.stream(), single.stream())
                .map(PutRequest::getRequestId)
                .toList();
    }

    private void respond(Runnable response) {
        if (hangs) {
            unanswered.add(response);
        } else {
            response.run();
        }
    }

    private <T> void respond(StreamObserver<T> caller, T message) {
        respond(() -> {
            caller.onNext(message);
            caller.onCompleted();
        });
    }

    private PutResponse stored() {
        return PutResponse.newBuilder().addAcknowledgedBy(name).build();
    }

    boolean isClosed() {
        return server.isTerminated();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Keys extends ReplicationServiceGrpc.ReplicationServiceImplBase {
        @Override
        public void put(PutRequest put, StreamObserver<PutResponse> caller) {
            single.add(put);
            if (answer.isOk()) {
                respond(caller, stored());
            } else {
                caller.onError(answer.asException());
            }
        }

        @Override
        public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> caller) {
            if (!hasPipeline) {
                return super.pipeline(caller);
            }
            pipeline = caller;
            return new StreamObserver<>() {
                @Override
                public void onNext(PipelineRequest operation) {
                    PipelineResponse.Builder response =
                            PipelineResponse.newBuilder().setId(operation.getId());
                    if (answer.isOk()) {
                        response.setPut(stored());
                    } else {
                        response.setFailure(
                                Failure.newBuilder().setCode(answer.getCode().value()));
                    }
                    respond(() -> caller.onNext(response.build()));
                    piped.add(operation.getPut());
                }

                @Override
                public void onError(Throwable thrown) {}

                @Override
                public void onCompleted() {
                    caller.onCompleted();
                }
            };
        }
    }

    private final class Cluster extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> caller) {
            GetClusterResponse.Builder cluster = GetClusterResponse.newBuilder()
                    .setPhase(Phase.FORMED)
                    .setClusterId(clusterId)
                    .setAnsweredBy(name)
                    .setLayoutVersion(layoutVersion);
            replicas.forEach(node -> cluster.addMembers(Member.newBuilder()
                    .setNode(node.name)
                    .setRegion(node.region)
                    .setAddresses(Addresses.newBuilder().setReplication(node.endpoint.toString()))));
            if (hasRegions) {
                cluster.addRegions(RegionReplicas.newBuilder().setRegion(region).setReplicas(1));
            }
            probes.incrementAndGet();
            respond(caller, cluster.build());
        }

        @Override
        public void getLayout(GetLayoutRequest request, StreamObserver<GetLayoutResponse> caller) {
            PartitionReplicas.Builder partition = PartitionReplicas.newBuilder();
            replicas.forEach(node -> partition.addNodes(node.name));
            respond(
                    caller,
                    GetLayoutResponse.newBuilder()
                            .setVersion(layoutVersion)
                            .addPartitions(partition)
                            .build());
        }
    }
}
