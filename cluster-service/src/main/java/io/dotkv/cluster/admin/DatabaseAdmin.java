package io.dotkv.cluster.admin;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.state.DatabaseChange;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.RuleChange;
import io.dotkv.cluster.api.state.SettingsChange;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionRule;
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
            return begin(
                    before,
                    beginning(view, database, region),
                    before.settings().region(database).wanted().equals(region));
        });
    }

    /**
     * Begins to change the rule of a database. The nodes then finish or abort the change by themselves.
     *
     * @return a revision of the settings in which the change has begun, if one was needed
     */
    public CompletionStage<Long> setRule(int database, PartitionRule rule) {
        return cluster.view().thenCompose(view -> {
            Agreement before = ClusterAdmin.agreementOf(view);
            RuleChange.Begin change =
                    new RuleChange.Begin(database, before.layout().rules().of(database), rule);
            boolean isNeedless = change.isNeedless(before.state());
            requireAll(view, isNeedless, "rule");
            return begin(before, change, isNeedless);
        });
    }

    /**
     * Makes a database the strict one, or an ordinary one. No key is copied or deleted.
     *
     * @return a revision of the settings that has the change
     */
    public CompletionStage<Long> setStrict(int database, boolean isStrict) {
        return cluster.view().thenCompose(view -> {
            Agreement agreed = ClusterAdmin.agreementOf(view);
            SettingsRecord before = agreed.state().settings();
            SettingsRecord after = before.then(before.value().afterChoice(database, isStrict));
            if (isStrict && !before.value().region(database).equals(DatabaseRegion.NONE)) {
                throw ClusterAdmin.refused(
                        StateChange.Refusal.UNFIT,
                        "database " + database + " has a region, which the strict one cannot have");
            } else if (!Feature.STRICT_CHOICE.isIn(view.format(Feature.UNKNOWN_FORMAT))) {
                throw ClusterAdmin.refused(
                        StateChange.Refusal.UNFIT,
                        "some nodes may run an older release. Upgrade or start them, or restart the nodes with --redis-strict-database");
            }
            return begin(agreed, new SettingsChange(after), after.equals(before));
        });
    }

    private CompletionStage<Long> begin(Agreement before, StateChange change, boolean isNeedless) {
        // The view can lag behind the decision.
        long least = before.state().settings().revision() + (isNeedless ? 0 : 1);
        return cluster.agreeOn(before.clusterId(), change)
                .thenCompose(_ -> cluster.view())
                .thenApply(after -> Math.max(
                        least,
                        ClusterAdmin.agreementOf(after).state().settings().revision()));
    }

    /** A handover that a member cannot join would only close the database until its abort. */
    static DatabaseChange beginning(ClusterView view, int database, String region) {
        Agreement agreement = ClusterAdmin.agreementOf(view);
        DatabaseRegion present = agreement.settings().region(database);
        DatabaseChange change = new DatabaseChange.Begin(database, present.region(), region);
        requireAll(view, present.wanted().equals(region), "region");
        return change;
    }

    private static void requireAll(ClusterView view, boolean isNeedless, String setting) {
        List<NodeId> down = ClusterAdmin.agreementOf(view).state().members().stream()
                .map(RegisteredMember::node)
                .filter(node -> view.member(node).filter(Member::isLive).isEmpty())
                .toList();
        if (!down.isEmpty() && !isNeedless) {
            throw ClusterAdmin.refused(
                    StateChange.Refusal.UNFIT,
                    "all nodes take part in a change of a database's " + setting + ", and " + down
                            + " cannot be reached. Start or remove them, or give their region up");
        } else if (!view.tooOld().isEmpty()) {
            throw ClusterAdmin.refused(StateChange.Refusal.UNFIT, ClusterMessages.tooOld(view.tooOld()));
        }
    }
}
