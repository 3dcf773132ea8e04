package io.dotkv.replication.epoch;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.converge.Pull;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * Brings a home the events of other replicas, its <i>donors</i>. It compares clocks, and has the home pull only what it
 * lacks, so the time does not depend on the size of the data. On the scheduler of the layer.
 */
final class HomeCatchUp {

    /** A replica that lacks more events than this is made the home only if no other one can be. */
    private static final long MANY_EVENTS = 10_000;

    private final HomeGroup group;
    private final Scheduler scheduler;
    private final int home;
    private final SortedMap<PartitionId, Quorum> donors;

    /** For each replica, its clocks when the catch-up began. */
    private List<SortedMap<PartitionId, PartitionClock>> wanted = List.of();

    /** For each partition, the set of the replicas whose events the home has. */
    private final SortedMap<PartitionId, Long> covered = new TreeMap<>();

    private final List<Pull> pulls = new ArrayList<>();

    /** @param donors for each partition, the replicas whose events the home needs */
    HomeCatchUp(HomeGroup group, Scheduler scheduler, int home, SortedMap<PartitionId, Quorum> donors) {
        this.group = group;
        this.scheduler = scheduler;
        this.home = home;
        this.donors = donors;
    }

    /** The set of the replicas that are far behind the others. */
    static CompletionStage<Long> findBehind(HomeGroup group, Scheduler scheduler) {
        Set<PartitionId> partitions = new TreeSet<>(Lists.transform(group.electorates(), Electorate::partition));
        return clocks(group, scheduler, group.majority().group(), partitions, group.majority()::isReachedBy)
                .thenApply(all -> {
                    SortedMap<PartitionId, DotSet> union = new TreeMap<>();
                    all.forEach(ofOne ->
                            ofOne.forEach((partition, its) -> union.merge(partition, its.clock(), DotSet::union)));
                    return group.which(replica -> all.get(replica).entrySet().stream()
                                    .mapToLong(own -> union.getOrDefault(own.getKey(), DotSet.EMPTY)
                                            .minus(own.getValue().clock())
                                            .size())
                                    .sum()
                            > MANY_EVENTS);
                });
    }

    /** The clocks of each replica, in the partitions in which its answer would count for a read. */
    private static CompletionStage<List<SortedMap<PartitionId, PartitionClock>>> clocks(
            HomeGroup group, Scheduler scheduler, long replicas, Set<PartitionId> partitions, LongPredicate suffice) {
        return new Canvass<List<PartitionClock>>(
                        group,
                        scheduler,
                        some -> suffice.test(group.which(
                                replica -> voting(group, some, replica).size() == partitions.size())))
                .call(replicas, _ -> new Requests.Clocks(partitions))
                .thenApply(all -> IntStream.range(0, group.replicas().size())
                        .mapToObj(replica -> voting(group, all, replica))
                        .toList());
    }

    private static SortedMap<PartitionId, PartitionClock> voting(
            HomeGroup group, Canvass<List<PartitionClock>> answers, int replica) {
        SortedMap<PartitionId, PartitionClock> clocks = new TreeMap<>();
        for (PartitionClock each : answers.answerOf(replica).orElse(List.of())) {
            if (each.votesLocally() && each.placement() <= group.topology().placement()) {
                clocks.put(each.partition(), each);
            }
        }
        return clocks;
    }

    /**
     * Tries once, and gives the partitions in which the home has caught up.
     *
     * @param beforePull gets those in which it lacks nothing, so that their commands need not wait for the others
     */
    CompletionStage<Set<PartitionId>> run(Consumer<Set<PartitionId>> beforePull) {
        long asked = donors.values().stream().mapToLong(Quorum::group).reduce(1L << home, (some, more) -> some | more);
        return clocks(
                        group,
                        scheduler,
                        asked,
                        donors.keySet(),
                        some -> (some >>> home & 1) != 0
                                && donors.values().stream().allMatch(needed -> needed.isReachedBy(some)))
                .thenCompose(all -> {
                    wanted = all;
                    compare(all.get(home));
                    beforePull.accept(Sets.difference(donors.keySet(), lacking()));
                    return pull();
                })
                // Only the clocks tell what a pull has brought: a full storage leaves rows out without an error.
                .thenCompose(_ -> clocks(group, scheduler, lacking().isEmpty() ? 0 : 1L << home, lacking(), _ -> false))
                .thenApply(again -> {
                    compare(again.get(home));
                    return Sets.difference(donors.keySet(), lacking());
                });
    }

    /** Gives the partitions in which the home has taken all that it was sent. A busy donor withholds some. */
    CompletionStage<Set<PartitionId>> trial() {
        return run(_ -> {}).thenApply(caughtUp -> {
            Set<PartitionId> passed = new TreeSet<>(caughtUp);
            pulls.forEach(pull -> passed.addAll(pull.withheld()));
            return passed;
        });
    }

    private void compare(SortedMap<PartitionId, PartitionClock> ofHome) {
        ofHome.forEach((partition, own) -> covered.put(partition, group.which(donor -> {
            PartitionClock theirs = wanted.get(donor).get(partition);
            return theirs != null && hasAll(own, theirs.clock());
        })));
    }

    /** Leaves out the actors that are retired or being retired, of which the replica takes no further events. */
    private static boolean hasAll(PartitionClock replica, DotSet events) {
        DotSet lacking = events.minus(replica.clock());
        for (PartitionClock.Promise promise : replica.promises()) {
            lacking = lacking.minus(DotSet.allBelow(promise.first()));
        }
        return lacking.actorCount() == 0;
    }

    private Set<PartitionId> lacking() {
        return new TreeSet<>(Maps.filterEntries(
                        donors, needed -> !needed.getValue().isReachedBy(covered.getOrDefault(needed.getKey(), 0L)))
                .keySet());
    }

    private CompletionStage<?> pull() {
        Set<PartitionId> lacking = lacking();
        List<Set<PartitionId>> byDonor = IntStream.range(0, wanted.size())
                .<Set<PartitionId>>mapToObj(donor -> new TreeSet<>(Sets.filter(
                        lacking,
                        partition -> wanted.get(donor).containsKey(partition)
                                && (covered.getOrDefault(partition, ~0L) >>> donor & 1) == 0)))
                .toList();

        return new Canvass<Boolean>(
                        group,
                        scheduler,
                        some -> lacking.stream()
                                .allMatch(partition -> Objects.requireNonNull(donors.get(partition))
                                        .isReachedBy(some.answered() | covered.getOrDefault(partition, 0L))))
                .requiring(home)
                .ask(group.which(donor -> !byDonor.get(donor).isEmpty()), donor -> {
                    CompletableFuture<Outcome<Boolean>> ended = new CompletableFuture<>();
                    pulls.add(new Pull(
                            group.replicas().get(home).storage(),
                            group.replicas().get(donor).storage(),
                            _ -> CompletableFuture.completedStage(null),
                            end -> ended.complete(
                                    end.trouble().isEmpty() ? Outcome.done(true) : Outcome.unknown(end.trouble()))));
                    pulls.getLast()
                            .start(group.topology().placement(), group.members().get(home), byDonor.get(donor), 0);
                    return ended;
                })
                .thenRun(() -> pulls.forEach(pull -> pull.giveUp("the catch-up has ended")));
    }
}
