package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.kernel.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What is left of a cluster without one of its regions, and the state in which that region is given up.
 *
 * <p>The members of the region are removed, and each partition begins to move from its replicas to those that are left.
 * The acceptors stay as they are if a majority of them is left. If only half of them is left, these become the
 * acceptors, and all of them must accept the state. See {@code docs/internals/decisions/0196-giving-up-a-region.md}.
 */
public record Survivors(ClusterState state, String region) {
    private static final String RECOVER =
            "\"dotkv cluster recover\" continues from one stopped node instead, and can lose acknowledged writes";

    /** What to tell an operator when the acceptors that {@linkplain #mustAllAgree must all agree} have not. */
    public static final String UNDECIDED =
            "not all surviving acceptors of the cluster register have agreed in time, and all are needed. "
                    + "Repeat the command. An acceptor whose data folder was restored from a copy cannot agree until it reaches the lost region. In that case, "
                    + RECOVER;

    /** The members in the region, in order of name. */
    public List<RegisteredMember> lost() {
        return state.members().stream().filter(member -> !survives(member)).toList();
    }

    private boolean survives(RegisteredMember member) {
        return !state.regions().named(member.number()).equals(region);
    }

    private BitSet numbers() {
        BitSet numbers = state.numbers();
        lost().forEach(member -> numbers.clear(member.number()));
        return numbers;
    }

    /** The acceptors that are members of other regions. */
    public List<AcceptorId> acceptors() {
        return state.acceptors().all().stream()
                .filter(acceptor -> state.member(acceptor.node())
                        .filter(member -> member.asAcceptor().equals(acceptor) && survives(member))
                        .isPresent())
                .toList();
    }

    /** Whether the acceptors that are left can change the register as usual. */
    public boolean haveMajority() {
        return state.acceptors().isQuorum(acceptors()::contains);
    }

    /** Whether the region is given up by all acceptors that are left, because they are no majority. */
    public boolean mustAllAgree() {
        return !haveMajority() && objection().isEmpty();
    }

    /** How many partitions lose replicas. */
    public int partitions() {
        BitSet left = numbers();
        return state.layout()
                .which(placement -> !Arrays.stream(placement.holders()).allMatch(left::get))
                .size();
    }

    /** How many partitions have a majority of replicas without any survivor, so that writes at QUORUM can be lost. */
    public int partitionsAtRisk() {
        BitSet left = numbers();
        return state.layout()
                .which(placement -> !placement.isCoveredBy(left::get))
                .size();
    }

    /** Why the region cannot be given up, as far as the state tells. */
    public Optional<String> objection() {
        if (!state.regions().isOn()) {
            return Optional.of("the cluster has no regions");
        }
        if (lost().isEmpty() && state.regions().replicas().of(region) == 0) {
            return Optional.of("no member is in the region " + region + "; the regions are "
                    + String.join(
                            ", ",
                            state.regions()
                                    .groups(state.numbers().stream().toArray())
                                    .keySet()));
        }
        if (state.regions().replicas().regions().equals(List.of(region))) {
            return Optional.of(region + " is the only region that is to hold replicas. " + RECOVER);
        }
        BitSet left = numbers();
        int empty = state.layout()
                .which(placement -> !placement.hasDataAt(left::get))
                .size();
        if (empty > 0) {
            return Optional.of(
                    empty + " partitions have no complete replica outside the region " + region + ". " + RECOVER);
        }
        return haveMajority() || state.acceptors().isMetBy(acceptors()::contains)
                ? Optional.empty()
                : Optional.of("only " + acceptors().size() + " of the "
                        + state.acceptors().all().size() + " acceptors of the cluster register are outside the region "
                        + region + ", so they may not know its newest state. " + RECOVER);
    }

    /** Why the acceptors that are alive cannot give the region up. */
    public Optional<String> objection(Predicate<NodeId> isLive) {
        List<AcceptorId> live = acceptors().stream()
                .filter(acceptor -> isLive.test(acceptor.node()))
                .toList();
        if (haveMajority() ? state.acceptors().isQuorum(live::contains) : live.equals(acceptors())) {
            return Optional.empty();
        }
        List<NodeId> down = acceptors().stream()
                .map(AcceptorId::node)
                .filter(isLive.negate())
                .toList();
        return Optional.of("the acceptors " + down + " of the cluster register are needed to give up the region "
                + region + ", and are down. Start them with their data folders. If those are lost, " + RECOVER);
    }

    /** The state in which the region is given up. There is no {@link #objection()}. */
    ClusterState alone() {
        List<DepartedMember> departures = new ArrayList<>(state.departures());
        lost().forEach(member -> departures.add(
                new DepartedMember(member.node(), member.number(), member.instance(), DepartedMember.How.REMOVED)));
        departures.sort(Comparator.comparingInt(DepartedMember::number));
        ClusterState without = state.with(
                        state.nextNumber(),
                        state.members().stream().filter(this::survives).toList(),
                        departures)
                .with(state.regions().givingUp(region));
        SettingsRecord settings = settingsAlone();
        without = settings.equals(state.settings()) ? without : without.with(settings);
        ClusterState moving = without.with(without.layout().toSurvivors(without.numbers()::get, without.boots()));
        return haveMajority() ? moving : moving.with(Acceptors.unanimous(acceptors()));
    }

    /** The databases of the region pass to the first of the regions with the most replicas. */
    private SettingsRecord settingsAlone() {
        RegionReplicas left = state.regions().givingUp(region).replicas();
        SettingsRecord before = state.settings();
        KeyspaceSettings after = before.value();
        for (int database : before.value().databasesOf(region)) {
            String heir = Collections.max(left.regions(), Comparator.comparingInt(left::of));
            after = after.withRegion(database, after.region(database).without(region, heir, before.revision() + 1));
        }
        return before.then(after);
    }
}
