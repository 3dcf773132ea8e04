package io.dotkv.launcher.node;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.backup.grpc.BackupGrpcService;
import io.dotkv.replication.feed.grpc.FeedGrpcService;
import io.dotkv.replication.grpc.CoordinatorHeader;
import io.dotkv.replication.grpc.LayoutHeader;
import io.dotkv.replication.grpc.ReplicationGrpcService;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import io.dotkv.replication.grpc.codec.RequestIds;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.replication.strict.grpc.LockGrpcService;
import io.dotkv.replication.strict.grpc.StrictGrpcService;
import io.dotkv.security.GroupUsers;
import io.dotkv.server.LayerService;
import io.dotkv.server.connection.UnreadStreams;
import io.dotkv.telemetry.live.LiveSettings;
import io.dotkv.telemetry.live.ReplicationLimits;
import io.dotkv.telemetry.metrics.NodeMetrics;
import java.util.List;
import java.util.function.Supplier;

/**
 * Puts together the gRPC services that the replication layer offers to clients.
 *
 * @param self this node, as its cluster layer has shown it
 */
record ClientServices(NodeSettings settings, Ports ports, NodeMetrics metrics, Supplier<NodeIdentity> self) {
    List<LayerService> of(LocalReplication local, LiveSettings live) {
        Clock clock = ports.clock();
        ReplicationGrpcSettings rpcs = rpcSettings(live);
        StreamBudget streams = new StreamBudget(settings.memory().unsentStreamBytes(), clock, ports.watches());
        metrics.observe(streams);
        UnreadStreams unread = new UnreadStreams(ports.scheduler());
        return List.of(
                LayerService.of(
                        new ReplicationGrpcService(
                                metrics.metered(local), local.admin(), clock, new RequestIds(ports.random()), rpcs),
                        self,
                        new LayoutHeader(local::layoutVersion),
                        new CoordinatorHeader(settings.name().name(), clock, ports.scheduler())),
                LayerService.of(new StrictGrpcService(local.strict(), local, clock, rpcs), self),
                LayerService.of(new LockGrpcService(local.strict(), clock, rpcs), self),
                LayerService.of(new BackupGrpcService(local.backups(), clock, streams, rpcs), self, unread),
                LayerService.of(
                        new FeedGrpcService(local.feeds(), clock, streams, rpcs, GroupUsers::of), self, unread));
    }

    private ReplicationGrpcSettings rpcSettings(LiveSettings live) {
        NodeSettings.RequestLimits limits = settings.requests();
        return new ReplicationGrpcSettings(
                ReplicationLimits.defaultDeadline(live, limits.defaultDeadline()),
                ReplicationLimits.maxDeadline(live, limits.maxDeadline()),
                limits.maxValueBytes(),
                ReplicationGrpcSettings.defaults().pipelineInFlight(),
                settings.memory().waitingAnswerBytes(),
                limits.isSloppy());
    }
}
