package io.dotkv.cluster.api;

import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.stream.Collectors;

/** Creates the texts that the cluster layer logs and returns. */
public final class ClusterMessages {
    private ClusterMessages() {}

    public static String of(Health health) {
        return switch (health) {
            case ALIVE -> "alive";
            case SUSPECT -> "suspect";
            case DEAD -> "dead";
            case LEFT -> "stopped";
        };
    }

    public static String of(DepartedMember gone) {
        String how =
                gone.how() == DepartedMember.How.LEFT ? "left the cluster permanently" : "was removed from the cluster";
        return "node " + gone.node() + " (number " + gone.number() + ") " + how
                + ", and its data folder can no longer rejoin. To join as a new node, move the folder "
                + "away and choose another name";
    }

    /** Says that the operator has declared the region of a node lost, and how to save that node's writes. */
    public static String givenUp(DepartedMember gone, ClusterState state) {
        return "the region " + state.regions().named(gone.number()) + " was given up, so node " + gone.node()
                + " is refused for ever. Its data folder is kept. To save the writes that never arrived, start it where it cannot reach the other regions, and run \"dotkv dump --local --missing-from FILE\"";
    }

    public static String undecided(int acceptors) {
        return acceptors == 0
                ? "the cluster has not formed yet, so no change can be agreed on"
                : "too few of the " + acceptors + " acceptors of the cluster register answer: "
                        + (acceptors / 2 + 1)
                        + " are needed (see \"dotkv cluster nodes\"). Running nodes keep serving; starts "
                        + "and membership changes wait until enough acceptors are back";
    }

    public static String ofOwn(DepartedMember gone) {
        return "This node stops: " + of(gone) + ".";
    }

    public static String tooOld(List<NodeId> members) {
        return "these members last ran a release before " + Feature.OLDEST_RELEASE + ": "
                + members.stream().map(NodeId::name).collect(Collectors.joining(", "))
                + ". Either upgrade all nodes to " + Feature.OLDEST_RELEASE
                + " first, one at a time, or stop all nodes and then start each with this release. Remove a member"
                + " that will not return with \"dotkv cluster remove\"";
    }
}
