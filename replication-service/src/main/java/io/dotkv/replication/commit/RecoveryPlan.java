package io.dotkv.replication.commit;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.epoch.Electorate;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Term;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery concludes from the promises of the replicas. It keeps each batch that may be committed and is not
 * stable. Any one partition can make a batch void, so only a recovery of all its partitions may keep it.
 *
 * @param further the partitions with which the recovery has to begin again. The rest counts only if there are none
 * @param doubtful the batches that are not kept, and whose home still has their rows. Each is stable if another replica
 *     has its first write, and void otherwise
 */
public record RecoveryPlan(SortedSet<PartitionId> further, List<BatchId> kept, List<BatchHeader> doubtful) {

    /**
     * Whether these members are enough for a step. A replica that catches up may have lost batches and terms.
     *
     * @param promises by member
     */
    public static boolean suffice(Collection<Electorate> electorates, Map<Integer, BatchCall.Prepared> promises) {
        return electorates.stream()
                .allMatch(each -> each.joint().isReachedBy(each.which(promises::containsKey))
                        && each.knowAll(promises::containsKey, member -> votes(promises.get(member), each)));
    }

    private static boolean votes(BatchCall.@Nullable Prepared promise, Electorate electorate) {
        return promise != null && promise.voting().contains(electorate.partition());
    }

    /**
     * @param promises by member. They must {@link #suffice}
     * @param isWanted tells the batches to keep even if they cannot be committed yet, unless a later term was accepted
     */
    public static RecoveryPlan of(
            SortedMap<PartitionId, Electorate> electorates,
            SortedMap<Integer, BatchCall.Prepared> promises,
            Predicate<BatchHeader> isWanted) {
        SequencedMap<BatchId, SortedMap<Integer, BatchCall.HeldHeader>> batches = new LinkedHashMap<>();
        promises.forEach((member, promise) -> promise.held()
                .forEach(held -> batches.computeIfAbsent(held.header().id(), _ -> new TreeMap<>())
                        .put(member, held)));
        RecoveryPlan plan = new RecoveryPlan(new TreeSet<>(), new ArrayList<>(), new ArrayList<>());
        for (SortedMap<Integer, BatchCall.HeldHeader> holders : batches.sequencedValues()) {
            BatchHeader batch = holders.firstEntry().getValue().header();
            boolean isTentative = holders.values().stream().anyMatch(BatchCall.HeldHeader::isTentative);
            boolean isSpared = isTentative && isWanted.test(batch);
            if (batch.partitions().stream()
                    .map(partition -> electorates.get(partition))
                    .allMatch(each -> each == null
                            || (isOfLastTerm(each, holders, promises)
                                    && (isSpared || mayHaveMajority(each, holders, promises))))) {
                plan.kept.add(batch.id());
            } else if (isTentative) {
                plan.doubtful.add(batch);
            } else {
                continue;
            }
            plan.further.addAll(Sets.difference(batch.partitions(), electorates.keySet()));
        }
        return plan;
    }

    /**
     * Whether an earlier recovery has made a batch stable or void. That is so if a majority of voting replicas has
     * accepted the same terms in all its partitions, one of them later than that of the batch, and does not hold it.
     * With unequal terms, each of them may have followed a recovery that has failed.
     *
     * @param electorates those of the batch's partitions
     * @param reports the answers to a {@code Prepare} of any term, by member
     */
    public static boolean isDecided(
            BatchHeader batch, Collection<Electorate> electorates, Map<Integer, BatchCall.Prepared> reports) {
        SetMultimap<Map<PartitionId, Term>, Integer> byTerms = LinkedHashMultimap.create();
        Maps.filterValues(reports, report -> isPast(batch, report))
                .forEach((member, report) ->
                        byTerms.put(Maps.filterKeys(report.accepted(), batch.terms()::containsKey), member));
        BatchQuorum quorum = new BatchQuorum(electorates);
        return !batch.hasSegments()
                && Iterables.any(byTerms.asMap().values(), members -> quorum.isReachedBy(members::contains));
    }

    /**
     * Whether a voting replica has accepted a later term than that of a batch, and does not hold the batch. It must
     * have promised no further term: it may have got the accepted one from a donor, after a recovery had found it
     * without.
     */
    static boolean isPast(BatchHeader batch, BatchCall.Prepared report) {
        return report.voting().containsAll(batch.partitions())
                && Iterables.any(
                        batch.terms().entrySet(),
                        each -> report.highest().isAfter(each.getValue())
                                && report.highest().equals(report.accepted().get(each.getKey())))
                && report.held().stream().noneMatch(held -> held.header().id().equals(batch.id()));
    }

    private static boolean isOfLastTerm(
            Electorate electorate,
            Map<Integer, BatchCall.HeldHeader> holders,
            Map<Integer, BatchCall.Prepared> promises) {
        PartitionId partition = electorate.partition();
        Term proposed = highest(
                partition, holders.values().stream().map(held -> held.header().terms()));
        Term accepted = highest(partition, promises.values().stream().map(BatchCall.Prepared::accepted));
        return !accepted.isAfter(proposed);
    }

    private static boolean mayHaveMajority(
            Electorate electorate,
            Map<Integer, BatchCall.HeldHeader> holders,
            Map<Integer, BatchCall.Prepared> promises) {
        return !electorate.meetsEachMajority(
                member -> votes(promises.get(member), electorate) && !holders.containsKey(member));
    }

    private static Term highest(PartitionId partition, Stream<Map<PartitionId, Term>> terms) {
        return terms.map(each -> each.getOrDefault(partition, Term.NONE)).reduce(Term.NONE, Term::max);
    }

    /** The lowest version of a ticket whose receipt, if there is one, is sure to be in these answers. */
    public static long receiptsSince(BatchQuorum quorum, Map<Integer, BatchCall.Accepted> answers) {
        return answers.values().stream()
                .mapToLong(BatchCall.Accepted::since)
                .filter(since -> quorum.isMetBy(Maps.filterValues(answers, each -> each.since() <= since)::containsKey))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
