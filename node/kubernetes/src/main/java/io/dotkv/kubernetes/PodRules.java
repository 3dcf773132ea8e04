package io.dotkv.kubernetes;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how the members follow the scale of their StatefulSet. Pure.
 *
 * <p>A member leaves exactly if its pod is scaled away, and it has a pod until it has left.
 */
record PodRules(PodName pod, Scale scale, ClusterView view) {
    /** Whether this member has to begin to leave. */
    boolean mustLeave() {
        return scale.isSurplus(pod)
                && self().filter(member -> !member.role().leaving()).isPresent();
    }

    /** Whether this member leaves, although its pod is wanted. */
    boolean mustStay() {
        return pod.ordinal() < scale.wanted()
                && self().filter(member -> member.role().leaving()).isPresent();
    }

    /**
     * The number of pods that the StatefulSet must have now: more if a member has lost its pod before it could leave,
     * and fewer again when it has left. One member decides this.
     */
    int replicas() {
        if (scale.wanted() == 0 || !isFirstAliveOfRegion()) {
            return scale.replicas();
        }
        int forAbsent = podsFor(
                member -> view.member(member.node()).filter(Member::isLive).isEmpty());
        return Math.max(forAbsent, Math.min(scale.replicas(), Math.max(scale.wanted(), podsFor(_ -> true))));
    }

    /** Each region has a StatefulSet of its own. */
    private boolean isFirstAliveOfRegion() {
        BitSet living = view.living();
        return self().filter(own ->
                        regionMembers().noneMatch(other -> other.number() < own.number() && living.get(other.number())))
                .isPresent();
    }

    private Stream<RegisteredMember> regionMembers() {
        return self().stream().flatMap(own -> {
            ClusterState state = view.agreement().orElseThrow().state();
            return state.members().stream()
                    .filter(other -> state.regions()
                            .of(other.number())
                            .equals(state.regions().of(own.number())));
        });
    }

    private int podsFor(Predicate<RegisteredMember> which) {
        return regionMembers()
                .filter(which)
                .flatMap(member -> PodName.of(member.node()).stream())
                .filter(other -> other.set().equals(pod.set()))
                .mapToInt(other -> other.ordinal() + 1)
                .max()
                .orElse(0);
    }

    /** What the node waits for before it obeys SIGTERM; empty if it stops now. */
    Optional<String> delayOfStop() {
        if (scale.wanted() == 0 || self().isEmpty()) {
            return Optional.empty();
        }
        if (scale.isSurplus(pod)) {
            return Optional.of("it has handed its partitions over, because its pod is scaled away");
        }
        // The controller of a StatefulSet does not wait for pods with a lower ordinal.
        return scale.isUpdating() && isNeededForQuorum(view.agreement().orElseThrow())
                ? Optional.of("the nodes that are down are back, because this rolling update would break a quorum")
                : Optional.empty();
    }

    /** The majorities of all replicas and of those in the own region count. Replicas that have no majority now, or never
     * have one without this member, gain nothing from waiting. */
    private boolean isNeededForQuorum(Agreement agreement) {
        int number = self().orElseThrow().number();
        Regions regions = agreement.state().regions();
        BitSet living = view.living();
        IntPredicate isOther = member -> member != number;
        Predicate<int[]> isAtRisk = replicas -> Placement.hasMajority(replicas, living::get)
                && Placement.hasMajority(replicas, isOther)
                && !Placement.hasMajority(replicas, isOther.and(living::get));
        return !agreement
                .state()
                .layout()
                .which(placement -> Stream.of(placement.current(), placement.next())
                        .flatMap(set -> Stream.of(set, regions.within(set, regions.of(number))))
                        .anyMatch(isAtRisk))
                .isEmpty();
    }

    private Optional<RegisteredMember> self() {
        return view.agreement().flatMap(agreement -> agreement.state().member(view.self()));
    }
}
