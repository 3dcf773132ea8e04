package io.dotkv.cluster.grpc;

import com.google.protobuf.ByteString;
import io.dotkv.cluster.api.ClusterPeer.Proposal;
import io.dotkv.cluster.api.state.AcceptorChange;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.AccessChange;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.cluster.api.state.DatabaseChange;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.cluster.api.state.RetirementChange;
import io.dotkv.cluster.api.state.RuleChange;
import io.dotkv.cluster.api.state.SettingsChange;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.register.format.SettingsFormat;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.cluster.v1.NodeInstance;
import io.dotkv.proto.cluster.v1.ProposeRequest;
import io.dotkv.proto.cluster.v1.ProposeRequest.EndHandover;
import io.dotkv.proto.cluster.v1.ProposeRequest.Nothing;
import io.dotkv.proto.cluster.v1.ProposeRequest.OpenRetirement;
import io.dotkv.proto.cluster.v1.ProposeRequest.OpenRetirement.BootEvents;
import io.dotkv.proto.cluster.v1.ProposeRequest.OpenRetirement.End;
import io.dotkv.proto.cluster.v1.ProposeRequest.RetirementAttempt;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The changes that are proposed to the cluster register, between messages and the core. Decoding refuses with an
 * {@link IllegalArgumentException}.
 */
final class StateChangeCodec {
    private StateChangeCodec() {}

    static ProposeRequest encode(Proposal proposal) {
        ProposeRequest.Builder request =
                ProposeRequest.newBuilder().setClusterId(proposal.clusterId()).setVersion(proposal.version());
        switch (proposal.change()) {
            case MemberChange change -> encode(change, request);
            case BootChange change -> BootCodec.encode(change, request);
            case AcceptorChange change -> encode(change, request);
            case RetirementChange change -> encode(change, request);
            case RuleChange change -> request.setChangeRule(DatabaseSettingsCodec.encode(change));
            case DatabaseChange change -> request.setHandOverDatabase(DatabaseSettingsCodec.encode(change));
            case RegionChange change -> RegionCodec.encode(change, request);
            case LayoutChange change -> LayoutChangeCodec.encode(change, request);
            case AccessChange(AccessRecord wanted) ->
                request.getSetAccessBuilder()
                        .setRevision(wanted.revision())
                        .setPolicy(ByteString.copyFrom(wanted.policy().array()));
            case SettingsChange(SettingsRecord wanted) ->
                request.getSetSettingsBuilder()
                        .setRevision(wanted.revision())
                        .setSettings(ByteString.copyFrom(
                                SettingsFormat.encode(wanted.value()).array()));
            case StateChange.Nothing _ -> request.setNothing(Nothing.getDefaultInstance());
        }
        return request.build();
    }

    private static void encode(MemberChange change, ProposeRequest.Builder request) {
        switch (change) {
            case MemberChange.Join join ->
                request.getJoinBuilder()
                        .setNode(instance(join.node(), join.instance()))
                        .setReplaces(join.replaces().orElse(""))
                        .setRegion(join.region());
            case MemberChange.Boot boot ->
                request.getBootBuilder()
                        .setNode(instance(boot.node(), boot.instance()))
                        .setAfter(boot.after())
                        .setLife(boot.life())
                        .setStorageId(boot.storageId())
                        .setAbove(boot.above());
            case MemberChange.SetRole set ->
                request.getSetRoleBuilder()
                        .setNode(instance(set.node(), set.instance()))
                        .setZone(set.role().zone())
                        .setCapacity(set.role().capacity());
            case MemberChange.OverrideRole set ->
                request.getOverrideRoleBuilder()
                        .setNode(instance(set.node(), set.instance()))
                        .setZoneBefore(set.before().zone())
                        .setCapacityBefore(set.before().capacity())
                        .setZone(set.wanted().zone())
                        .setCapacity(set.wanted().capacity());
            case MemberChange.SetLeaving set ->
                request.getSetLeavingBuilder()
                        .setNode(instance(set.node(), set.instance()))
                        .setLeaving(set.isLeaving());
            case MemberChange.SetFallback set ->
                request.getSetFallbackBuilder()
                        .setNode(instance(set.node(), set.instance()))
                        .setAfter(set.after())
                        .setFallback(set.isFallback());
            case MemberChange.Leave leave ->
                request.setForce(leave.isForced()).setLeave(instance(leave.node(), leave.instance()));
            case MemberChange.Remove remove ->
                request.setForce(remove.isForced()).setRemove(instance(remove.node(), remove.instance()));
        }
    }

    private static NodeInstance instance(NodeId node, String instance) {
        return RegisterCodec.encode(new AcceptorId(node, instance));
    }

