package io.dotkv.cluster.admin;

import com.google.common.base.Throwables;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.Cluster.Departed;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.PeerRefusedException;
import io.dotkv.cluster.api.PeerRefusedException.Reason;
import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.AcceptorChange;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.MoveSettings;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.cluster.api.state.Survivors;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Changes the layout on behalf of operators. Stages fail with {@link NotAgreedException} when a change is refused or
 * not agreed on in time, and with {@link PeerRefusedException} when the cluster has not formed yet. Any thread.
 */
public final class ClusterAdmin {
    private static final int ABORT_ATTEMPTS = 10;

    private final Cluster cluster;
    private final Executor planner;

    /** @param planner computes layouts, which can take a second */
    public ClusterAdmin(Cluster cluster, Executor planner) {
        this.planner = planner;
        this.cluster = cluster;
    }

    /** What is agreed in the cluster of this view. */
    public static Agreement agreementOf(ClusterView view) {
        return view.agreement()
                .orElseThrow(() -> new PeerRefusedException(
                        Reason.NO_CLUSTER_YET,
                        "The cluster has not formed yet, so there is no layout: " + view.expect()
                                + " nodes must meet, and " + view.self() + " knows "
                                + view.members().size() + ". Start the others, or check their logs."));
    }

    static RegisteredMember member(ClusterView view, NodeId node) {
        return agreementOf(view)
                .state()
                .member(node)
                .orElseThrow(() -> refused(Refusal.NOT_A_MEMBER, node + " is no member of the cluster"));
    }

    static List<RegisteredMember> membersOf(ClusterView view, String zone) {
        List<RegisteredMember> members = agreementOf(view).state().members().stream()
                .filter(member -> member.role().zone().equals(zone))
                .toList();
        if (members.isEmpty()) {
            throw refused(Refusal.NOT_A_MEMBER, "no member is in zone \"" + zone + "\"");
        }
        return members;
    }

    static MemberChange override(ClusterView view, NodeId node, UnaryOperator<MemberRole> change) {
        RegisteredMember member = member(view, node);
        return new MemberChange.OverrideRole(node, member.instance(), member.role(), change.apply(member.role()));
    }

    /** Computes something of the newest view that can take long. */
    public <T> CompletionStage<T> plan(Function<ClusterView, T> planning) {
        return cluster.view().thenApplyAsync(planning, planner);
    }

    /**
     * Agrees on another zone or capacity of a member.
     *
     * @return the moves that this makes necessary
     */
    public CompletionStage<PlannedMoves> setRole(NodeId node, UnaryOperator<MemberRole> change) {
        return cluster.view()
                .thenCompose(view -> cluster.agreeOn(agreementOf(view).clusterId(), override(view, node, change))
                        .thenApplyAsync(done -> PlannedMoves.withRole(view, node, change), planner));
    }

    /** Removes all members of a zone like {@link Cluster#remove}; none if one is alive, or too much would be lost. */
    public CompletionStage<List<Departed>> removeZone(String zone, boolean force) {
        return plan(view -> removable(view, zone, force)).thenCompose(members -> {
            List<Departed> removed = new ArrayList<>();
            CompletionStage<Boolean> all = CompletableFuture.completedStage(true);
            for (RegisteredMember member : members) {
                all = all.thenCompose(before -> cluster.remove(member.node(), force))
                        .thenApply(removed::add);
            }
            return all.thenApply(done -> removed);
        });
    }

    private static List<RegisteredMember> removable(ClusterView view, String zone, boolean force) {
        List<RegisteredMember> members = membersOf(view, zone);
        for (RegisteredMember member : members) {
            if (view.member(member.node()).filter(Member::isLive).isPresent()) {
                throw refused(
                        Refusal.UNFIT,
                        member.node() + " of zone \"" + zone + "\" is alive; let it leave, or stop it first");
            }
        }
        Optional<String> objection =
                force ? Optional.empty() : PlannedMoves.withoutZone(view, zone).objection();
        if (objection.isPresent()) {
            throw refused(Refusal.UNFIT, objection.get());
        }
        return members;
    }

