package io.dotkv.security;

import static io.dotkv.security.AccessLevel.ADMIN;
import static io.dotkv.security.AccessLevel.ANYONE;
import static io.dotkv.security.AccessLevel.NODE;
import static io.dotkv.security.AccessLevel.OPERATE;
import static io.dotkv.security.AccessLevel.READ;
import static io.dotkv.security.AccessLevel.USER;
import static io.dotkv.security.AccessLevel.WRITE;

import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.bus.v1.BusServiceGrpc;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.demo.v1.DemoServiceGrpc;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc;
import io.dotkv.proto.link.v1.LinkServiceGrpc;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.program.v1.ProgramServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.proto.transfer.v1.TransferServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Who may call which rpc. A node does not start with an rpc that has no line here. For the rpcs of clients a line only
 * spares the node a request that cannot be allowed: {@link AuthorizedApi} decides. Immutable after its construction.
 */
final class AccessTable {
    private final Map<String, AccessRule<?>> rules = new HashMap<>();

    /**
     * One line.
     *
     * @param level what the caller needs before the request is read
     * @param sender the node that a request names as its sender, if it names one
     */
    record AccessRule<Q>(AccessLevel level, @Nullable Function<Q, String> sender) {}

    AccessTable(AccessLevel health, AccessLevel reflection) {
        allow(health, HealthGrpc.getCheckMethod(), HealthGrpc.getWatchMethod());
        allow(
                reflection,
                io.grpc.reflection.v1.ServerReflectionGrpc.getServerReflectionInfoMethod(),
                io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServerReflectionInfoMethod());
        clients();
        collections();
        storage();
        gossip();
        cluster();
        fromNode(BusServiceGrpc.getListenMethod(), request -> request.getSender());
        fromNode(BusServiceGrpc.getFindBookmarkMethod(), request -> request.getSender());
        fromNode(ProgramServiceGrpc.getRunProgramsMethod(), request -> request.getSender());
        fromNode(LinkServiceGrpc.getSendMethod(), request -> request.getSender());
        administration();
    }

    private void clients() {
        allow(
                READ,
                ReplicationServiceGrpc.getGetMethod(),
                ReplicationServiceGrpc.getGetManyMethod(),
                ReplicationServiceGrpc.getReadMethod(),
                ReplicationServiceGrpc.getExplainMethod(),
                ReplicationServiceGrpc.getScanMethod(),
                ReplicationServiceGrpc.getCombineSetsMethod());
        allow(
                WRITE,
                ReplicationServiceGrpc.getPutMethod(),
                ReplicationServiceGrpc.getPutManyMethod(),
                ReplicationServiceGrpc.getDeleteMethod(),
                ReplicationServiceGrpc.getDeleteManyMethod(),
                ReplicationServiceGrpc.getUpdateMethod(),
                ReplicationServiceGrpc.getExpireMethod());
        allow(USER, ReplicationServiceGrpc.getPipelineMethod(), StrictServiceGrpc.getPipelineMethod());
        allow(USER, ReplicationServiceGrpc.getGetRegionLagMethod());
        allow(
                OPERATE,
                ReplicationServiceGrpc.getScrubMethod(),
                ReplicationServiceGrpc.getConvergeMethod(),
                ReplicationServiceGrpc.getGetPullsMethod(),
                ReplicationServiceGrpc.getPullNowMethod());
        allow(
                READ,
                StrictServiceGrpc.getScanMethod(),
                StrictServiceGrpc.getGetMethod(),
                StrictServiceGrpc.getBatchMethod());
        allow(
                WRITE,
                StrictServiceGrpc.getPutMethod(),
                StrictServiceGrpc.getDeleteMethod(),
                StrictServiceGrpc.getIncrementMethod(),
                StrictServiceGrpc.getExpireMethod(),
                StrictServiceGrpc.getNextMethod());
        allow(
                WRITE,
                LockServiceGrpc.getGrantMethod(),
                LockServiceGrpc.getKeepAliveMethod(),
                LockServiceGrpc.getRevokeMethod(),
                LockServiceGrpc.getLockMethod(),
                LockServiceGrpc.getUnlockMethod(),
                LockServiceGrpc.getGetHoldersMethod(),
                LockServiceGrpc.getListLocksMethod());
        allow(
                READ,
                FeedServiceGrpc.getWatchMethod(),
                FeedServiceGrpc.getReadAtMethod(),
                FeedServiceGrpc.getCommitMethod());
        allow(WRITE, FeedServiceGrpc.getDeleteGroupMethod());
        allow(USER, FeedServiceGrpc.getListGroupsMethod());
    }

