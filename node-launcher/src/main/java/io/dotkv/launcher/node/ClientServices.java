package io.dotkv.launcher.node;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.backup.grpc.BackupGrpcService;
import io.dotkv.replication.collection.grpc.CollectionGrpcService;
import io.dotkv.replication.feed.grpc.FeedGrpcService;
import io.dotkv.replication.grpc.CoordinatorHeader;
import io.dotkv.replication.grpc.LayoutHeader;
import io.dotkv.replication.grpc.Pipelines;
import io.dotkv.replication.grpc.ReplicationGrpcService;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.TransferGrpcService;
import io.dotkv.replication.grpc.codec.RequestIds;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.dotkv.replication.link.grpc.LinkGrpcService;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.replication.strict.grpc.LockGrpcService;
import io.dotkv.replication.strict.grpc.StrictGrpcService;
import io.dotkv.security.NodeSecurity;
import io.dotkv.server.LayerService;
import io.dotkv.server.connection.CallRoom;
import io.dotkv.server.connection.UnreadStreams;
import io.dotkv.telemetry.live.LiveSettings;
import io.dotkv.telemetry.live.ReplicationLimits;
import io.dotkv.telemetry.metrics.NodeMetrics;
import io.dotkv.telemetry.metrics.OperationMetrics;
import io.dotkv.telemetry.trace.Diagnostics;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Puts together the gRPC services that the replication layer offers to clients.
 *
 * @param self this node, as its cluster layer has shown it
 */
record ClientServices(
        NodeSettings settings,
        Ports ports,
        NodeMetrics metrics,
        HeapPool heap,
        ClientMemory memory,
        Supplier<NodeIdentity> self) {
    /** @param api is that of every protocol */
    record Offered(ClientApi api, TransferGrpcService transfer, List<LayerService> services, LongSupplier callNanos) {}

    Offered of(LocalReplication local, Diagnostics diagnostics) {
        Clock clock = ports.clock();
        ByteBudget answers = heap.budget(settings.memory().waitingAnswerBytes());
        OperationMetrics measured = metrics.operations();
        ByteBudget batches = heap.budget(settings.memory().batchBytes());
        ClientApi api = new ClientWrappers(diagnostics, ports.security(), measured, batches, local::resolve)
                .around(new LocalClientApi(local, clock));
        StreamBudget streams = new StreamBudget(settings.memory().unsentStreamBytes(), clock, ports.watches());
        metrics.observeUnsentStreams(streams::heldBytes);
        Rpcs rpcs =
                new Rpcs(api, NodeSecurity::caller, clock, rpcSettings(diagnostics.live()), streams, measured::failed);
        ByteBudget postponed = heap.budget(settings.memory().postponedReadBytes());
        Pipelines pipelines = new Pipelines(
                rpcs, memory, answers, postponed, ports.loops()::current, ports.scheduler(), CallRoom::disconnect);
        UnreadStreams unread = new UnreadStreams(ports.scheduler());
        RequestIds requestIds = new RequestIds(ports.random());
        LayoutHeader layout = new LayoutHeader(local::layoutVersion);
        TransferGrpcService transfer = new TransferGrpcService(rpcs, requestIds);
        List<LayerService> services = List.of(
                LayerService.of(
                        new ReplicationGrpcService(pipelines, requestIds),
                        self,
                        layout,
                        new CoordinatorHeader(settings.name().name(), clock, ports.scheduler())),
                LayerService.of(new CollectionGrpcService(rpcs, requestIds, local::keyspace), self, layout),
                LayerService.of(new StrictGrpcService(pipelines), self),
                LayerService.of(new LinkGrpcService(local.links(), clock), self),
                LayerService.of(transfer, self),
                LayerService.of(new LockGrpcService(rpcs), self),
                LayerService.of(new BackupGrpcService(rpcs), self, unread),
                LayerService.of(new FeedGrpcService(rpcs), self, unread));
        return new Offered(api, transfer, services, rpcs::callNanos);
    }

    private ReplicationGrpcSettings rpcSettings(LiveSettings live) {
        NodeSettings.RequestLimits limits = settings.requests();
        return new ReplicationGrpcSettings(
                ReplicationLimits.defaultDeadline(live, limits.defaultDeadline()),
                ReplicationLimits.maxDeadline(live, limits.maxDeadline()),
                limits.maxValueBytes(),
                ReplicationGrpcSettings.defaults().pipelineInFlight(),
                limits.isSloppy());
    }
}
