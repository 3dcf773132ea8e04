package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.ExpiryIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One collection on three real replicas, which all take commands. Deltas are lost, late and repeated, pulls are
 * interrupted, processes end, disks are lost, and sweeps run a few rows at a time. After each step a replica is
 * compared with its own rows and with the {@link CollectionHistory}. In the end the key is emptied, and nothing may be
 * left.
 */
final class CollectionModel {

    private static final int STEPS_OF_PHASE = 50;
    private static final int LONGEST_LIFE_MILLIS = 20_000;
    private static final int ROUNDS_TO_REST = 40;

    private final RandomSource random;
    private final CollectionFault fault;
    private final CollectionCommands commands;
    private final ElementRows rows;
    private final ModelPulls pulls;
    private final List<Host> hosts = new ArrayList<>();
    private final List<Delta> deltas = new ArrayList<>();
    private final Map<Host, View> earlier = new HashMap<>();
    private long wallMillis = 1_000_000;

    CollectionModel(RandomSource random, CollectionFault fault) {
        this.random = random;
        this.fault = fault;
        this.commands = new CollectionCommands(random, () -> wallMillis);
        this.rows = new ElementRows(CollectionCommands.KEY, commands.kind);
        this.pulls = new ModelPulls(random, Fault.NONE);
        // Short logs make full answers.
        long retention = random.nextInt(2) == 0 ? 1 + random.nextInt(20) : 1_000;
        for (int node = 1; node <= 3; node++) {
            hosts.add(new Host(new Peer(node, 2, retention), new GhostHistory(2), Fault.NONE));
        }
        hosts.forEach(this::introduce);
        pullAll();
    }

    void run() {
        for (int phase = 0; phase < 2; phase++) {
            boolean expires = random.nextInt(3) == 0;
            for (int step = 0; step < STEPS_OF_PHASE; step++) {
                Host host = any(hosts);
                wallMillis += random.nextInt(20) == 0 ? random.nextInt(70_000) : random.nextInt(1_000);
                step(host, expires);
                check(host);
            }
            rest();
        }
        empty(any(hosts));
        assertThat(rest()).isEmpty();
        hosts.forEach(this::checkNothingIsLeft);
    }

