package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.cluster.v1.AttachResponse;
import io.dotkv.proto.cluster.v1.Departed;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.Phase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Converts views of the cluster to messages for operators and for layers in other processes. */
final class ViewCodec {
    private ViewCodec() {}

    static GetClusterResponse encode(ClusterView view, long wallMillis) {
        GetClusterResponse.Builder response = GetClusterResponse.newBuilder()
                .setPhase(view.agreement().isPresent() ? Phase.FORMED : Phase.FORMING)
                .setAnsweredBy(view.self().name())
                .setExpect(view.expect());
        view.homes().forEach(home -> response.addHomes(home.name()));
        Map<NodeId, Integer> held = new HashMap<>();
        view.agreement().ifPresent(agreement -> {
            response.setClusterId(agreement.clusterId())
                    .setPartitions(agreement.layout().partitions())
                    .setReplicas(fewestReplicas(agreement.layout()))
                    .setWantedReplicas(agreement.state().layout().replicas())
                    .addAllRegions(
                            RegionCodec.encode(agreement.state().regions().replicas()))
                    .setLayoutVersion(agreement.layout().version())
                    .setPartitionsJoining(count(agreement, Placement.Phase.JOINING))
                    .setPartitionsLeaving(
                            count(agreement, Placement.Phase.LEAVING) + count(agreement, Placement.Phase.RETURNING));
            agreement
                    .nodes()
                    .forEach(node ->
                            held.put(node, agreement.layout().heldBy(node).size()));
            countPartitions(view, agreement, response);
            agreement
                    .state()
                    .departures()
                    .forEach(gone -> response.addDeparted(encode(gone, held.getOrDefault(gone.node(), 0))));
        });
        for (Member member : view.members()) {
            response.addMembers(encode(member, view, held.getOrDefault(member.node(), 0), wallMillis));
        }
        return response.build();
    }

    private static int count(Agreement agreement, Placement.Phase phase) {
        return agreement
                .state()
                .layout()
                .which(placement -> placement.phase() == phase)
                .size();
    }

    private static io.dotkv.proto.cluster.v1.Member encode(
            Member member, ClusterView view, int partitions, long wallMillis) {
        io.dotkv.proto.cluster.v1.Member.Builder message = io.dotkv.proto.cluster.v1.Member.newBuilder()
                .setNode(member.node().name())
                .setHealth(MemberCodec.encode(member.health()))
                .setAddresses(MemberCodec.encode(member.addresses()))
                .setIncarnation(member.incarnation())
                .setPartitions(partitions)
                .setSinceMillis(Math.max(0, wallMillis - member.sinceMillis()))
                .setNoticedBy(member.noticedBy())
                .setReason(member.reason());
        view.agreement()
                .flatMap(agreement -> agreement.state().member(member.node()))
                .ifPresent(registered -> message.setNumber(registered.number())
                        .setZone(registered.role().zone())
                        .setRegion(
                                view.agreement().orElseThrow().state().regions().named(registered.number()))
                        .setCapacity(registered.role().capacity())
                        .setLeaving(registered.role().leaving()));
        return message.build();
    }

    private static Departed encode(DepartedMember gone, int partitions) {
        return Departed.newBuilder()
                .setNode(gone.node().name())
                .setNumber(gone.number())
                .setHow(
                        switch (gone.how()) {
                            case LEFT -> io.dotkv.proto.cluster.v1.Departure.LEFT_FOR_GOOD;
                            case REMOVED -> io.dotkv.proto.cluster.v1.Departure.REMOVED;
                        })
                .setPartitions(partitions)
                .build();
    }

    /** Partitions differ while their number of replicas changes, and after that was aborted. */
    private static int fewestReplicas(Layout layout) {
        return IntStream.range(0, layout.partitions())
                .map(partition -> layout.readersOf(new PartitionId(partition)).size())
                .min()
                .orElse(0);
    }

    private static void countPartitions(ClusterView view, Agreement agreement, GetClusterResponse.Builder response) {
        Layout layout = agreement.layout();
        int possible = agreement.state().possibleReplicas();
        Set<NodeId> alive = new HashSet<>();
        view.members().stream()
                .filter(member -> member.health() == Health.ALIVE)
                .forEach(member -> alive.add(member.node()));
        int whole = 0;
        int degraded = 0;
        int withoutQuorum = 0;
        for (int partition = 0; partition < layout.partitions(); partition++) {
            List<NodeId> set = layout.readersOf(new PartitionId(partition));
            long up = set.stream().filter(alive::contains).count();
            if (up == set.size() && up >= possible) {
                whole++;
            } else if (up > set.size() / 2) {
                degraded++;
            } else {
                withoutQuorum++;
            }
        }
        response.setPartitionsWhole(whole).setPartitionsDegraded(degraded).setPartitionsWithoutQuorum(withoutQuorum);
    }

    static AttachResponse encodeAttached(ClusterView view) {
        AttachResponse.Builder response =
                AttachResponse.newBuilder().setSelf(view.self().name()).setExpect(view.expect());
        view.agreement().ifPresent(agreement -> response.setAgreed(RegisterCodec.encode(agreement.state())));
        view.members().forEach(member -> response.addMembers(MemberCodec.encode(member)));
        return response.build();
    }

    /**
     * The view that a message tells.
     *
     * @param before the view before it, from which unchanged facts are kept: the layout, and since when a member's
     *     health is what it is
     */
    static ClusterView decode(AttachResponse response, Optional<ClusterView> before, long wallMillis) {
        List<Member> members = MemberCodec.decode(response.getMembersList()).stream()
                .map(member -> dated(member, before.flatMap(view -> view.member(member.node())), wallMillis))
                .toList();
        Optional<Agreement> agreement = Optional.of(response.getAgreed())
                .filter(agreed -> !agreed.isEmpty())
                .map(agreed -> Agreement.of(RegisterCodec.decodeState(agreed)));
        Optional<Agreement> known = before.flatMap(ClusterView::agreement);
        return new ClusterView(
                WireText.node(response.getSelf()),
                response.getExpect(),
                known.equals(agreement) ? known : agreement,
                members);
    }

    private static Member dated(Member member, Optional<Member> before, long wallMillis) {
        return member.since(before.filter(known -> known.health() == member.health())
                .map(Member::sinceMillis)
                .orElse(wallMillis));
    }
}
