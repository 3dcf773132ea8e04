package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.state.StateChange.Outcome;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.kernel.NodeId;
import java.util.Optional;
import java.util.function.Function;

/** Finds the member that a change is about, or refuses the change. */
final class Members {
    private Members() {}

    static Outcome of(ClusterState state, NodeId node, String instance, Function<RegisteredMember, Outcome> then) {
        Optional<DepartedMember> gone = state.departure(node, instance);
        if (gone.isPresent()) {
            return departed(gone.get());
        }
        Optional<RegisteredMember> member = state.member(node);
        if (member.isEmpty()) {
            return new Outcome.Refused(Refusal.NOT_A_MEMBER, node + " is no member of the cluster; it joins first");
        }
        if (!member.get().instance().equals(instance)) {
            return new Outcome.Refused(
                    Refusal.OTHER_INSTANCE,
                    node + " has instance " + member.get().instance() + " now, not " + instance);
        }
        return then.apply(member.get());
    }

    static Outcome departed(DepartedMember gone) {
        String what = gone.how() == DepartedMember.How.LEFT ? "left the cluster" : "was removed from the cluster";
        return new Outcome.Refused(
                Refusal.DEPARTED,
                "node " + gone.node() + " with instance " + gone.instance() + " " + what
                        + " and cannot come back; to join as a new node, move its data folder away and "
                        + "choose another name");
    }
}