    private void step(Host host, boolean expires) {
        Peer peer = host.peer;
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5 -> command(host, () -> commands.any(peer));
            case 6 ->
                command(
                        host,
                        () -> expires
                                ? commands.expire(peer, random.nextInt(3) * LONGEST_LIFE_MILLIS / 2)
                                : commands.any(peer));
            case 7, 8, 9 -> deliver(host);
            case 10 -> pulls.begin(host, otherThan(host));
            case 11, 12 -> IntStream.range(0, 6).forEach(_ -> pulls.proceed().ifPresent(this::check));
            case 13 -> pull(host, otherThan(host));
            case 14 -> host.holdBack(random.nextInt(2) == 0);
            case 15 -> crash(host);
            default -> sweep(host, 1 + random.nextInt(8));
        }
    }

    /** A change is sent when it is durable. Each other replica gets it at once, later or never. */
    private void command(Host host, Supplier<Optional<Delta>> command) {
        if (host.peer.votes()) {
            Optional<Delta> made = command.get().map(fault::sent);
            host.write();
            made.ifPresent(deltas::add);
            made.ifPresent(delta -> hosts.stream()
                    .filter(other -> other != host && random.nextInt(2) == 0)
                    .forEach(other -> apply(other, delta)));
        }
    }

    private void deliver(Host host) {
        if (!deltas.isEmpty()) {
            apply(
                    host,
                    any(
                            random.nextInt(3) == 0
                                    ? deltas
                                    : deltas.subList(Math.max(0, deltas.size() - 4), deltas.size())));
        }
    }

    private void apply(Host host, Delta delta) {
        Peer.damageFree(() -> host.peer.replica.replicatedWrites().applyWhole(delta, commands.requestIdOf(delta)));
        host.applied(List.of());
    }

    /** What is staged is lost. A disk is lost only when the others vote, and one of them has all of it. */
    private void crash(Host host) {
        if (random.nextInt(4) == 0 && hosts.stream().allMatch(each -> each.peer.votes())) {
            Host heir = otherThan(host);
            pull(heir, host);
            heir.write();
            host.peer.loseDisk();
        } else {
            fault.crashed(host.peer, rows.control(), earlier.getOrDefault(host, host.peer.engine));
            host.peer.restart();
        }
        host.ended();
        introduce(host);
        earlier.put(host, host.peer.engine.snapshot());
    }

    private void introduce(Host host) {
        ReplicaMaintenance maintenance = host.peer.replica.maintenance();
        maintenance.agreed(Retirements.NONE, host.peer.actor());
        maintenance
                .peers()
                .others(hosts.stream()
                        .filter(other -> other != host)
                        .map(other -> other.peer.node())
                        .toList());
        hosts.stream().filter(other -> other != host).forEach(other -> report(other, host));
        if (host.peer.node() > 1) {
            // To this host the reports look old, so it takes the sweeps of the others over.
            maintenance.peers().sample(host.peer.clock(), Duration.ofMinutes(1).toNanos());
        }
    }

    private void report(Host from, Host to) {
        PeerProgress peers = to.peer.replica.maintenance().peers();
        peers.reported(
                from.peer.node(), fault == CollectionFault.MARK_GOES_EARLY ? to.peer.asking() : from.peer.asking(), 0);
        peers.reportedTime(from.peer.node(), wallMillis);
    }

    private void pull(Host asking, Host asked) {
        pulls.pullAtOnce(asking, asked);
        report(asking, asked);
    }

    private void pullAll() {
        for (Host asking : hosts) {
            hosts.stream().filter(asked -> asked != asking).forEach(asked -> pull(asking, asked));
            asking.write();
        }
    }

    private void sweep(Host host, int limit) {
        report(otherThan(host), host);
        if (fault == CollectionFault.MARK_GOES_EARLY) {
            introduce(host);
        }
        host.peer.replica.maintenance().expire(wallMillis, limit, key -> fail(key + " is not damaged"));
        host.applied(List.of());
    }

    private void check(Host host) {
        if (host.peer.votes() && random.nextInt(3) > 0) {
            CollectionHistory.Sight sight = commands.sightOf(host.peer);
            SequencedMap<String, Long> shown = commands.read(host.peer);
            commands.history.check(sight, shown.keySet());
            if (random.nextInt(2) == 0) {
                host.write();
                checkIndex(host, sight.showsRows(), List.copyOf(shown.keySet()));
            }
        }
    }

    /** Commands read sizes and orders from the index. They must show what follows from the rows alone. */
    private void checkIndex(Host host, boolean hasHead, List<String> shown) {
        Row control = host.peer.stored(rows.control());
        DotSet cleared = LargeCollections.cleared(control);
        boolean headDecides = !LargeCollections.decidingHeads(host.peer.stored(CollectionCommands.KEY), commands.kind)
                .isEmpty();
        boolean showsRows = hasHead && (headDecides || !LargeCollections.isPastDeadline(control, wallMillis));
        Map<Key, Row> all = host.rows();
        assertThat(deltas.stream()
                        .flatMap(delta -> Stream.concat(Stream.of(delta), delta.parts().stream()))
                        .map(Delta::key)
                        .filter(key -> !host.cachesAsStored(key, all)))
                .as("the rows that the cache has wrong")
                .isEmpty();
        // A field or score hides the older ones of its element, even if a clear mark covers it.
        List<Row> hiding = all.entrySet().stream()
                .filter(row ->
                        hasHead && commands.kind.hasIncrements() && row.getKey().isReserved())
                .map(Map.Entry::getValue)
                .toList();
        List<Leaf> live = new ArrayList<>();
        all.forEach((key, row) -> row.liveAt(wallMillis).leaves().stream()
                .filter(leaf -> !key.isReserved() || (showsRows && !cleared.contains(leaf.dot())))
                .filter(leaf -> hiding.stream()
                        .noneMatch(other ->
                                ElementLeaves.hasLost(row.leaf(leaf.dot()).orElse(leaf), other)))
                .forEach(live::add));
        List<String> stored = ElementLeaves.byName(commands.kind, live).values().stream()
                .sorted(Comparator.comparing(
                        leaves -> ElementLeaves.element(commands.kind, leaves).order()))
                .map(commands::nameOf)
                .toList();
        assertThat(commands.kind.isOrdered() ? shown : shown.stream().sorted().toList())
                .as("the elements by the index and by the rows")
                .isEqualTo(
                        commands.kind.isOrdered()
                                ? stored
                                : stored.stream().sorted().toList());
    }

    /** The faults end, and time passes until no sweep has anything to do. Returns what all replicas show. */
    private Map<String, Long> rest() {
        hosts.forEach(host -> host.holdBack(false));
        for (int round = 0; round < 3 || !hosts.stream().allMatch(this::isIdle); round++) {
            assertThat(round).as("the rounds until the sweeps end").isLessThan(ROUNDS_TO_REST);
            wallMillis += 2 * LONGEST_LIFE_MILLIS;
            pullAll();
            hosts.forEach(host -> sweep(host, 1_000));
            pullAll();
        }
        SequencedMap<String, Long> shown = commands.read(hosts.getFirst().peer);
        for (Host host : hosts) {
            host.peer.strip().strip();
            host.write();
        }
        for (Host host : hosts) {
            assertThat(host.rows().equals(hosts.getFirst().rows()))
                    .as("the rows are equal")
                    .isTrue();
            assertThat(List.copyOf(commands.read(host.peer).entrySet())).isEqualTo(List.copyOf(shown.entrySet()));
            checkIndex(host, true, List.copyOf(shown.keySet()));
        }
        commands.history.checkAtRest(shown);
        return shown;
    }

    /** Whether it has all events, and no work that is due soon. */
    private boolean isIdle(Host host) {
        ExpiryIndex due = new ExpiryIndex(Host.STORE.keys(), host.peer.engine);
        return due.take(wallMillis + 10 * LONGEST_LIFE_MILLIS, 1).isEmpty()
                && host.peer.clock().equals(hosts.getFirst().peer.clock());
    }

    /** By a delete, an expiry, or the removal of all elements. */
    private void empty(Host host) {
        Peer peer = host.peer;
        command(host, () -> random.nextInt(2) == 0 ? commands.expire(peer, Integer.MAX_VALUE) : Optional.empty());
        List<String> all = List.copyOf(commands.read(peer).keySet());
        switch (random.nextInt(3)) {
            case 0 -> command(host, () -> commands.expire(peer, LONGEST_LIFE_MILLIS));
            case 1 -> Lists.partition(all, 5).forEach(some -> command(host, () -> commands.remove(peer, some)));
            default -> command(host, () -> commands.delete(peer));
        }
    }

    /** Also after all deltas have come again. */
    private void checkNothingIsLeft(Host host) {
        deltas.forEach(delta -> apply(host, delta));
        EngineKeys keys = Host.STORE.keys();
        assertThat(host.rows().keySet()).as("the rows").isEmpty();
        assertThat(keysWith(host.peer.engine, keys.elementIndex(rows.control())))
                .as("the size")
                .isEmpty();
        assertThat(keysWith(host.peer.engine, keys.elementOrder(rows.control())))
                .as("the order")
                .isEmpty();
        assertThat(keysWith(host.peer.engine, keys.elementDigests(rows.control())))
                .as("the digests")
                .isEmpty();
    }

    static List<Bytes> keysWith(View engine, byte[] prefix) {
        byte[] end = prefix.clone();
        end[end.length - 1]++;
        List<Bytes> found = new ArrayList<>();
        try (Cursor cursor = engine.scan(prefix, end)) {
            while (cursor.next()) {
                found.add(Bytes.wrap(cursor.key()));
            }
        }
        return found;
    }

    private Host otherThan(Host host) {
        return hosts.get((hosts.indexOf(host) + 1 + random.nextInt(2)) % hosts.size());
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
