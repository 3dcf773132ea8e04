package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ScanTargets;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.RowPage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One page of a scan of the whole cluster, ascending or descending. Each key is read at the requested level.
 *
 * <p>{@link ScanRounds} names the partitions of each round. Each is asked for at as many storages as the level
 * requires, with one call for each storage. For a storage that fails or is slow another one is asked for the same
 * partitions; what a slow one answers after all is taken too.
 *
 * <p>Each event returns the effects to carry out, in order. One thread at a time.
 */
final class ScanCoordination {

    private final ScanTargets targets;
    private final boolean[] usable;
    private final boolean[] slow;
    private final boolean[] failed;
    private final Consistency level;
    private final int[] required;
    private final ScanRounds rounds;

    private final Map<Integer, ScanEffect.Fetch> awaited = new TreeMap<>();
    private final int[] answers;
    private List<Set<PartitionId>> asked = List.of();
    private List<PartitionId> partitions = List.of();
    private int fetches;
    private String lastFailure = "";
    private boolean finished;
    private boolean hasMetOverload;

    /**
     * What is asked for.
     *
     * @param after where the page before ended; empty for the first
     * @param pageSize at most so many keys
     * @param pageBytes about how many bytes of keys and values a page has at most; one entry may exceed it
     * @param order of the keys in the pages of the storages and in the answer
     */
    record Wanted(Consistency level, Bytes after, int pageSize, long pageBytes, Comparator<Key> order) {}

    /**
     * @param usable by index of the targets, which nodes may be asked
     * @param slow by index of the targets, which nodes hung lately, and are asked only when there are no others
     */
    ScanCoordination(ScanTargets targets, boolean[] usable, boolean[] slow, Wanted wanted) {
        this(targets, usable, slow, wanted.level(), new MergedRounds(targets.partitioning(), wanted));
    }

    ScanCoordination(ScanTargets targets, boolean[] usable, boolean[] slow, Consistency level, ScanRounds rounds) {
        this.targets = targets;
        this.usable = usable.clone();
        this.slow = slow.clone();
        this.failed = new boolean[usable.length];
        this.level = level;
        this.required = new int[targets.layout().partitions()];
        this.rounds = rounds;
        this.answers = new int[targets.layout().partitions()];
    }

    /** The request has come in. */
    List<ScanEffect> start() {
        return beginRound();
    }

    /** A storage has answered a fetch. */
    List<ScanEffect> fetched(int number, Outcome<RowPage> outcome) {
        ScanEffect.Fetch fetch = awaited.remove(number);
        if (finished || fetch == null) {
            return List.of();
        }
        return switch (outcome) {
            case Outcome.Done<RowPage>(RowPage page)
            when page.last() || !page.rows().isEmpty() || !page.tallies().isEmpty() -> took(fetch, page);
            case Outcome.Done<RowPage> stuck -> without(fetch.node(), "its page has no rows and is not the last");
            case Outcome.Refused<RowPage>(Refusal refusal) -> {
                hasMetOverload |= refusal.reason() == Refusal.Reason.OVERLOADED;
                yield refusal.reason() == Refusal.Reason.EXPIRED ? expired() : without(fetch.node(), refusal.detail());
            }
            case Outcome.Unknown<RowPage>(String reason) -> without(fetch.node(), reason);
        };
    }

    /** There is no memory for the page of a storage. */
    List<ScanEffect> overloaded() {
        return finished ? List.of() : fail(FailureMessages.overloaded("The scan", "too many bytes of pages"));
    }

    /**
     * The storages that were asked take long: others are asked in their place, as far as there are others.
     *
     * @param reachable by index of the targets, which nodes can be reached now, which may be more than at the start
     */
    List<ScanEffect> slow(boolean[] reachable) {
        if (finished) {
            return List.of();
        }
        for (int node = 0; node < usable.length; node++) {
            usable[node] |= reachable[node] && !failed[node];
        }
        awaited.values().forEach(fetch -> slow[fetch.node()] = true);
        return ask();
    }

