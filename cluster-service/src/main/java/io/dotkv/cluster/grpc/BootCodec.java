package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.proto.cluster.v1.BootGrant;
import io.dotkv.proto.cluster.v1.GrantBootRequest;
import io.dotkv.proto.cluster.v1.GrantBootResponse;
import io.dotkv.proto.cluster.v1.ProposeRequest;

/**
 * Converts what concerns reserves of boots between messages and the core's types. Decoding refuses with an
 * {@link IllegalArgumentException}.
 */
final class BootCodec {
    private BootCodec() {}

    static GrantBootRequest encode(BootGrants.Request request) {
        return GrantBootRequest.newBuilder()
                .setClusterId(request.clusterId())
                .setMember(RegisterCodec.encode(request.member()))
                .setKeeper(RegisterCodec.encode(request.keeper()))
                .setWanted(encode(request.wanted()))
                .setVersion(request.agreed())
                .build();
    }

    static BootGrants.Request decode(GrantBootRequest request) {
        return new BootGrants.Request(
                WireText.clusterId(request.getClusterId()),
                RegisterCodec.decode(request.getMember()),
                RegisterCodec.decode(request.getKeeper()),
                wanted(request.getWanted()),
                request.getVersion());
    }

    static GrantBootResponse encode(BootGrants.Answer answer) {
        return GrantBootResponse.newBuilder()
                .setLast(encode(answer.last()))
                .setFormer(encode(answer.former()))
                .setVersion(answer.agreed())
                .build();
    }

    static BootGrants.Answer decode(GrantBootResponse response) {
        return new BootGrants.Answer(decode(response.getLast()), decode(response.getFormer()), response.getVersion());
    }

    static void encode(BootChange change, ProposeRequest.Builder request) {
        switch (change) {
            case BootChange.RecordBoot record ->
                request.getRecordBootBuilder()
                        .setNode(RegisterCodec.encode(new AcceptorId(record.node(), record.instance())))
                        .setGrant(encode(new BootGrants.Grant(record.boot(), record.life())))
                        .setStorageId(record.storageId());
            case BootChange.RenewReserve renew ->
                request.getRenewReserveBuilder()
                        .setNode(RegisterCodec.encode(new AcceptorId(renew.node(), renew.instance())))
                        .setAfter(renew.after());
        }
    }

    static BootChange decode(ProposeRequest.RecordBoot record) {
        AcceptorId member = RegisterCodec.decode(record.getNode());
        BootGrants.Grant grant = wanted(record.getGrant());
        return new BootChange.RecordBoot(
                member.node(),
                member.instance(),
                grant.boot(),
                grant.life(),
                WireText.storageId(record.getStorageId()));
    }

    static BootChange decode(ProposeRequest.RenewReserve renew) {
        AcceptorId member = RegisterCodec.decode(renew.getNode());
        return new BootChange.RenewReserve(member.node(), member.instance(), renew.getAfter());
    }

    private static BootGrant encode(BootGrants.Grant grant) {
        return BootGrant.newBuilder()
                .setBoot(grant.boot())
                .setLife(grant.life())
                .build();
    }

    private static BootGrants.Grant decode(BootGrant grant) {
        return new BootGrants.Grant(grant.getBoot(), grant.getLife());
    }

    private static BootGrants.Grant wanted(BootGrant grant) {
        if (grant.getBoot() == 0 || grant.getLife() == 0) {
            throw new IllegalArgumentException("a boot and the life of its process are not 0");
        }
        return decode(grant);
    }
}