    /**
     * Gives up a region for ever, or only tells what that would mean.
     *
     * @param isConfirmed whether to do it
     */
    public CompletionStage<GiveUpPlan> giveUp(String region, boolean isConfirmed) {
        RegionChange change = new RegionChange.GiveUp(region);
        return cluster.view()
                .thenComposeAsync(
                        view -> {
                            GiveUpPlan plan = GiveUpPlan.of(view, region);
                            return isConfirmed && !plan.isGivenUp()
                                    ? giveUp(agreementOf(view).clusterId(), change, plan)
                                    : CompletableFuture.completedStage(plan);
                        },
                        planner);
    }

    /** Survivors without a majority are all needed until their handover has ended, so it is not left to the upkeep. */
    private CompletionStage<GiveUpPlan> giveUp(String clusterId, RegionChange change, GiveUpPlan plan) {
        return cluster.agreeOn(clusterId, change)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                        plan.isWithoutMajority() ? withSurvivorsNeeded(failure) : failure))
                .thenCompose(done -> plan.isWithoutMajority()
                        ? cluster.agreeOn(clusterId, new AcceptorChange.EndHandover())
                                .handle((ended, failure) -> plan.done())
                        : CompletableFuture.completedStage(plan.done()));
    }

    /** The usual sentence for an undecided change asks for a majority, which these survivors can never be. */
    private static Throwable withSurvivorsNeeded(Throwable failure) {
        return Throwables.getRootCause(failure) instanceof NotAgreedException undecided
                        && undecided.refusal().isEmpty()
                ? new NotAgreedException(new ProposalOutcome.Undecided(undecided.mayTakeEffect()), Survivors.UNDECIDED)
                : failure;
    }

    /**
     * Starts the moves that fit the layout to the members; they have started when the stage is complete.
     *
     * @param planId the {@linkplain PlannedMoves#id id} of the moves to start; empty for those that fit now
     */
    public CompletionStage<PlannedMoves> rebalance(String planId) {
        return cluster.view().thenComposeAsync(view -> start(view, planId), planner);
    }

    private CompletionStage<PlannedMoves> start(ClusterView view, String planId) {
        PlannedMoves plan = PlannedMoves.of(view);
        if (!planId.isEmpty() && !planId.equals(plan.id())) {
            throw refused(Refusal.STALE, "other partitions would move now than in plan " + planId + "; plan again");
        }
        Agreement agreement = agreementOf(view);
        int moving = agreement.state().layout().which(Placement::isMoving).size();
        if (moving > 0) {
            throw refused(Refusal.BUSY, moving + " partitions are still moving; try again when they have moved");
        }
        return plan.targets().isEmpty()
                ? CompletableFuture.completedStage(plan)
                : cluster.agreeOn(
                                agreement.clusterId(),
                                new LayoutChange.Move(agreement.layout().version(), plan.targets()))
                        .thenApply(done -> plan);
    }

    /**
     * Agrees on the number of replicas that each partition is to have.
     *
     * @return the moves that this makes necessary
     */
    public CompletionStage<PlannedMoves> setReplicas(int wanted) {
        return cluster.view().thenCompose(view -> {
            Agreement agreement = agreementOf(view);
            int before = agreement.state().layout().replicas();
            return cluster.agreeOn(agreement.clusterId(), new LayoutChange.SetWantedReplicas(before, wanted))
                    .thenApplyAsync(done -> PlannedMoves.withReplicas(view, wanted), planner);
        });
    }

    /** The same for some regions. */
    public CompletionStage<PlannedMoves> setReplicas(RegionReplicas change) {
        return cluster.view()
                .thenCompose(view -> cluster.agreeOn(agreementOf(view).clusterId(), counts(view, change))
                        .thenApplyAsync(done -> PlannedMoves.withReplicas(view, change), planner));
    }

    static RegionChange counts(ClusterView view, RegionReplicas change) {
        return new RegionChange.SetCounts(agreementOf(view).state().regions().replicas(), change);
    }

    /**
     * How partitions move, after an operator has changed it.
     *
     * @param aborted the number of partitions that stay where they were
     * @param moving the number of partitions that move
     */
    public record ControlledMoves(MoveSettings settings, int aborted, int moving) {}

    /**
     * Changes how partitions move.
     *
     * @param isAborting whether partitions that move stay where they were
     */
    public CompletionStage<ControlledMoves> controlMoves(UnaryOperator<MoveSettings> change, boolean isAborting) {
        return cluster.view().thenCompose(view -> {
            Agreement agreement = agreementOf(view);
            MoveSettings before = agreement.state().moves();
            MoveSettings wanted = change.apply(before);
            return cluster.agreeOn(agreement.clusterId(), new LayoutChange.SetMoves(before, wanted))
                    .thenCompose(done -> isAborting ? abort(ABORT_ATTEMPTS) : CompletableFuture.completedStage(0))
                    .thenCompose(aborted -> cluster.view()
                            .thenApply(after -> new ControlledMoves(
                                    wanted,
                                    aborted,
                                    moving(after, Placement::isMoving).size())));
        });
    }

    /** Partitions come a phase further while this is being agreed on; then it is tried anew. */
    private CompletionStage<Integer> abort(int attempts) {
        return cluster.view().thenCompose(view -> {
            Agreement agreement = agreementOf(view);
            BitSet living = view.living();
            // Reads do not return to replicas that cannot answer them.
            List<PartitionId> aborted = moving(
                    view,
                    placement -> placement.canAbort()
                            && !placement.isLeaving(agreement.state().regions()::isGivenUp)
                            && (!placement.isReadAtNext() || Placement.hasMajority(placement.current(), living::get)));
            if (aborted.isEmpty()) {
                return CompletableFuture.completedStage(0);
            }
            return cluster.agreeOn(
                            agreement.clusterId(),
                            new LayoutChange.Abort(agreement.layout().version(), aborted))
                    .thenApply(done -> aborted.size())
                    .exceptionallyCompose(failure -> attempts > 1 && isStale(failure)
                            ? abort(attempts - 1)
                            : CompletableFuture.failedStage(failure));
        });
    }

    private static boolean isStale(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof NotAgreedException refused && refused.refusal().equals(Optional.of(Refusal.STALE));
    }

    private static List<PartitionId> moving(ClusterView view, Predicate<Placement> condition) {
        return agreementOf(view).state().layout().which(condition);
    }

    /**
     * Lets this member stay after it was asked to leave.
     *
     * @return the member, with the number of partitions that it holds
     */
    public CompletionStage<Departed> stay() {
        return cluster.view().thenCompose(view -> stay(view.self()));
    }

    /** The same for any member. */
    public CompletionStage<Departed> stay(NodeId node) {
        return cluster.view().thenCompose(view -> {
            Agreement agreement = agreementOf(view);
            RegisteredMember member = member(view, node);
            Departed staying = new Departed(
                    node, member.number(), agreement.layout().heldBy(node).size());
            return cluster.agreeOn(agreement.clusterId(), new MemberChange.SetLeaving(node, member.instance(), false))
                    .thenApply(done -> staying);
        });
    }

    /** The record of a member that can be asked to leave; throws if there is none, or it is down. */
    public static Member leaver(ClusterView view, NodeId node) {
        return view.member(member(view, node).node())
                .filter(Member::isLive)
                .orElseThrow(() -> refused(
                        Refusal.UNFIT,
                        node + " is down, so it cannot leave: start it first, or remove it with \"dotkv cluster remove "
                                + node + "\""));
    }

    static NotAgreedException refused(Refusal reason, String sentence) {
        return new NotAgreedException(new ProposalOutcome.Refused(reason, sentence), sentence);
    }
}