    /** The nodes that have not answered a fetch. */
    Set<Integer> unanswered() {
        Set<Integer> nodes = new TreeSet<>();
        awaited.values().forEach(fetch -> nodes.add(fetch.node()));
        return nodes;
    }

    /** The deadline has passed, or the caller has given it up. */
    List<ScanEffect> expired() {
        List<NodeId> waitedFor = unanswered().stream().map(targets.nodes()::get).toList();
        return finished ? List.of() : fail(FailureMessages.scanExpired(waitedFor, lastFailure));
    }

    private List<ScanEffect> beginRound() {
        partitions = rounds.begin();
        for (PartitionId partition : partitions) {
            int replicas = targets.readersOf(partition.number()).size();
            required[partition.number()] = level.required(replicas);
            if (required[partition.number()] > replicas) {
                return fail(FailureMessages.scanLevelImpossible(level, replicas));
            }
        }
        asked = targets.emptyShares();
        awaited.clear();
        Arrays.fill(answers, 0);
        return partitions.isEmpty() ? endRound() : ask();
    }

    /**
     * Asks for what lacks answers, those that are slow only for what no other has. One that was asked and is slow is
     * counted on only when all others were asked.
     */
    private List<ScanEffect> ask() {
        int[] lacking = new int[answers.length];
        partitions.forEach(partition -> lacking[partition.number()] = lackingIn(partition));
        expect(lacking, false);
        boolean[] quick = new boolean[usable.length];
        for (int node = 0; node < usable.length; node++) {
            quick[node] = usable[node] && !slow[node];
        }
        List<Set<PartitionId>> shares = targets.share(lacking, quick, asked);
        List<Set<PartitionId>> ofSlow = targets.share(lacking, usable, asked);
        expect(lacking, true);
        if (partitions.stream().anyMatch(partition -> lacking[partition.number()] > 0)) {
            Failure failure = FailureMessages.scanTooFew(
                    targets, usable, level, Arrays.stream(required).max().orElseThrow(), lastFailure);
            return fail(hasMetOverload ? new Failure(Failure.Reason.OVERLOADED, failure.message()) : failure);
        }
        List<ScanEffect> effects = new ArrayList<>();
        for (int node = 0; node < usable.length; node++) {
            shares.get(node).addAll(ofSlow.get(node));
            if (!shares.get(node).isEmpty()) {
                ScanEffect.Fetch fetch = rounds.fetch(++fetches, node, shares.get(node));
                awaited.put(fetch.number(), fetch);
                effects.add(fetch);
            }
        }
        return effects;
    }

    /** Takes off what those who were asked, slow or not, may still answer. */
    private void expect(int[] lacking, boolean ofSlow) {
        for (ScanEffect.Fetch fetch : awaited.values()) {
            if (slow[fetch.node()] == ofSlow) {
                fetch.partitions().forEach(partition -> lacking[partition.number()]--);
            }
        }
    }

    private List<ScanEffect> took(ScanEffect.Fetch fetch, RowPage page) {
        slow[fetch.node()] = false;
        rounds.add(fetch, page);
        fetch.partitions().forEach(partition -> answers[partition.number()]++);
        return partitions.stream().allMatch(partition -> lackingIn(partition) <= 0) ? endRound() : List.of();
    }

    private List<ScanEffect> without(int node, String failure) {
        usable[node] = false;
        failed[node] = true;
        lastFailure = targets.nodes().get(node) + ": " + failure;
        return ask();
    }

    private List<ScanEffect> endRound() {
        Optional<ScanEffect.Answer> answer = rounds.end();
        finished = answer.isPresent();
        return answer.isPresent() ? List.of(answer.get()) : beginRound();
    }

    private int lackingIn(PartitionId partition) {
        return required[partition.number()] - answers[partition.number()];
    }

    private List<ScanEffect> fail(Failure failure) {
        finished = true;
        return List.of(new ScanEffect.Fail(failure));
    }
}
