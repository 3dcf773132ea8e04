package io.dotkv.simulation;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.simulation.machine.SimulatedLinks;
import java.util.List;

/** A region of a {@link SimulatedCluster}: what a test does to its links, and to all its nodes at once. */
public record ScriptedRegion(SimulatedCluster cluster, String name, List<ScriptedNode> nodes) {
    /** Nothing gets to any other region or back, until {@link SimulatedCluster#heal}. */
    public void cutOff() {
        cluster.world().shape().regions().names().stream()
                .filter(other -> !other.equals(name))
                .forEach(this::cutFrom);
    }

    /** Nothing gets to that region or back; nobody notices but by silence. */
    public void cutFrom(String other) {
        links().cut(name, other);
    }

    /** Undoes one cut of the link to that region. */
    public void healTo(String other) {
        links().mend(name, other);
    }

    /** From now on each message takes so long to that region, and as long back. */
    public void delayTo(String other, long nanos) {
        links().setDelay(name, other, nanos);
    }

    /** Ends all its processes at once. They stay down until they are {@linkplain #start started}. */
    public void kill() {
        nodes.forEach(ScriptedNode::kill);
    }

    /** The same, and its disks lose what was not synced. */
    public void losePower() {
        kill();
        nodes.forEach(node -> node.machine().disk().losePower());
    }

    /** Starts its nodes, and waits until each of them knows that it is a member. They need not be ready by then. */
    public void start() {
        nodes.forEach(ScriptedNode::start);
        cluster.passUntil(() -> nodes.stream()
                .allMatch(node -> node.machine()
                        .view()
                        .flatMap(ClusterView::agreement)
                        .filter(agreement -> agreement.numberOf(node.id()).isPresent())
                        .isPresent()));
    }

    private SimulatedLinks links() {
        return cluster.world().network().links();
    }
}