    private static void encode(AcceptorChange change, ProposeRequest.Builder request) {
        switch (change) {
            case AcceptorChange.Add add -> request.setAddAcceptor(RegisterCodec.encode(add.added()));
            case AcceptorChange.Replace replace ->
                request.getReplaceAcceptorBuilder()
                        .setReplaced(RegisterCodec.encode(replace.replaced()))
                        .setAdded(RegisterCodec.encode(replace.added()));
            case AcceptorChange.Drop drop -> request.setDropAcceptor(RegisterCodec.encode(drop.dropped()));
            case AcceptorChange.EndHandover _ -> request.setEndHandover(EndHandover.getDefaultInstance());
        }
    }

    private static void encode(RetirementChange change, ProposeRequest.Builder request) {
        switch (change) {
            case RetirementChange.Open open -> request.setOpenRetirement(encode(open));
            case RetirementChange.Abort abort -> request.setAbortRetirement(attempt(abort.node(), abort.attempt()));
            case RetirementChange.Commit commit ->
                request.setCommitRetirement(attempt(commit.node(), commit.attempt()));
            case RetirementChange.RaiseFloor raise -> request.setRaiseFloor(attempt(raise.node(), raise.attempt()));
        }
    }

    private static RetirementAttempt attempt(int number, long attempt) {
        return RetirementAttempt.newBuilder()
                .setNumber(number)
                .setAttempt(attempt)
                .build();
    }

    static Proposal decode(ProposeRequest request) {
        return new Proposal(WireText.clusterId(request.getClusterId()), change(request), request.getVersion());
    }

    private static StateChange change(ProposeRequest request) {
        return switch (request.getKindCase()) {
            case JOIN -> decode(request.getJoin());
            case BOOT -> decode(request.getBoot());
            case LEAVE ->
                decode(
                        request.getLeave(),
                        (node, instance) -> new MemberChange.Leave(node, instance, request.getForce()));
            case REMOVE ->
                decode(
                        request.getRemove(),
                        (node, instance) -> new MemberChange.Remove(node, instance, request.getForce()));
            case ADD_ACCEPTOR -> new AcceptorChange.Add(RegisterCodec.decode(request.getAddAcceptor()));
            case REPLACE_ACCEPTOR ->
                new AcceptorChange.Replace(
                        RegisterCodec.decode(request.getReplaceAcceptor().getReplaced()),
                        RegisterCodec.decode(request.getReplaceAcceptor().getAdded()));
            case DROP_ACCEPTOR -> new AcceptorChange.Drop(RegisterCodec.decode(request.getDropAcceptor()));
            case END_HANDOVER -> new AcceptorChange.EndHandover();
            case SET_ROLE -> decode(request.getSetRole());
            case OVERRIDE_ROLE -> decode(request.getOverrideRole());
            case SET_LEAVING ->
                decode(
                        request.getSetLeaving().getNode(),
                        (node, instance) -> new MemberChange.SetLeaving(
                                node, instance, request.getSetLeaving().getLeaving()));
            case MOVE_PARTITIONS -> LayoutChangeCodec.decode(request.getMovePartitions());
            case ADVANCE_MOVES -> LayoutChangeCodec.decode(request.getAdvanceMoves(), LayoutChange.Advance::new);
            case ABORT_MOVES -> LayoutChangeCodec.decode(request.getAbortMoves(), LayoutChange.Abort::new);
            case SET_WANTED_REPLICAS -> LayoutChangeCodec.decode(request.getSetWantedReplicas());
            case SET_HOME -> LayoutChangeCodec.decode(request.getSetHome());
            case SET_MOVES -> LayoutChangeCodec.decode(request.getSetMoves());
            case SET_FALLBACK -> decode(request.getSetFallback());
            case SET_ACCESS ->
                new AccessChange(new AccessRecord(
                        request.getSetAccess().getRevision(),
                        Bytes.wrap(request.getSetAccess().getPolicy().toByteArray())));
            case SET_SETTINGS ->
                new SettingsChange(new SettingsRecord(
                        request.getSetSettings().getRevision(),
                        SettingsFormat.decode(Bytes.wrap(
                                request.getSetSettings().getSettings().toByteArray()))));
            case CHANGE_RULE -> DatabaseSettingsCodec.decode(request.getChangeRule());
            case HAND_OVER_DATABASE -> DatabaseSettingsCodec.decode(request.getHandOverDatabase());
            case GIVE_UP_REGION -> new RegionChange.GiveUp(request.getGiveUpRegion());
            case SET_REGION -> RegionCodec.decode(request.getSetRegion());
            case SET_REGION_COUNTS -> RegionCodec.decode(request.getSetRegionCounts());
            case RECORD_BOOT -> BootCodec.decode(request.getRecordBoot());
            case RENEW_RESERVE -> BootCodec.decode(request.getRenewReserve());
            case NOTHING -> new StateChange.Nothing();
            case OPEN_RETIREMENT -> decode(request.getOpenRetirement());
            case ABORT_RETIREMENT -> decode(request.getAbortRetirement(), RetirementChange.Abort::new);
            case COMMIT_RETIREMENT -> decode(request.getCommitRetirement(), RetirementChange.Commit::new);
            case RAISE_FLOOR -> decode(request.getRaiseFloor(), RetirementChange.RaiseFloor::new);
            case KIND_NOT_SET -> throw new IllegalArgumentException("no known change is set");
        };
    }

