package io.dotkv.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/** An endpoint on a loopback port that passes calls on to the {@link SharedNode}, or fails as it is told. */
public final class Relay implements AutoCloseable {
    /** The fault that an operation meets, by its key. The key is empty if it has none. */
    public volatile Function<ByteString, Fault> faults = _ -> Fault.NONE;

    /** Runs before an operation meets its fault. */
    public volatile Consumer<Message> atOperation = _ -> {};

    private final Queue<Message> operations = new ConcurrentLinkedQueue<>();
    private final Server server;
    private final String endpoint;

    public Relay() {
        FaultInterceptor interceptor = new FaultInterceptor(this::faultOf);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .directExecutor()
                .addService(ServerInterceptors.intercept(
                        relayed(ReplicationServiceGrpc.getServiceDescriptor()), interceptor))
                .addService(ServerInterceptors.intercept(relayed(LockServiceGrpc.getServiceDescriptor()), interceptor))
                .addService(relayed(StrictServiceGrpc.getServiceDescriptor()))
                .addService(relayed(ClusterServiceGrpc.getServiceDescriptor()))
                .addService(relayed(StorageServiceGrpc.getServiceDescriptor()));
        try {
            server = builder.build().start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        endpoint = "127.0.0.1:" + server.getPort();
    }

    public String endpoint() {
        return endpoint;
    }

    public void failWith(Fault fault) {
        faults = _ -> fault;
    }

    /** The operations of this type that have arrived, alone, in batches or in pipelines. */
    public <M> List<M> received(Class<M> type) {
        return operations.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private Fault faultOf(Message operation) {
        operations.add(operation);
        atOperation.accept(operation);
        var key = operation.getDescriptorForType().findFieldByName("raw_key");
        return faults.apply(key == null ? ByteString.EMPTY : (ByteString) operation.getField(key));
    }

    private static ServerServiceDefinition relayed(ServiceDescriptor service) {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
        service.getMethods().forEach(method -> add(method, definition));
        return definition.build();
    }

    private static <Q, R> void add(MethodDescriptor<Q, R> method, ServerServiceDefinition.Builder definition) {
        definition.addMethod(method, (call, _) -> passOn(call));
    }

    /** The deadline and the cancellation of the call reach the node through the context. */
    private static <Q, R> ServerCall.Listener<Q> passOn(ServerCall<Q, R> call) {
        ClientCall<Q, R> onward = SharedNode.channel().newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
        call.sendHeaders(new Metadata());
        onward.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        call.sendMessage(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        call.close(status, trailers);
                    }
                },
                new Metadata());
        onward.request(Integer.MAX_VALUE);
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q request) {
                onward.sendMessage(request);
            }

            @Override
            public void onHalfClose() {
                onward.halfClose();
            }
        };
    }

    @Override
    public void close() {
        try {
            server.shutdownNow().awaitTermination();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
