package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.PaxosBallot;
import io.dotkv.proto.storage.v1.PaxosPropose;
import io.dotkv.proto.storage.v1.PaxosRequest;
import io.dotkv.proto.storage.v1.PaxosResponse;
import io.dotkv.proto.storage.v1.ProposalAge;
import io.dotkv.proto.storage.v1.TakeDueGroupsResponse;
import io.dotkv.proto.storage.v1.TransactionPart;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.api.strict.ProposalAges;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;

/** Converts the calls of the protocol for strict keys to messages and back. */
public final class PaxosCodec {
    private PaxosCodec() {}

    public static PaxosRequest encode(PaxosCall call, long nowNanos) {
        PaxosRequest.Builder message = PaxosRequest.newBuilder()
                .setPlacement(call.placement())
                .setKey(AlgebraCodec.encode(call.key().bytes()))
                .setBallot(encode(call.ballot()))
                .setTimeoutMicros(TimeLimits.microsLeft(call.deadlineNanos(), nowNanos));
        switch (call.step()) {
            case PaxosCall.Prepare _ -> message.setPrepare(true);
            case PaxosCall.Await step -> message.setPrepare(true).setAwaitVersion(step.version());
            case PaxosCall.Drain _ -> message.setDrain(true);
            case PaxosCall.Propose step -> message.setPropose(encode(step));
            case PaxosCall.Accept step ->
                message.setAccept(AlgebraCodec.encode(step.row())).setDeletedVersion(step.deletedVersion());
            case PaxosCall.Remove step ->
                message.setRemove(AlgebraCodec.encode(step.drained())).setDeletedVersion(step.version());
        }
        return message.build();
    }

    public static PaxosCall decode(PaxosRequest message, long deadlineNanos) throws MalformedException {
        Key key = AlgebraCodec.decodeKey(message.getKey());
        if (!KeySpace.isGroup(key)) {
            throw new MalformedException("the key is not that of a group of strict keys");
        }
        PaxosCall.Step step = switch (message.getStepCase()) {
            case PREPARE ->
                message.hasAwaitVersion() ? new PaxosCall.Await(message.getAwaitVersion()) : new PaxosCall.Prepare();
            case DRAIN -> new PaxosCall.Drain();
            case PROPOSE -> decode(message.getPropose());
            case ACCEPT -> new PaxosCall.Accept(AlgebraCodec.decode(message.getAccept()), message.getDeletedVersion());
            case REMOVE -> new PaxosCall.Remove(message.getDeletedVersion(), AlgebraCodec.decode(message.getRemove()));
            case PROBE, STEP_NOT_SET -> throw new MalformedException("the call names no step");
        };
        return new PaxosCall(
                StorageRequestCodec.placement(message.getPlacement()),
                key,
                decode(message.getBallot()),
                step,
                deadlineNanos);
    }

    private static PaxosPropose encode(PaxosCall.Propose step) {
        PaxosPropose.Builder message = PaxosPropose.newBuilder()
                .setEpoch(step.epoch())
                .setPartitionPlacement(step.partitionPlacement())
                .setClient(step.id().client())
                .setSequence(step.id().sequence())
                .setFirstOpen(step.id().firstOpen())
                .setKeepMillis(step.id().keepMillis())
                .setUser(step.id().user());
        step.promises().forEach(promise -> message.addPromises(encode(promise)));
        for (Transaction.Condition condition : step.transaction().conditions()) {
            TransactionPart.Builder part = TransactionPart.newBuilder().setKey(AlgebraCodec.encode(condition.key()));
            message.addParts(
                    switch (condition) {
                        case Transaction.HasVersion has -> part.setHasVersion(has.version());
                        case Transaction.HasValue has -> part.setHasValue(AlgebraCodec.encode(has.value()));
                        case Transaction.Exists _ -> part.setExists(true);
                    });
        }
        for (Transaction.Change change : step.transaction().changes()) {
            TransactionPart.Builder part = TransactionPart.newBuilder().setKey(AlgebraCodec.encode(change.key()));
            message.addParts(
                    switch (change) {
                        case Transaction.Put put ->
                            part.setPut(AlgebraCodec.encode(put.value())).setTtlMillis(put.ttlMillis());
                        case Transaction.Delete _ -> part.setDelete(true);
                        case Transaction.Expire expire -> part.setExpire(true).setTtlMillis(expire.ttlMillis());
                        case Transaction.Archive archive ->
                            part.setArchive(AlgebraCodec.encode(Proposal.encode(archive.receipts())));
                        case Transaction.Forget forget ->
                            part.setForgetUpTo(forget.upToVersion()).setForgetAfter(forget.afterVersion());
                        case Transaction.Increment add ->
                            part.setIncrement(add.amount())
                                    .setMin(add.min())
                                    .setMax(add.max())
                                    .setTtlMillis(add.ttlMillis());
                    });
        }
        return message.build();
    }

