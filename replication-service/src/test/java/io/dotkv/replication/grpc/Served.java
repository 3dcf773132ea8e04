package io.dotkv.replication.grpc;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceBlockingStub;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceStub;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.batch.BatchingApi;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The service over a replication layer, in this process, with a channel to it. */
public final class Served implements AutoCloseable {
    private final Server server;
    private final ManagedChannel channel;

    Served(ClientApi api) {
        this(api, ReplicationGrpcSettings.defaults());
    }

    Served(ClientApi api, ReplicationGrpcSettings settings) {
        ByteBudget room = new ByteBudget(32L << 20);
        Rpcs rpcs = new Rpcs(
                new BatchingApi(api, room),
                () -> Principal.ANONYMOUS,
                SingleNode.CLOCK,
                settings,
                new StreamBudget(1 << 20, SingleNode.CLOCK, new SimulatedTime(1)),
                _ -> {});
        String name = InProcessServerBuilder.generateName();
        AtomicInteger ids = new AtomicInteger();
        Supplier<String> requestIds = () -> "made-" + ids.incrementAndGet();
        try {
            server = InProcessServerBuilder.forName(name)
                    .addService(new ReplicationGrpcService(
                            new Pipelines(
                                    rpcs,
                                    new ClientMemory(1 << 20, 1 << 20),
                                    room,
                                    new ByteBudget(1 << 20),
                                    () -> Runnable::run,
                                    new SimulatedTime(1),
                                    _ -> {}),
                            requestIds))
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = InProcessChannelBuilder.forName(name).build();
    }

    public ManagedChannel channel() {
        return channel;
    }

    ReplicationServiceBlockingStub blocking() {
        return ReplicationServiceGrpc.newBlockingStub(channel);
    }

    ReplicationServiceStub streaming() {
        return ReplicationServiceGrpc.newStub(channel);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }
}
