package io.dotkv.security;

import static io.dotkv.security.AccessLevel.ADMIN;
import static io.dotkv.security.AccessLevel.ANYONE;
import static io.dotkv.security.AccessLevel.NODE;
import static io.dotkv.security.AccessLevel.OPERATE;
import static io.dotkv.security.AccessLevel.READ;
import static io.dotkv.security.AccessLevel.USER;
import static io.dotkv.security.AccessLevel.WRITE;

import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Who may call which rpc. A node does not start with an rpc that has no line here. Immutable after its construction.
 */
final class AccessTable {
    private final Map<String, AccessRule<?>> rules = new HashMap<>();

    /**
     * One line.
     *
     * @param level what the caller needs before the request is read
     * @param check what it needs for each request
     */
    record AccessRule<Q>(AccessLevel level, BiConsumer<Q, KeyCheck> check) {}

    AccessTable(AccessLevel health, AccessLevel reflection) {
        allow(health, HealthGrpc.getCheckMethod(), HealthGrpc.getWatchMethod());
        allow(
                reflection,
                io.grpc.reflection.v1.ServerReflectionGrpc.getServerReflectionInfoMethod(),
                io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServerReflectionInfoMethod());
        keys();
        strictKeys();
        feeds();
        storage();
        gossip();
        cluster();
        administration();
    }

    private void keys() {
        rule(READ, ReplicationServiceGrpc.getGetMethod(), (request, check) -> check.get(request));
        rule(
                READ,
                ReplicationServiceGrpc.getGetManyMethod(),
                (request, check) -> request.getGetsList().forEach(check::get));
        rule(
                READ,
                ReplicationServiceGrpc.getReadMethod(),
                (request, check) -> check.read(request.getKeyBytes().concat(request.getRawKey())));
        rule(
                READ,
                ReplicationServiceGrpc.getExplainMethod(),
                (request, check) -> check.read(request.getKeyBytes().concat(request.getRawKey())));
        rule(READ, ReplicationServiceGrpc.getScanMethod(), (request, check) -> check.scan(request));
        rule(
                READ,
                ReplicationServiceGrpc.getCombineSetsMethod(),
                (request, check) -> request.getSetsList()
                        .forEach(set -> check.read(set.getKeyBytes().concat(set.getRawKey()))));
        rule(WRITE, ReplicationServiceGrpc.getPutMethod(), (request, check) -> check.put(request));
        rule(
                WRITE,
                ReplicationServiceGrpc.getPutManyMethod(),
                (request, check) -> request.getPutsList().forEach(check::put));
        rule(WRITE, ReplicationServiceGrpc.getDeleteMethod(), (request, check) -> check.delete(request));
        rule(
                WRITE,
                ReplicationServiceGrpc.getDeleteManyMethod(),
                (request, check) -> request.getDeletesList().forEach(check::delete));
        rule(
                WRITE,
                ReplicationServiceGrpc.getUpdateMethod(),
                (request, check) -> check.write(request.getKeyBytes().concat(request.getRawKey())));
        rule(
                WRITE,
                ReplicationServiceGrpc.getExpireMethod(),
                (request, check) -> check.write(request.getKeyBytes().concat(request.getRawKey())));
        rule(USER, ReplicationServiceGrpc.getPipelineMethod(), (request, check) -> check.pipelined(request));
        allow(
                OPERATE,
                ReplicationServiceGrpc.getScrubMethod(),
                ReplicationServiceGrpc.getConvergeMethod(),
                ReplicationServiceGrpc.getGetPullsMethod(),
                ReplicationServiceGrpc.getPullNowMethod());
    }

    private void strictKeys() {
        rule(READ, StrictServiceGrpc.getScanMethod(), (request, check) -> check.read(request.getPrefixBytes()));
        rule(READ, StrictServiceGrpc.getGetMethod(), (request, check) -> check.read(request.getKeyBytes()));
        rule(
                WRITE,
                StrictServiceGrpc.getPutMethod(),
                (request, check) -> check.write(request.getKeyBytes(), request.hasOnlyIf()));
        rule(
                WRITE,
                StrictServiceGrpc.getDeleteMethod(),
                (request, check) -> check.write(request.getKeyBytes(), request.hasOnlyIf()));
        rule(
                WRITE,
                StrictServiceGrpc.getIncrementMethod(),
                (request, check) -> check.write(request.getKeyBytes(), true));
        rule(WRITE, StrictServiceGrpc.getExpireMethod(), (request, check) -> check.write(request.getKeyBytes(), true));
        rule(
                READ,
                StrictServiceGrpc.getBatchMethod(),
                (request, check) -> request.getOperationsList().forEach(check::strict));
        rule(WRITE, StrictServiceGrpc.getNextMethod(), (request, check) -> check.write(request.getNameBytes()));
        allow(
                WRITE,
                LockServiceGrpc.getGrantMethod(),
                LockServiceGrpc.getKeepAliveMethod(),
                LockServiceGrpc.getRevokeMethod());
        rule(WRITE, LockServiceGrpc.getLockMethod(), (request, check) -> check.write(request.getNameBytes()));
        rule(WRITE, LockServiceGrpc.getUnlockMethod(), (request, check) -> check.write(request.getNameBytes()));
        // It shows the ids of leases, which suffice to revoke them.
        rule(WRITE, LockServiceGrpc.getGetHoldersMethod(), (request, check) -> check.write(request.getNameBytes()));
    }