    private void collections() {
        allow(
                READ,
                CollectionServiceGrpc.getGetMethod(),
                CollectionServiceGrpc.getRankMethod(),
                CollectionServiceGrpc.getScanMethod(),
                CollectionServiceGrpc.getDescribeMethod(),
                CollectionServiceGrpc.getListStreamGroupsMethod(),
                CollectionServiceGrpc.getReadRecordsMethod());
        allow(
                WRITE,
                CollectionServiceGrpc.getAddMethod(),
                CollectionServiceGrpc.getRemoveMethod(),
                CollectionServiceGrpc.getIncrementMethod(),
                CollectionServiceGrpc.getPopMethod(),
                CollectionServiceGrpc.getExpireMethod(),
                CollectionServiceGrpc.getDeleteMethod(),
                CollectionServiceGrpc.getExpireFieldsMethod(),
                CollectionServiceGrpc.getAppendEntryMethod(),
                CollectionServiceGrpc.getTrimEntriesMethod(),
                CollectionServiceGrpc.getLoadRecordsMethod());
        allow(READ, TransferServiceGrpc.getReadKeysMethod(), TransferServiceGrpc.getListLibrariesMethod());
        allow(WRITE, TransferServiceGrpc.getReplaceKeysMethod());
        allow(ADMIN, TransferServiceGrpc.getLoadLibraryMethod());
    }

    private void storage() {
        allow(
                OPERATE,
                StorageServiceGrpc.getDescribeMethod(),
                StorageServiceGrpc.getGetUsageMethod(),
                StorageServiceGrpc.getGetClocksMethod(),
                StorageServiceGrpc.getGetDamagedMethod(),
                StorageServiceGrpc.getReadMethod(),
                StorageServiceGrpc.getScanMethod());
        allow(
                NODE,
                StorageServiceGrpc.getAssumeMethod(),
                StorageServiceGrpc.getMutateMethod(),
                StorageServiceGrpc.getApplyMethod(),
                StorageServiceGrpc.getFindWriteMethod(),
                StorageServiceGrpc.getPullMethod(),
                StorageServiceGrpc.getAbsorbMethod(),
                StorageServiceGrpc.getDigestMethod(),
                StorageServiceGrpc.getMendMethod(),
                StorageServiceGrpc.getKeepHintMethod(),
                StorageServiceGrpc.getNextHintsMethod(),
                StorageServiceGrpc.getFenceHintsMethod(),
                StorageServiceGrpc.getNoteIsolationMethod(),
                StorageServiceGrpc.getGetFullnessMethod(),
                StorageServiceGrpc.getChooseVictimsMethod(),
                StorageServiceGrpc.getExchangeMethod(),
                StorageServiceGrpc.getPaxosMethod(),
                StorageServiceGrpc.getCallHomeMethod(),
                StorageServiceGrpc.getCallBatchMethod(),
                StorageServiceGrpc.getTakeDueGroupsMethod(),
                StorageServiceGrpc.getGetChangesMethod());
    }

    private void gossip() {
        allow(OPERATE, GossipServiceGrpc.getSubscribeMethod(), GossipServiceGrpc.getListPeersMethod());
        allow(NODE, GossipServiceGrpc.getPublishMethod(), GossipServiceGrpc.getSetPeersMethod());
        fromNode(GossipServiceGrpc.getExchangeMethod(), request -> request.getSender());
    }

