package io.dotkv.replication.link.grpc;

import com.google.common.base.Enums;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.link.v1.Batch;
import io.dotkv.proto.link.v1.Beat;
import io.dotkv.proto.link.v1.Confirmations;
import io.dotkv.proto.link.v1.Deltas;
import io.dotkv.proto.link.v1.Message;
import io.dotkv.proto.link.v1.PullHint;
import io.dotkv.proto.link.v1.RelayedDelta;
import io.dotkv.proto.link.v1.RelayedRefusal;
import io.dotkv.proto.link.v1.ReplicaAnswer;
import io.dotkv.proto.link.v1.Stamp;
import io.dotkv.proto.storage.v1.Applied;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.RegionReport;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the messages between replication layers to their protos and back. */
final class LinkCodec {

    /** About 70 years. Sums of a few such ages do not overflow. */
    private static final long MAX_AGE_NANOS = Long.MAX_VALUE / 4;

    private LinkCodec() {}

    static Batch encode(List<LinkMessage> messages) {
        Batch.Builder batch = Batch.newBuilder();
        messages.forEach(message -> batch.addMessages(encode(message)));
        return batch.build();
    }

    private static Message.Builder encode(LinkMessage message) {
        Message.Builder encoded = Message.newBuilder();
        return switch (message) {
            case LinkMessage.Beat beat -> encoded.setBeat(encode(beat));
            case LinkMessage.Deltas(List<LinkMessage.Relayed> deltas) ->
                encoded.setDeltas(Deltas.newBuilder()
                        .addAllDeltas(deltas.stream().map(LinkCodec::encode).toList()));
            case LinkMessage.Confirmations(List<LinkMessage.Answer> answers) ->
                encoded.setConfirmations(Confirmations.newBuilder()
                        .addAllAnswers(answers.stream().map(LinkCodec::encode).toList()));
            case LinkMessage.PullHint _ -> encoded.setPullHint(PullHint.getDefaultInstance());
        };
    }

