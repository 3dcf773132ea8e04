package io.dotkv.replication.epoch;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the other replicas what has become of a tentative program. It reads each replica's promise, and then its clocks.
 * A replica that has ended the program's epoch never takes the program from its coordinator, and pulls do not get it
 * from its home. So if all others have ended the epoch and then lack the program, none will ever have it.
 */
public record TailSurvey(CommittedProgram program, Topology topology, long deadlineNanos) {
    public enum Finding {
        /** The program has to be undone. */
        VOID,
        /** The program has to stay, because another replica may have it. */
        FINAL,
        /** Some replicas have answered, but not all have shown that the program is void. */
        OPEN,
        UNANSWERED;

        Finding and(Finding other) {
            return this == other ? this : this == FINAL || other == FINAL ? FINAL : OPEN;
        }
    }

    /** @param others all other replicas of the program's partitions in this region */
    public CompletionStage<Finding> ask(List<ReplicaClient> others) {
        SortedMap<PartitionId, List<Dot>> events = new TreeMap<>();
        for (PackedWrites.Write write : program.writes().all()) {
            List<Dot> ofPartition =
                    events.computeIfAbsent(topology.partitionOf(write.delta().key()), _ -> new ArrayList<>());
            ofPartition.addAll(write.delta().events());
            write.delta().parts().forEach(part -> ofPartition.addAll(part.events()));
        }
        boolean hasMoved = events.keySet().stream()
                .map(topology.layout()::placementOf)
                .anyMatch(placement -> placement.isMoving() || placement.version() > program.placement());
        if (others.isEmpty() || hasMoved) {
            return CompletableFuture.completedFuture(Finding.FINAL);
        }
        return others.stream()
                .map(other -> ask(other, events))
                .reduce((some, more) -> some.thenCombine(more, Finding::and))
                .orElseThrow();
    }

    private CompletionStage<Finding> ask(ReplicaClient other, SortedMap<PartitionId, List<Dot>> events) {
        if (!other.responds() || topology.placement() < program.placement()) {
            return CompletableFuture.completedFuture(Finding.UNANSWERED);
        }
        EpochRequest look =
                new EpochRequest(topology.partitionOf(program.id().key()), EpochRequest.Action.LEASE, HomeEpoch.NONE);
        return other.storage()
                .call(new HomeCall.Poll(topology.placement(), List.of(look), List.of(), 0, deadlineNanos))
                .thenCompose(polled -> {
                    boolean hasEnded = polled instanceof Outcome.Done<HomeCall.PollAnswer>(HomeCall.PollAnswer answer)
                            && program.epoch()
                                    .isEndedBy(answer.promises().getFirst().epochs());
                    return other.storage()
                            .call(new Requests.Clocks(events.keySet()))
                            .thenApply(read ->
                                    read instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)
                                            ? judge(hasEnded, clocks, events)
                                            : Finding.UNANSWERED);
                });
    }

    private Finding judge(boolean hasEnded, List<PartitionClock> clocks, SortedMap<PartitionId, List<Dot>> events) {
        for (PartitionClock each : clocks) {
            // A replica without a vote may have confirmed the program, and then have lost it.
            if (!each.votesLocally()
                    || each.placement() > program.placement()
                    || events.getOrDefault(each.partition(), List.of()).stream().anyMatch(each.clock()::contains)) {
                return Finding.FINAL;
            }
        }
        return hasEnded && clocks.size() == events.size() ? Finding.VOID : Finding.OPEN;
    }
}