    private static PaxosCall.Propose decode(PaxosPropose message) throws MalformedException {
        List<Transaction.Condition> conditions = new ArrayList<>();
        List<Transaction.Change> changes = new ArrayList<>();
        for (TransactionPart part : message.getPartsList()) {
            Bytes key = AlgebraCodec.decode(part.getKey());
            boolean keepsTtl = part.hasPut() && part.getTtlMillis() == Transaction.Put.KEEP_TTL;
            long ttlMillis = keepsTtl ? Transaction.Put.KEEP_TTL : AlgebraCodec.millis(part.getTtlMillis());
            switch (part.getKindCase()) {
                case HAS_VERSION -> conditions.add(new Transaction.HasVersion(key, part.getHasVersion()));
                case HAS_VALUE ->
                    conditions.add(new Transaction.HasValue(key, AlgebraCodec.decode(part.getHasValue())));
                case EXISTS -> conditions.add(new Transaction.Exists(key));
                case PUT -> changes.add(new Transaction.Put(key, AlgebraCodec.decode(part.getPut()), ttlMillis));
                case DELETE -> changes.add(new Transaction.Delete(key));
                case EXPIRE -> changes.add(new Transaction.Expire(key, ttlMillis));
                case INCREMENT ->
                    changes.add(new Transaction.Increment(
                            key, part.getIncrement(), part.getMin(), part.getMax(), ttlMillis));
                case ARCHIVE ->
                    changes.add(
                            new Transaction.Archive(Proposal.decodeReceipts(AlgebraCodec.decode(part.getArchive()))));
                case FORGET_UP_TO -> changes.add(new Transaction.Forget(part.getForgetAfter(), part.getForgetUpTo()));
                case KIND_NOT_SET -> throw new MalformedException("a part of a transaction does nothing");
            }
        }
        List<PaxosReply.Promised> promises = AlgebraCodec.decodeAll(message.getPromisesList(), PaxosCodec::promised);
        TransactionId id = new TransactionId(
                message.getClient(),
                message.getSequence(),
                message.getFirstOpen(),
                AlgebraCodec.millis(message.getKeepMillis()),
                message.getUser());
        return new PaxosCall.Propose(
                message.getEpoch(),
                message.getPartitionPlacement(),
                new Transaction(conditions, changes),
                id,
                promises);
    }

    public static PaxosResponse encode(PaxosReply reply) {
        PaxosResponse.Builder message = PaxosResponse.newBuilder().setBallot(encode(reply.ballot()));
        switch (reply) {
            case PaxosReply.Promised promised ->
                message.setPromised(AlgebraCodec.encode(promised.row()))
                        .setClock(AlgebraCodec.encode(promised.clock()))
                        .setDeletedVersion(promised.deletedVersion())
                        .addAllAges(
                                promised.ages().stream().map(PaxosCodec::encode).toList());
            case PaxosReply.Proposed proposed ->
                message.setProposed(AlgebraCodec.encode(proposed.row()))
                        .setAgeMillis(proposed.ageMillis())
                        .addAllStamps(proposed.stamps());
            case PaxosReply.Drained drained ->
                message.setDrainedBoot(drained.boot()).setClock(AlgebraCodec.encode(drained.clock()));
            case PaxosReply.Unprepared _ -> message.setUnprepared(true);
            case PaxosReply.Accepted _ -> message.setAccepted(true);
            case PaxosReply.Rejected _ -> message.setRejected(true);
        }
        return message.build();
    }

    public static PaxosReply decode(PaxosResponse message) throws MalformedException {
        PartitionBallot ballot = decode(message.getBallot());
        return switch (message.getAnswerCase()) {
            case PROMISED -> promised(message);
            case PROPOSED ->
                new PaxosReply.Proposed(
                        ballot,
                        AlgebraCodec.decode(message.getProposed()),
                        message.getAgeMillis(),
                        message.getStampsList());
            case DRAINED_BOOT ->
                new PaxosReply.Drained(ballot, AlgebraCodec.decode(message.getClock()), message.getDrainedBoot());
            case UNPREPARED -> new PaxosReply.Unprepared(ballot);
            case ACCEPTED -> new PaxosReply.Accepted(ballot);
            case REJECTED -> new PaxosReply.Rejected(ballot);
            case ANSWER_NOT_SET -> throw new MalformedException("the reply has no answer");
        };
    }

    private static PaxosReply.Promised promised(PaxosResponse message) throws MalformedException {
        List<ProposalAges.Age> ages = new ArrayList<>();
        for (ProposalAge age : message.getAgesList()) {
            if (age.getNode() < 1 || age.getBoot() < 1 || ages.size() == ProposalAges.MOST) {
                throw new MalformedException("a promise has too many ages, or one without an actor");
            }
            ages.add(new ProposalAges.Age(
                    new Actor(age.getNode(), age.getBoot()),
                    age.getMonotonicMillis(),
                    AlgebraCodec.millis(age.getAgeMillis())));
        }
        return new PaxosReply.Promised(
                decode(message.getBallot()),
                AlgebraCodec.decode(message.getPromised()),
                AlgebraCodec.decode(message.getClock()),
                message.getDeletedVersion(),
                ages);
    }

    private static ProposalAge encode(ProposalAges.Age age) {
        return ProposalAge.newBuilder()
                .setNode(age.actor().node())
                .setBoot(age.actor().boot())
                .setMonotonicMillis(age.monotonicMillis())
                .setAgeMillis(age.ageMillis())
                .build();
    }

    private static PaxosBallot encode(PartitionBallot ballot) {
        return PaxosBallot.newBuilder()
                .setEpoch(ballot.epoch())
                .setRound(ballot.round())
                .setNode(ballot.node())
                .setPlacement(ballot.placement())
                .build();
    }

    private static PartitionBallot decode(PaxosBallot ballot) {
        return new PartitionBallot(ballot.getEpoch(), ballot.getRound(), ballot.getNode(), ballot.getPlacement());
    }

    public static TakeDueGroupsResponse encode(List<Key> due) {
        TakeDueGroupsResponse.Builder message = TakeDueGroupsResponse.newBuilder();
        due.forEach(key -> message.addKeys(AlgebraCodec.encode(key.bytes())));
        return message.build();
    }

    public static List<Key> decode(TakeDueGroupsResponse message) throws MalformedException {
        return AlgebraCodec.decodeAll(message.getKeysList(), AlgebraCodec::decodeKey);
    }
}