    private void feeds() {
        rule(READ, FeedServiceGrpc.getWatchMethod(), (request, check) -> check.watch(request));
        rule(
                READ,
                FeedServiceGrpc.getReadAtMethod(),
                (request, check) -> check.read(request.getKeyBytes().concat(request.getRawKey())));
        rule(READ, FeedServiceGrpc.getCommitMethod(), (request, check) -> check.read(request.getGroupBytes()));
        rule(WRITE, FeedServiceGrpc.getDeleteGroupMethod(), (request, check) -> check.write(request.getGroupBytes()));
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
                StorageServiceGrpc.getPullMethod(),
                StorageServiceGrpc.getAbsorbMethod(),
                StorageServiceGrpc.getDigestMethod(),
                StorageServiceGrpc.getMendMethod(),
                StorageServiceGrpc.getKeepHintMethod(),
                StorageServiceGrpc.getNextHintsMethod(),
                StorageServiceGrpc.getExchangeMethod(),
                StorageServiceGrpc.getPaxosMethod(),
                StorageServiceGrpc.getTakeDueGroupsMethod(),
                StorageServiceGrpc.getGetChangesMethod());
    }

    private void gossip() {
        allow(OPERATE, GossipServiceGrpc.getSubscribeMethod(), GossipServiceGrpc.getListPeersMethod());
        allow(NODE, GossipServiceGrpc.getPublishMethod(), GossipServiceGrpc.getSetPeersMethod());
        rule(NODE, GossipServiceGrpc.getExchangeMethod(), (request, check) -> check.sentBy(request.getSender()));
    }

    private void cluster() {
        allow(
                USER,
                ClusterServiceGrpc.getGetClusterMethod(),
                ClusterServiceGrpc.getGetLayoutMethod(),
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
                ClusterServiceGrpc.getLeaveForGoodMethod());
        allow(
                NODE,
                ClusterServiceGrpc.getAttachMethod(),
                ClusterServiceGrpc.getBootMethod(),
                ClusterServiceGrpc.getProbeIndirectlyMethod(),
                ClusterServiceGrpc.getAskAcceptorMethod(),
                ClusterServiceGrpc.getProposeMethod(),
                ClusterServiceGrpc.getGetAgreedMethod());
        rule(
                NODE,
                ClusterServiceGrpc.getProbeMethod(),
                (request, check) -> check.sentBy(request.getProber().getNode()));
        rule(
                NODE,
                ClusterServiceGrpc.getExchangeStateMethod(),
                (request, check) -> check.sentBy(request.getSender().getNode()));
        rule(NODE, ClusterServiceGrpc.getFormMethod(), (request, check) -> check.sentBy(request.getFormer()));
    }

    private void administration() {
        allow(
                OPERATE,
                BackupServiceGrpc.getDescribeSourceMethod(),
                BackupServiceGrpc.getReadSnapshotMethod(),
                BackupServiceGrpc.getRecordBackupMethod());
        allow(ADMIN, BackupServiceGrpc.getBeginRestoreMethod(), BackupServiceGrpc.getRestoreRowsMethod());
        allow(USER, NodeServiceGrpc.getGetTraceMethod());
        allow(OPERATE, NodeServiceGrpc.getGetConfigMethod());
        allow(ADMIN, NodeServiceGrpc.getSetConfigMethod());
        allow(ANYONE, SecurityServiceGrpc.getJoinMethod());
        allow(USER, SecurityServiceGrpc.getWhoAmIMethod());
        allow(OPERATE, SecurityServiceGrpc.getGetStatusMethod(), SecurityServiceGrpc.getExportPolicyMethod());
        allow(ADMIN, SecurityServiceGrpc.getGetPolicyMethod(), SecurityServiceGrpc.getUpdatePolicyMethod());
    }

    private void allow(AccessLevel level, MethodDescriptor<?, ?>... methods) {
        for (MethodDescriptor<?, ?> method : methods) {
            rule(level, method, (_, _) -> {});
        }
    }

    private <Q> void rule(AccessLevel level, MethodDescriptor<Q, ?> method, BiConsumer<Q, KeyCheck> check) {
        rules.put(method.getFullMethodName(), new AccessRule<>(level, check));
    }

    @SuppressWarnings("unchecked") // A name determines the type of the request.
    <Q> AccessRule<Q> of(MethodDescriptor<Q, ?> method) {
        return (AccessRule<Q>) Objects.requireNonNull(
                rules.get(method.getFullMethodName()),
                () -> method.getFullMethodName() + " has no line in the access table");
    }
}