    static List<LinkMessage> decode(Batch batch) throws MalformedException {
        List<LinkMessage> messages = new ArrayList<>(batch.getMessagesCount());
        try {
            for (Message message : batch.getMessagesList()) {
                decode(message).ifPresent(messages::add);
            }
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
        return messages;
    }

    private static Optional<LinkMessage> decode(Message message) throws MalformedException {
        return switch (message.getKindCase()) {
            case BEAT -> Optional.of(decode(message.getBeat()));
            case DELTAS ->
                Optional.of(new LinkMessage.Deltas(
                        AlgebraCodec.decodeAll(message.getDeltas().getDeltasList(), LinkCodec::decode)));
            case CONFIRMATIONS ->
                Optional.of(new LinkMessage.Confirmations(
                        AlgebraCodec.decodeAll(message.getConfirmations().getAnswersList(), LinkCodec::decode)));
            case PULL_HINT -> Optional.of(new LinkMessage.PullHint());
            case KIND_NOT_SET -> Optional.empty();
        };
    }

    private static Beat encode(LinkMessage.Beat beat) {
        Beat.Builder encoded = Beat.newBuilder()
                .setReport(encode(beat.report()))
                .setSent(encode(beat.sent()))
                .setHeldNanos(beat.heldNanos());
        beat.echo().ifPresent(echo -> encoded.setEcho(encode(echo)));
        return encoded.build();
    }

    private static LinkMessage.Beat decode(Beat beat) {
        return new LinkMessage.Beat(
                decode(beat.getReport()),
                decode(beat.getSent()),
                beat.hasEcho() ? Optional.of(decode(beat.getEcho())) : Optional.empty(),
                age(beat.getHeldNanos()));
    }

    private static io.dotkv.proto.link.v1.RegionReport encode(RegionReport report) {
        var encoded = io.dotkv.proto.link.v1.RegionReport.newBuilder().addAllHeardRegions(report.heardRegions());
        report.ownLags()
                .forEach(lag -> encoded.addOwnLagsBuilder()
                        .setToRegion(lag.to())
                        .setLagNanos(lag.lagNanos())
                        .setTrackedNanos(lag.trackedNanos()));
        report.bounds()
                .forEach(bound -> encoded.addBoundsBuilder()
                        .setFromRegion(bound.from())
                        .setToRegion(bound.to())
                        .setAtMostNanos(bound.atMostNanos()));
        report.silences()
                .forEach(silence -> encoded.addSilencesBuilder()
                        .setNode(silence.member().name())
                        .setForNanos(silence.forNanos()));
        return encoded.build();
    }

    private static RegionReport decode(io.dotkv.proto.link.v1.RegionReport report) {
        return new RegionReport(
                report.getHeardRegionsList(),
                report.getOwnLagsList().stream()
                        .map(lag -> new RegionReport.OwnLag(
                                lag.getToRegion(), age(lag.getLagNanos()), age(lag.getTrackedNanos())))
                        .toList(),
                report.getBoundsList().stream()
                        .map(bound -> new RegionReport.Bound(
                                bound.getFromRegion(), bound.getToRegion(), age(bound.getAtMostNanos())))
                        .toList(),
                report.getSilencesList().stream()
                        .map(silence ->
                                new RegionReport.Silence(new NodeId(silence.getNode()), age(silence.getForNanos())))
                        .toList());
    }

    private static long age(long nanos) {
        if (nanos < 0 || nanos > MAX_AGE_NANOS) {
            throw new IllegalArgumentException("an age of " + Long.toUnsignedString(nanos) + " ns is too high");
        }
        return nanos;
    }

    private static Stamp encode(LinkMessage.Stamp stamp) {
        return Stamp.newBuilder().setLife(stamp.life()).setNanos(stamp.nanos()).build();
    }

    private static LinkMessage.Stamp decode(Stamp stamp) {
        return new LinkMessage.Stamp(stamp.getLife(), stamp.getNanos());
    }

    private static RelayedDelta encode(LinkMessage.Relayed relayed) {
        RelayedDelta.Builder encoded = RelayedDelta.newBuilder()
                .setId(relayed.id())
                .setPlacement(relayed.placement())
                .setRequestId(relayed.requestId())
                .setAwaited(relayed.isAwaited())
                .setDelta(AlgebraCodec.encode(relayed.delta()));
        relayed.replicas().forEach(node -> encoded.addReplicas(node.name()));
        return encoded.build();
    }

    private static LinkMessage.Relayed decode(RelayedDelta relayed) throws MalformedException {
        if (relayed.getReplicasCount() > PartitionId.MAX_REPLICAS || relayed.getPlacement() < 1) {
            throw new MalformedException(
                    "a relayed delta names a placement from 1, and at most " + PartitionId.MAX_REPLICAS + " replicas");
        }
        return new LinkMessage.Relayed(
                relayed.getId(),
                relayed.getPlacement(),
                AlgebraCodec.decode(relayed.getDelta()),
                relayed.getRequestId(),
                relayed.getReplicasList().stream().map(NodeId::new).toList(),
                relayed.getAwaited());
    }

    private static ReplicaAnswer encode(LinkMessage.Answer answer) {
        ReplicaAnswer.Builder encoded = ReplicaAnswer.newBuilder()
                .setId(answer.id())
                .setReplica(answer.replica().name());
        switch (answer.outcome()) {
            case Outcome.Done<Confirmation>(Confirmation done) ->
                encoded.setApplied(
                        Applied.newBuilder().setPlacement(done.placement()).setFence(done.fence()));
            case Outcome.Refused<Confirmation>(Refusal refusal) ->
                encoded.setRefusal(RelayedRefusal.newBuilder()
                        .setReason(refusal.reason().name())
                        .setPlacement(refusal.placement())
                        .setDetail(refusal.detail()));
            case Outcome.Unknown<Confirmation>(String reason) -> encoded.setUnknown(reason);
        }
        return encoded.build();
    }

    private static LinkMessage.Answer decode(ReplicaAnswer answer) {
        Applied applied = answer.getApplied();
        RelayedRefusal refusal = answer.getRefusal();
        Outcome<Confirmation> outcome = switch (answer.getOutcomeCase()) {
            case APPLIED -> Outcome.done(new Confirmation(applied.getPlacement(), applied.getFence()));
            case REFUSAL ->
                Outcome.refused(new Refusal(
                        Enums.getIfPresent(Refusal.Reason.class, refusal.getReason())
                                .or(Refusal.Reason.NOT_UNDERSTOOD),
                        refusal.getPlacement(),
                        refusal.getDetail()));
            case UNKNOWN, OUTCOME_NOT_SET -> Outcome.unknown(answer.getUnknown());
        };
        return new LinkMessage.Answer(answer.getId(), new NodeId(answer.getReplica()), outcome);
    }
}
