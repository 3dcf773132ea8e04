package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirement.State;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Retires actors: an agreement that nobody doubts, which the hosts hear of at different times. The coordinator asks one
 * host after the other, so that its answers are of different moments.
 */
final class ModelRetirements {
    private final RandomSource random;
    private final Fault fault;
    private final GhostHistory history;
    private final List<Host> hosts;
    private final Map<Actor, Map<Integer, PartitionClock>> answers = new TreeMap<>();
    private final List<Retirements> versions = new ArrayList<>(List.of(Retirements.NONE));
    private long attempts;

    ModelRetirements(RandomSource random, Fault fault, GhostHistory history, List<Host> hosts) {
        this.random = random;
        this.fault = fault;
        this.history = history;
        this.hosts = hosts;
    }

    /** Whether all actors of the node before this one are retired, by agreement. */
    boolean isDone(Actor actor) {
        return newest().floorOf(actor.node()) == actor.boot();
    }

    Retirements newest() {
        return versions.getLast();
    }

    /**
     * Asks one more host about the earlier actors of some node, and takes the step that follows when all have answered.
     */
    void retire() {
        Actor present = hosts.get(random.nextInt(hosts.size())).peer.actor();
        Actor first = newest().of(present.node()).map(Retirement::first).orElse(present);
        if (newest().floorOf(first.node()) >= first.boot()) {
            return;
        }
        Map<Integer, PartitionClock> answered = answers.computeIfAbsent(first, any -> new TreeMap<>());
        Host asked = hosts.get(random.nextInt(hosts.size()));
        answered.put(asked.peer.node(), asked.peer.asking());
        int needed = fault == Fault.RETIRED_AFTER_ONE_ANSWER ? 1 : hosts.size();
        if (answered.size() >= needed) {
            answers.remove(first);
            List<PartitionClock> clocks = List.copyOf(answered.values());
            newest().of(first.node()).ifPresentOrElse(pending -> next(pending, clocks), () -> open(first, clocks));
        }
    }

    private void open(Actor first, List<PartitionClock> answers) {
        DotSet end = answers.getFirst().clock().before(first);
        if (answers.stream().allMatch(answer -> answer.clock().before(first).equals(end))) {
            boolean isCommitted = fault == Fault.RETIRED_WITHOUT_A_PROMISE || fault == Fault.RETIRED_AFTER_ONE_ANSWER;
            agree(new Retirement(
                    first,
                    ++attempts,
                    isCommitted ? State.COMMITTED : State.OPEN,
                    new TreeMap<>(Map.of(Peer.PARTITION, end))));
        }
    }

    private void next(Retirement pending, List<PartitionClock> answers) {
        if (pending.isCommitted()) {
            if (answers.stream().allMatch(answer -> pending.isDone(answer.clock()))) {
                publish(newest().withFloor(pending.first()));
                if (fault == Fault.RETIRED_ACTORS_LEAVE_NO_FLOOR) {
                    hosts.forEach(Host::forgetFloors);
                }
            }
        } else if (answers.stream()
                .anyMatch(answer -> !pending.endOf(Peer.PARTITION)
                        .containsAll(answer.clock().before(pending.first())))) {
            publish(newest().without(pending.node()));
        } else if (answers.stream()
                .allMatch(answer -> answer.promises().contains(PartitionClock.Promise.of(pending)))) {
            agree(pending.to(State.COMMITTED));
        }
    }

    private void agree(Retirement retirement) {
        if (retirement.isCommitted()) {
            history.retired(retirement.first(), retirement.endOf(Peer.PARTITION));
        }
        publish(newest().with(retirement));
    }

    private void publish(Retirements agreed) {
        versions.add(agreed.at(versions.size()));
    }

    /** A host hears of what is agreed on, mostly the newest, and acts on it. */
    void tell(Host host) {
        int back = random.nextInt(8) == 0 ? random.nextInt(Math.min(4, versions.size())) : 0;
        tell(host, versions.get(versions.size() - 1 - back));
    }

    /** A host hears of the newest, and does what is to be done about writes with several tries. */
    void settleDuplicates(Host host) {
        tell(host, newest());
        long issued = host.peer.clock().highest(host.peer.actor());
        meetPeers(host);
        host.peer.settleDuplicates();
        try {
            host.peer.write();
        } finally {
            rewritten(host, issued);
        }
    }

    /** A host learns who the other replicas are, and that they have its format. */
    void meetPeers(Host host) {
        PeerProgress peers = host.peer.replica.maintenance().peers();
        peers.announced(Feature.CURRENT_FORMAT);
        peers.others(hosts.stream()
                .map(other -> other.peer.node())
                .filter(node -> node != host.peer.node())
                .toList());
    }

    void tell(Host host, Retirements agreed) {
        if (fault == Fault.DISCARDED_EFFECTS_STAY) {
            forgetDiscarded(host, agreed);
        }
        host.peer.replica.maintenance().agreed(agreed, host.peer.actor());
        long before = host.peer.clock().highest(host.peer.actor());
        host.write();
        long issued = Math.max(before, host.peer.clock().highest(host.peer.actor()));
        host.peer.retire();
        try {
            host.peer.write();
        } finally {
            rewritten(host, issued);
        }
    }

    /** The events that a host has issued by itself, for rows that showed what discarded events had done. */
    private void rewritten(Host host, long before) {
        Peer peer = host.peer;
        long written = Host.STORE.clock(peer.engine).highest(peer.actor());
        DotSet all = DotSet.upTo(peer.actor(), written);
        DotSet news = all.minus(DotSet.upTo(peer.actor(), before));
        if (!news.isEmpty()) {
            Host.STORE.logRecords(
                    peer.engine, news, (dot, key) -> history.rewritten(written(peer, key, dot), replacedBy(peer, key)));
        }
    }

    private static Delta written(Peer peer, Key key, Dot dot) {
        List<Leaf> leaves = peer.row(key).leaves().stream()
                .filter(leaf -> leaf.dot().equals(dot))
                .toList();
        return new Delta(key, leaves, DotSet.of(dot), List.of(dot));
    }

    private List<Dot> replacedBy(Peer peer, Key key) {
        Row row = peer.row(key);
        List<Dot> shown = Host.dotsOf(row.leaves());
        return history.puts(key, dot -> row.context().contains(dot) && !shown.contains(dot));
    }

    /** Takes the names of discarded events out of the residuals, so that their effects stay without one. */
    private void forgetDiscarded(Host host, Retirements agreed) {
        for (Retirement retirement : agreed.pending().values()) {
            if (retirement.isCommitted()) {
                host.rewriteResiduals(context ->
                        context.minus(context.before(retirement.first()).minus(retirement.endOf(Peer.PARTITION))));
            }
        }
    }

    /** An outdated disk is emptied when its node comes back. */
    boolean isEmptied(Replica found) {
        return fault != Fault.OUTDATED_DISKS_ARE_USED && found.holdsRetiredEvents(newest());
    }
}
