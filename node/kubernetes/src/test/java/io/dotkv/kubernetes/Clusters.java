package io.dotkv.kubernetes;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** States of a cluster whose members are the pods db-0, db-1 and so on. */
final class Clusters {
    private Clusters() {}

    static NodeId node(int ordinal) {
        return new NodeId("db-" + ordinal);
    }

    static String instance(int ordinal) {
        return "instance" + ordinal;
    }

    /** All pods hold partitions. */
    static ClusterState of(int pods) {
        return of(pods, 3);
    }

    static ClusterState of(int pods, int replicas) {
        return ClusterState.first(new Formation(
                "0".repeat(32),
                Bytes.wrap(new byte[32]),
                IntStream.range(0, pods).mapToObj(Clusters::node).toList(),
                IntStream.range(0, pods).mapToObj(Clusters::instance).toList(),
                8,
                replicas));
    }

    static ClusterState changed(ClusterState state, StateChange change) {
        return ((StateChange.Outcome.Changed) change.apply(state)).state();
    }

    /** With a member that holds no partitions. */
    static ClusterState joined(ClusterState state, int ordinal) {
        return changed(state, new MemberChange.Join(node(ordinal), instance(ordinal), Optional.empty()));
    }

    static ClusterState leaving(ClusterState state, int ordinal) {
        return changed(state, new MemberChange.SetLeaving(node(ordinal), instance(ordinal), true));
    }

    static ClusterState departed(ClusterState state, int ordinal, DepartedMember.How how) {
        return state.without(state.member(node(ordinal)).orElseThrow(), how);
    }

    static ClusterView view(ClusterState state, int self, Integer... dead) {
        List<NodeId> down = List.of(dead).stream().map(Clusters::node).toList();
        Addresses none = new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        List<Member> members = state.members().stream()
                .map(member -> new Member(
                        member.node(),
                        1,
                        down.contains(member.node()) ? Health.DEAD : Health.ALIVE,
                        none,
                        member.instance(),
                        1,
                        "",
                        "",
                        0))
                .toList();
        return new ClusterView(node(self), 3, Optional.of(Agreement.of(state)), members);
    }
}
