package io.dotkv.cluster.admin;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.state.DatabaseChange;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Changes the settings of databases on behalf of operators. Stages fail as those of {@link ClusterAdmin}. Any thread.
 */
public record DatabaseAdmin(Cluster cluster) {

    /**
     * Begins to hand a database over. The nodes then end or abort the handover by themselves.
     *
     * @param region empty for none
     * @return a revision of the settings in which the handover has begun, if one was needed
     */
    public CompletionStage<Long> setRegion(int database, String region) {
        return cluster.view().thenCompose(view -> {
            Agreement before = ClusterAdmin.agreementOf(view);
            // The view can lag behind the decision.
            long least = before.state().settings().revision()
                    + (before.settings().region(database).wanted().equals(region) ? 0 : 1);
            return cluster.agreeOn(before.clusterId(), beginning(view, database, region))
                    .thenCompose(_ -> cluster.view())
                    .thenApply(after -> Math.max(
                            least,
                            ClusterAdmin.agreementOf(after).state().settings().revision()));
        });
    }

    /** A handover that a member cannot join would only close the database until its abort. */
    static DatabaseChange beginning(ClusterView view, int database, String region) {
        Agreement agreement = ClusterAdmin.agreementOf(view);
        DatabaseRegion present = agreement.settings().region(database);
        DatabaseChange change = new DatabaseChange.Begin(database, present.region(), region);
        List<NodeId> down = agreement.state().members().stream()
                .map(RegisteredMember::node)
                .filter(node -> view.member(node).filter(Member::isLive).isEmpty())
                .toList();
        if (!down.isEmpty() && !present.wanted().equals(region)) {
            throw ClusterAdmin.refused(
                    StateChange.Refusal.UNFIT,
                    "all nodes take part in a change of a database's region, and " + down
                            + " cannot be reached. Start or remove them, or give their region up");
        } else if (!Feature.DATABASE_REGIONS.isIn(view.format(Feature.UNKNOWN_FORMAT))) {
            throw ClusterAdmin.refused(
                    StateChange.Refusal.UNFIT,
                    "some nodes run an older release, in which a database has no region. Finish the upgrade");
        }
        return change;
    }
}
