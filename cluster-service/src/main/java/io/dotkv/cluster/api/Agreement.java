package io.dotkv.cluster.api;

import io.dotkv.cluster.api.layout.HomeOrder;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The agreed state of the cluster for other layers, with node names instead of numbers. Immutable; two are equal when
 * their states are.
 */
public final class Agreement {
    private final ClusterState state;
    private final Layout layout;
    private final List<NodeId> nodes;

    private Agreement(ClusterState state, Layout layout, List<NodeId> nodes) {
        this.state = state;
        this.layout = layout;
        this.nodes = nodes;
    }

    public static Agreement of(ClusterState state) {
        Map<Integer, NodeId> names = new TreeMap<>();
        List<NodeId> nodes = new ArrayList<>();
        for (RegisteredMember member : state.members()) {
            names.put(member.number(), member.node());
            nodes.add(member.node());
        }
        for (DepartedMember gone : state.departures()) {
            if (state.layout().isHolder(gone.number())) {
                names.put(gone.number(), gone.node());
                nodes.add(gone.node());
            }
        }
        return new Agreement(state, new Layout(state.layout(), names), List.copyOf(nodes));
    }

    /** With members under their numbers. */
    public ClusterState state() {
        return state;
    }

    /** 32 hexadecimal digits; tells clusters apart. */
    public String clusterId() {
        return state.clusterId();
    }

    /** 32 random bytes that authenticate contexts; shown to nobody. */
    public Bytes clusterKey() {
        return state.clusterKey();
    }

    /** The strict database, and the limits of caches. */
    public KeyspaceSettings settings() {
        return state.settings().value();
    }

    /** Which nodes hold which partition. */
    public Layout layout() {
        return layout;
    }

    /**
     * All members in order of name, and after them those that are members no more and still have a place in the layout.
     */
    public List<NodeId> nodes() {
        return nodes;
    }

    /** The members that have a replica of a partition: without those that have departed and are still in the layout. */
    public List<NodeId> membersOf(PartitionId partition) {
        return layout.holdersOf(partition).stream()
                .filter(holder -> state.member(holder).isPresent())
                .toList();
    }

    /** The region in which a node counts, also one that has departed and still has a place. Empty without regions. */
    public String regionOf(NodeId node) {
        return state.regions().of(layout.numberOf(node));
    }

    /** The replicas that run the commands of a region, in their {@linkplain HomeOrder order}. Empty without a home. */
    public List<NodeId> homeOrder(String region) {
        return layout.named(HomeOrder.of(state.layout(), state.regions(), region));
    }

    /** The member's number, if it is a member. */
    public OptionalInt numberOf(NodeId node) {
        Optional<RegisteredMember> member = state.member(node);
        return member.isPresent() ? OptionalInt.of(member.get().number()) : OptionalInt.empty();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Agreement agreement && state.equals(agreement.state);
    }

    @Override
    public int hashCode() {
        return state.hashCode();
    }

    @Override
    public String toString() {
        return state.toString();
    }
}
