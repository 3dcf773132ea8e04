package io.dotkv.replication.epoch;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.MultimapBuilder;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeCall.Decision;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Asks the other replicas what has become of a tentative program. It reads each replica's promise, and then its clocks.
 * A replica that has ended the program's epoch never takes the program from its coordinator, and pulls do not get it
 * from its home. So if all others have ended the epoch and then lack the program, none will ever have it.
 */
public final class TailSurvey {
    private static final int READS_AT_ONCE = 64;

    private final CommittedProgram program;
    private final Topology topology;
    private final LongSupplier deadlineNanos;
    private final ListMultimap<PartitionId, Delta> changes =
            MultimapBuilder.treeKeys().arrayListValues().build();

    /**
     * @param decision {@code KEEP} if the answers do not tell
     * @param rows as {@link HomeCall.Decide} takes them
     */
    public record Finding(Decision decision, SequencedMap<Key, Row> rows, boolean isAnswered) {
        private static final Finding VOID = new Finding(Decision.UNDO, Collections.emptySortedMap(), true);
        private static final Finding OPEN = new Finding(Decision.KEEP, Collections.emptySortedMap(), true);
        private static final Finding UNANSWERED = new Finding(Decision.KEEP, Collections.emptySortedMap(), false);

        private Finding and(Finding other) {
            if (decision != Decision.ADOPT && other.decision != Decision.ADOPT) {
                return equals(other) ? this : OPEN;
            }
            SequencedMap<Key, Row> all = new TreeMap<>(rows);
            all.putAll(other.rows);
            return new Finding(Decision.ADOPT, all, true);
        }
    }

    /** @param deadlineNanos gives the deadline of a call that begins now */
    public TailSurvey(CommittedProgram program, Topology topology, LongSupplier deadlineNanos) {
        this.program = program;
        this.topology = topology;
        this.deadlineNanos = deadlineNanos;
        program.writes().byRow().forEach((row, change) -> changes.put(topology.partitionOf(row), change));
    }

    public CompletionStage<Finding> run() {
        return changes.keySet().stream()
                .flatMap(partition -> topology.ranked(partition, Consistency.DEFAULT).stream())
                .distinct()
                .filter(replica -> !replica.isOwn())
                .map(this::ask)
                .reduce((some, more) -> some.thenCombine(more, Finding::and))
                .orElseGet(() -> CompletableFuture.completedFuture(Finding.OPEN));
    }

    private CompletionStage<Finding> ask(ReplicaClient other) {
        if (!other.responds() || topology.placement() < program.placement()) {
            return CompletableFuture.completedFuture(Finding.UNANSWERED);
        }
        return hasEnded(other)
                .thenCompose(hasEnded -> other.storage()
                        .call(new Requests.Clocks(new TreeSet<>(changes.keySet())))
                        .thenCompose(
                                read -> read instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)
                                        ? judge(other, hasEnded, clocks)
                                        : CompletableFuture.completedFuture(Finding.UNANSWERED)));
    }

    private CompletionStage<Boolean> hasEnded(ReplicaClient other) {
        EpochRequest look =
                new EpochRequest(topology.partitionOf(program.id().key()), EpochRequest.Action.LEASE, HomeEpoch.NONE);
        return other.storage()
                .call(new HomeCall.Poll(topology.placement(), List.of(look), List.of(), 0, deadlineNanos.getAsLong()))
                .thenApply(polled -> polled instanceof Outcome.Done<HomeCall.PollAnswer>(HomeCall.PollAnswer answer)
                        && program.epoch()
                                .isEndedBy(answer.promises().getFirst().epochs()));
    }

    private CompletionStage<Finding> judge(ReplicaClient other, boolean hasEnded, List<PartitionClock> clocks) {
        List<Key> known = clocks.stream()
                .flatMap(each -> changes.get(each.partition()).stream()
                        .filter(change -> change.events().stream().anyMatch(each.clock()::contains)))
                .map(Delta::key)
                .toList();
        if (!known.isEmpty()) {
            return read(other, known);
        }
        // A replica without a vote may have confirmed the program, and then have lost it.
        boolean isVoid = hasEnded
                && clocks.size() == changes.keySet().size()
                && clocks.stream().allMatch(each -> each.votesLocally() && !hasMoved(each));
        return CompletableFuture.completedFuture(isVoid ? Finding.VOID : Finding.OPEN);
    }

    private boolean hasMoved(PartitionClock theirs) {
        Placement placement = topology.layout().placementOf(theirs.partition());
        return placement.isMoving() || Math.max(placement.version(), theirs.placement()) > program.placement();
    }

    private CompletionStage<Finding> read(ReplicaClient other, List<Key> keys) {
        SequencedMap<Key, Row> rows = Collections.synchronizedSortedMap(new TreeMap<>());
        CompletionStage<Boolean> areRead = CompletableFuture.completedFuture(true);
        for (List<Key> some : Lists.partition(keys, READS_AT_ONCE)) {
            areRead = areRead.thenCompose(soFar -> some.stream()
                    .filter(_ -> soFar)
                    .map(key -> read(other, key, rows))
                    .reduce(
                            CompletableFuture.completedFuture(soFar),
                            (all, one) -> all.thenCombine(one, Boolean::logicalAnd)));
        }
        return areRead.thenApply(areAll -> areAll ? new Finding(Decision.ADOPT, rows, true) : Finding.OPEN);
    }

    private CompletionStage<Boolean> read(ReplicaClient other, Key key, Map<Key, Row> rows) {
        return other.storage()
                .call(new Requests.Read(
                        topology.placement(), key, deadlineNanos.getAsLong(), Row.EMPTY, topology.hasRegions()))
                .thenApply(outcome -> {
                    if (outcome instanceof Outcome.Done<Row>(Row row)) {
                        rows.put(key, row);
                    }
                    return outcome instanceof Outcome.Done;
                });
    }
}