    private void cluster() {
        allow(
                USER,
                ClusterServiceGrpc.getGetClusterMethod(),
                ClusterServiceGrpc.getGetLayoutMethod(),
                ClusterServiceGrpc.getGetDatabasesMethod(),
                ClusterServiceGrpc.getWatchMethod());
        allow(OPERATE, ClusterServiceGrpc.getPlanLayoutMethod());
        allow(
                ADMIN,
                ClusterServiceGrpc.getRebalanceMethod(),
                ClusterServiceGrpc.getSetReplicasMethod(),
                ClusterServiceGrpc.getUpdateMemberMethod(),
                ClusterServiceGrpc.getControlMovesMethod(),
                ClusterServiceGrpc.getRemoveMemberMethod(),
                ClusterServiceGrpc.getRemoveZoneMethod(),
                ClusterServiceGrpc.getGiveUpRegionMethod(),
                ClusterServiceGrpc.getUpdateDatabaseMethod(),
                ClusterServiceGrpc.getLeaveForGoodMethod(),
                ClusterServiceGrpc.getDecommissionMethod());
        allow(
                NODE,
                ClusterServiceGrpc.getAttachMethod(),
                ClusterServiceGrpc.getBootMethod(),
                ClusterServiceGrpc.getProbeIndirectlyMethod(),
                ClusterServiceGrpc.getAskAcceptorMethod(),
                ClusterServiceGrpc.getGrantBootMethod(),
                ClusterServiceGrpc.getProposeMethod(),
                ClusterServiceGrpc.getGetAgreedMethod());
        fromNode(
                ClusterServiceGrpc.getProbeMethod(),
                request -> request.getProber().getNode());
        fromNode(
                ClusterServiceGrpc.getExchangeStateMethod(),
                request -> request.getSender().getNode());
        fromNode(ClusterServiceGrpc.getFormMethod(), request -> request.getFormer());
    }

    private void administration() {
        allow(
                OPERATE,
                BackupServiceGrpc.getDescribeSourceMethod(),
                BackupServiceGrpc.getBeginInstantMethod(),
                BackupServiceGrpc.getKeepInstantMethod(),
                BackupServiceGrpc.getReadSnapshotMethod(),
                BackupServiceGrpc.getRecordBackupMethod());
        allow(ADMIN, BackupServiceGrpc.getBeginRestoreMethod(), BackupServiceGrpc.getRestoreRowsMethod());
        allow(
                USER,
                NodeServiceGrpc.getGetTraceMethod(),
                NodeServiceGrpc.getGetHealthMethod(),
                NodeServiceGrpc.getGetHomesMethod());
        allow(OPERATE, NodeServiceGrpc.getGetConfigMethod(), NodeServiceGrpc.getGetActivityMethod());
        allow(ADMIN, NodeServiceGrpc.getSetConfigMethod());
        allow(OPERATE, DemoServiceGrpc.getGetDemoMethod());
        allow(ADMIN, DemoServiceGrpc.getControlDemoMethod());
        allow(ANYONE, SecurityServiceGrpc.getJoinMethod());
        allow(USER, SecurityServiceGrpc.getWhoAmIMethod());
        allow(OPERATE, SecurityServiceGrpc.getGetStatusMethod(), SecurityServiceGrpc.getExportPolicyMethod());
        allow(ADMIN, SecurityServiceGrpc.getGetPolicyMethod(), SecurityServiceGrpc.getUpdatePolicyMethod());
    }

    private void allow(AccessLevel level, MethodDescriptor<?, ?>... methods) {
        for (MethodDescriptor<?, ?> method : methods) {
            rules.put(method.getFullMethodName(), new AccessRule<>(level, null));
        }
    }

    private <Q> void fromNode(MethodDescriptor<Q, ?> method, Function<Q, String> sender) {
        rules.put(method.getFullMethodName(), new AccessRule<>(NODE, sender));
    }

    @SuppressWarnings("unchecked") // A name determines the type of the request.
    <Q> AccessRule<Q> of(MethodDescriptor<Q, ?> method) {
        return (AccessRule<Q>) Objects.requireNonNull(
                rules.get(method.getFullMethodName()),
                () -> method.getFullMethodName() + " has no line in the access table");
    }
}
