package io.dotkv.replication.move;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.RetirementChange;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.storage.api.PartitionClock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The coordinator of {@link Retirement}s: decides on the next step by what the replicas answer. Each node retires its
 * own earlier actors; those of a node that has departed are retired by the live member with the smallest number.
 * Stateless, so that anybody can go on where another stopped.
 */
final class RetirementDecision {
    private RetirementDecision() {}

    /**
     * Actors to retire.
     *
     * @param first the actor of the first boot that stays
     * @param replicas who holds the partitions in which that node has written; without those who have departed
     */
    record Target(Actor first, Map<PartitionId, List<NodeId>> replicas) {
        /** All that have to answer. */
        List<NodeId> nodes() {
            return replicas.values().stream()
                    .flatMap(List::stream)
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /**
     * What this node is to retire now, if anything.
     *
     * @param isOwnReady whether its own actors can be retired
     * @param boot the recorded boot of the own storage; 0 before it has one
     */
    static Optional<Target> target(ClusterView view, boolean isOwnReady, int boot) {
        if (view.agreement().isEmpty()) {
            return Optional.empty();
        }
        Agreement agreement = view.agreement().get();
        Optional<RegisteredMember> self = agreement.state().member(view.self());
        if (self.isEmpty()) {
            return Optional.empty();
        }
        // A boot from the keepers can be below the number that a late request of the same process has put into the
        // register.
        int first = agreement.state().regions().isOn()
                ? Math.min(boot, self.get().boot())
                : self.get().boot();
        Optional<Target> own = isOwnReady ? target(agreement, self.get().number(), first) : Optional.empty();
        if (own.isPresent() || !view.isFirstAlive()) {
            return own;
        }
        for (DepartedMember gone : agreement.state().departures()) {
            Optional<Target> target = target(agreement, gone.number(), Retirement.EVERY_BOOT);
            if (target.isPresent()) {
                return target;
            }
        }
        return Optional.empty();
    }

    private static Optional<Target> target(Agreement agreement, int number, int below) {
        ClusterState state = agreement.state();
        if (state.retirements().floorOf(number) >= below) {
            return Optional.empty();
        }
        // One that is under way is about the partitions that it was opened with, wherever the node writes since.
        Collection<PartitionId> partitions = state.retirements()
                .of(number)
                .<Collection<PartitionId>>map(pending -> pending.ends().keySet())
                .orElseGet(() -> state.layout().which(placement -> placement.hasEventsOf(number)));
        if (partitions.isEmpty()) {
            return Optional.empty();
        }
        Map<PartitionId, List<NodeId>> replicas = new TreeMap<>();
        for (PartitionId partition : partitions) {
            List<NodeId> holders = agreement.membersOf(partition);
            if (!holders.isEmpty()) {
                replicas.put(partition, holders);
            }
        }
        Optional<Retirement> pending = state.retirements().of(number);
        return Optional.of(new Target(pending.map(Retirement::first).orElse(new Actor(number, below)), replicas));
    }

    /**
     * The step that these answers allow.
     *
     * @param clocks what each of the target's nodes has answered
     * @param attempt a random number, other than 0
     */
    static Optional<RetirementChange> next(
            Agreement agreement, Target target, Map<NodeId, List<PartitionClock>> clocks, long attempt) {
        Map<PartitionId, List<PartitionClock>> answers = new TreeMap<>();
        for (Map.Entry<PartitionId, List<NodeId>> entry : target.replicas().entrySet()) {
            List<PartitionClock> ofPartition = entry.getValue().stream()
                    .flatMap(node -> clocks.getOrDefault(node, List.of()).stream())
                    .filter(clock -> clock.partition().equals(entry.getKey()))
                    .toList();
            if (ofPartition.size() < entry.getValue().size()) {
                return Optional.empty();
            }
            answers.put(entry.getKey(), ofPartition);
        }
        return agreement
                .state()
                .retirements()
                .of(target.first().node())
                .map(pending -> next(
                        pending, answers.values().stream().flatMap(List::stream).toList()))
                .orElseGet(() -> open(agreement, target.first(), answers, attempt));
    }

    private static Optional<RetirementChange> open(
            Agreement agreement, Actor first, Map<PartitionId, List<PartitionClock>> answers, long attempt) {
        TreeMap<PartitionId, DotSet> ends = new TreeMap<>();
        int actors = 0;
        for (Map.Entry<PartitionId, List<PartitionClock>> entry : answers.entrySet()) {
            DotSet end = entry.getValue().getFirst().clock().before(first);
            if (entry.getValue().stream()
                    .anyMatch(clock -> !clock.clock().before(first).equals(end))) {
                return Optional.empty();
            }
            actors += end.actors().size();
            ends.put(entry.getKey(), end);
        }
        return actors > Retirement.MOST_ACTORS
                ? Optional.empty()
                : Optional.of(new RetirementChange.Open(
                        new Retirement(first, attempt, Retirement.State.OPEN, ends),
                        agreement.layout().version()));
    }

    private static Optional<RetirementChange> next(Retirement pending, List<PartitionClock> answers) {
        int node = pending.node();
        long attempt = pending.attempt();
        if (pending.isCommitted()) {
            return answers.stream().allMatch(answer -> pending.isDone(answer.clock()))
                    ? Optional.of(new RetirementChange.RaiseFloor(node, attempt))
                    : Optional.empty();
        }
        if (answers.stream()
                .anyMatch(answer -> !pending.endOf(answer.partition())
                        .containsAll(answer.clock().before(pending.first())))) {
            return Optional.of(new RetirementChange.Abort(node, attempt));
        }
        PartitionClock.Promise promise = PartitionClock.Promise.of(pending);
        return answers.stream().allMatch(answer -> answer.promises().contains(promise))
                ? Optional.of(new RetirementChange.Commit(node, attempt))
                : Optional.empty();
    }
}
