package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.Cluster.AgreedBoot;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.Cluster.Departed;
import io.dotkv.cluster.api.ClusterPeer.Decided;
import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.cluster.v1.BootResponse;
import io.dotkv.proto.cluster.v1.GetAgreedResponse;
import io.dotkv.proto.cluster.v1.LeaveForGoodResponse;
import io.dotkv.proto.cluster.v1.ProposeResponse;
import io.dotkv.proto.cluster.v1.RemoveMemberResponse;
import java.util.Optional;

/**
 * Converts the results of proposed changes between messages and the core's types. Decoding refuses with an
 * {@link IllegalArgumentException}.
 */
final class AgreementCodec {
    private AgreementCodec() {}

    static ProposeResponse encode(Decided decided) {
        ProposeResponse.Builder response = ProposeResponse.newBuilder();
        decided.newest().ifPresent(newest -> response.setAgreed(RegisterCodec.encode(newest)));
        switch (decided.decision()) {
            case ProposalOutcome.Changed changed -> response.getChangedBuilder().setAnswer(changed.answer());
            case ProposalOutcome.Refused refused ->
                response.getRefusedBuilder()
                        .setReason(
                                ProposeResponse.Reason.valueOf(refused.reason().name()))
                        .setSentence(refused.sentence());
            case ProposalOutcome.Undecided undecided ->
                response.getUndecidedBuilder().setMayTakeEffect(undecided.mayTakeEffect());
        }
        return response.build();
    }

    static Decided decode(ProposeResponse response) {
        ProposalOutcome decision = switch (response.getDecisionCase()) {
            case CHANGED -> new ProposalOutcome.Changed(response.getChanged().getAnswer());
            case REFUSED ->
                new ProposalOutcome.Refused(
                        Refusal.valueOf(response.getRefused().getReason().name()),
                        response.getRefused().getSentence());
            case UNDECIDED ->
                new ProposalOutcome.Undecided(response.getUndecided().getMayTakeEffect());
            case DECISION_NOT_SET -> throw new IllegalArgumentException("no decision was told");
        };
        return new Decided(decision, RegisterCodec.decode(response.hasAgreed(), response.getAgreed()));
    }

    static GetAgreedResponse encodeAgreed(Optional<Accepted> newest) {
        return newest.map(value -> GetAgreedResponse.newBuilder()
                        .setAgreed(RegisterCodec.encode(value))
                        .build())
                .orElse(GetAgreedResponse.getDefaultInstance());
    }

    static Optional<Accepted> decode(GetAgreedResponse response) {
        return RegisterCodec.decode(response.hasAgreed(), response.getAgreed());
    }

    static io.dotkv.proto.cluster.v1.BootRequest encode(BootRequest request) {
        return io.dotkv.proto.cluster.v1.BootRequest.newBuilder()
                .setLife(request.life())
                .setStorageId(request.storageId())
                .setAbove(request.above())
                .setUnrecorded(request.unrecorded())
                .build();
    }

    static BootRequest decode(io.dotkv.proto.cluster.v1.BootRequest request) {
        return new BootRequest(
                request.getLife(),
                WireText.storageId(request.getStorageId()),
                request.getAbove(),
                request.getUnrecorded());
    }

    static BootResponse encode(AgreedBoot boot) {
        return BootResponse.newBuilder()
                .setBoot(boot.number())
                .setFormerLife(boot.formerLife())
                .setUnrecorded(!boot.isRecorded())
                .setVersion(boot.version())
                .build();
    }

    static AgreedBoot decode(BootResponse response) {
        return new AgreedBoot(
                response.getBoot(), response.getFormerLife(), !response.getUnrecorded(), response.getVersion());
    }

    static RemoveMemberResponse encode(Departed departed) {
        return RemoveMemberResponse.newBuilder()
                .setNode(departed.node().name())
                .setNumber(departed.number())
                .setPartitions(departed.partitions())
                .build();
    }

    static Departed decode(RemoveMemberResponse response) {
        return new Departed(new NodeId(response.getNode()), response.getNumber(), response.getPartitions());
    }

    static LeaveForGoodResponse encodeLeft(Departed departed) {
        return LeaveForGoodResponse.newBuilder()
                .setNode(departed.node().name())
                .setNumber(departed.number())
                .setPartitions(departed.partitions())
                .build();
    }

    static Departed decode(LeaveForGoodResponse response) {
        return new Departed(new NodeId(response.getNode()), response.getNumber(), response.getPartitions());
    }
}