    private static StateChange decode(NodeInstance member, BiFunction<NodeId, String, StateChange> change) {
        AcceptorId decoded = RegisterCodec.decode(member);
        return change.apply(decoded.node(), decoded.instance());
    }

    private static StateChange decode(RetirementAttempt attempt, BiFunction<Integer, Long, StateChange> change) {
        return change.apply(positive(attempt.getNumber()), attempt.getAttempt());
    }

    private static StateChange decode(ProposeRequest.Join join) {
        Optional<String> replaces = Optional.of(join.getReplaces())
                .filter(replaced -> !replaced.isEmpty())
                .map(WireText::instance);
        return decode(
                join.getNode(),
                (node, instance) ->
                        new MemberChange.Join(node, instance, replaces, RegionCodec.optionalName(join.getRegion())));
    }

    private static int positive(int number) {
        if (number < 1) {
            throw new IllegalArgumentException(
                    "numbers of nodes are counted from 1, not " + Integer.toUnsignedString(number));
        }
        return number;
    }

    private static StateChange decode(ProposeRequest.Boot boot) {
        if (boot.getAfter() < 0 || boot.getAbove() < 0) {
            throw new IllegalArgumentException("no node has ever had such a boot: "
                    + Integer.toUnsignedString(boot.getAfter()) + ", " + Integer.toUnsignedString(boot.getAbove()));
        }
        String storageId = WireText.storageId(boot.getStorageId());
        return decode(
                boot.getNode(),
                (node, instance) -> new MemberChange.Boot(
                        node, instance, boot.getAfter(), boot.getLife(), storageId, boot.getAbove()));
    }

    private static StateChange decode(ProposeRequest.SetRole change) {
        MemberRole role = new MemberRole(change.getZone(), change.getCapacity(), false);
        return decode(change.getNode(), (node, instance) -> new MemberChange.SetRole(node, instance, role));
    }

    private static StateChange decode(ProposeRequest.OverrideRole change) {
        MemberRole before = new MemberRole(change.getZoneBefore(), change.getCapacityBefore(), false);
        MemberRole wanted = new MemberRole(change.getZone(), change.getCapacity(), false);
        return decode(
                change.getNode(), (node, instance) -> new MemberChange.OverrideRole(node, instance, before, wanted));
    }

    private static StateChange decode(ProposeRequest.SetFallback change) {
        return decode(
                change.getNode(),
                (node, instance) ->
                        new MemberChange.SetFallback(node, instance, change.getAfter(), change.getFallback()));
    }

    private static OpenRetirement encode(RetirementChange.Open open) {
        Retirement retirement = open.retirement();
        OpenRetirement.Builder message = OpenRetirement.newBuilder()
                .setAttempt(attempt(retirement.node(), retirement.attempt()))
                .setBelow(retirement.first().boot())
                .setLayoutVersion(open.layout())
                .setFencedVersion(open.fenced());
        retirement.ends().forEach((partition, dots) -> {
            End.Builder end =
                    message.addEndsBuilder().setPartition(partition.number()).setFloor(dots.floorOf(retirement.node()));
            for (Actor actor : dots.actors()) {
                end.addBootsBuilder()
                        .setBoot(actor.boot())
                        .addAllRuns(Arrays.stream(Encoding.lengthsOf(dots.runsOf(actor)))
                                .boxed()
                                .toList());
            }
        });
        return message.build();
    }

    private static RetirementChange.Open decode(OpenRetirement message) {
        if (message.getEndsCount() > PartitionId.MAX_PARTITIONS) {
            throw new IllegalArgumentException("a retirement has the ends of at most " + PartitionId.MAX_PARTITIONS
                    + " partitions, not " + message.getEndsCount());
        }
        int number = positive(message.getAttempt().getNumber());
        SortedMap<PartitionId, DotSet> ends = new TreeMap<>();
        for (End end : message.getEndsList()) {
            if (ends.put(new PartitionId(end.getPartition()), decode(end, number)) != null) {
                throw new IllegalArgumentException("two ends of partition " + end.getPartition());
            }
        }
        Actor first = new Actor(number, message.getBelow());
        return new RetirementChange.Open(
                new Retirement(first, message.getAttempt().getAttempt(), Retirement.State.OPEN, ends),
                message.getLayoutVersion(),
                message.getFencedVersion());
    }

    private static DotSet decode(End end, int number) {
        List<Actor> boots = new ArrayList<>();
        List<long[]> runs = new ArrayList<>();
        try {
            for (BootEvents events : end.getBootsList()) {
                boots.add(new Actor(number, events.getBoot()));
                runs.add(Encoding.runsOf(
                        events.getRunsList().stream().mapToLong(Long::longValue).toArray()));
            }
        } catch (MalformedException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return DotSet.ofRuns(end.getFloor() == 0 ? List.of() : List.of(new Actor(number, end.getFloor())), boots, runs);
    }
}
