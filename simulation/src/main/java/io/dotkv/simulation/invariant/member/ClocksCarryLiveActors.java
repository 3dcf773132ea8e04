package io.dotkv.simulation.invariant.member;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Retirement;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.machine.NodeProcess;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * After faults, all actors of earlier boots are retired, by agreement and in every clock. Clocks only name current
 * actors, however often nodes were started.
 */
public final class ClocksCarryLiveActors implements Invariant {
    private final Map<Integer, Integer> newest = new TreeMap<>();

    @Override
    public void assumed(NodeProcess process, Actor actor, Verdict verdict) {
        newest.put(actor.node(), actor.boot());
    }

    /** With regions, a late request can leave a higher number in the register than the one that the process has. */
    private int bootOf(RegisteredMember member, ClusterState state) {
        return state.regions().isOn()
                ? Math.min(member.boot(), newest.getOrDefault(member.number(), member.boot()))
                : member.boot();
    }

    @Override
    public String sentence() {
        return "In the end clocks name no earlier boot.";
    }

    @Override
    public void rested(FinalState rest, Verdict verdict) {
        Set<Actor> live = new LinkedHashSet<>();
        for (ClusterView view : rest.views().values()) {
            view.agreement().map(Agreement::state).ifPresent(state -> {
                checkFloors(view, state, verdict);
                for (RegisteredMember member : state.members()) {
                    if (member.boot() > 0) {
                        live.add(new Actor(member.number(), bootOf(member, state)));
                    }
                }
            });
        }
        for (FinalState.ReplicaState replica : rest.replicas()) {
            if (!live.containsAll(replica.clock().actors())) {
                verdict.violated("the clock of partition " + replica.partition() + " at " + replica.node() + " is "
                        + replica.clock() + ", and only " + live + " write");
            }
        }
    }

    private void checkFloors(ClusterView view, ClusterState state, Verdict verdict) {
        if (!state.retirements().pending().isEmpty()) {
            verdict.violated("actors are still being retired at " + view.self() + ": "
                    + state.retirements().pending());
        }
        IntStream.range(1, state.nextNumber()).forEach(number -> {
            if (state.layout().which(placement -> placement.hasEventsOf(number)).isEmpty()) {
                return;
            }
            int boot = state.members().stream()
                    .filter(member -> member.number() == number)
                    .mapToInt(member -> bootOf(member, state))
                    .findFirst()
                    .orElse(Retirement.EVERY_BOOT);
            if (state.retirements().floorOf(number) < boot) {
                verdict.violated("actors of node number " + number + " before boot " + boot + " are not retired, says "
                        + view.self());
            }
        });
    }
}
