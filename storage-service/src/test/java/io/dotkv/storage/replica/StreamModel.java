package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.engine.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The laws of a stream with a consumer group, on {@linkplain CommandedReplicas replicas} that all take commands. */
final class StreamModel {

    static final String UNIQUE_IDS = "no two entries have one id";
    static final String LENGTH = "the length is the number of entries";
    static final String CONTENT = "the stream has exactly the entries that were added and not removed";
    static final String DELIVERY = "the group delivers each entry";
    static final String TRIM = "a trim up to the last delivered id removes only delivered entries";
    static final String LAG = "the lag tells what the group has left to deliver";
    static final String FOLLOWING = "a reader that passes on the last id misses no entry of a single writer";

    private static final int STEPS = 120;
    private static final int ALL = 1_000;

    private final RandomSource random;
    private final StreamFault fault;
    private final CommandedReplicas replicas;
    private final Set<String> added = new TreeSet<>();
    private final Set<String> removed = new TreeSet<>();
    private final Set<String> delivered = new TreeSet<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final List<String> trims = new ArrayList<>();

    /** The last delivered id that a worker has seen at each process, and is going to trim up to. */
    private final Map<Actor, String> bounds = new TreeMap<>();

    StreamModel(RandomSource random, StreamFault fault) {
        this.random = random;
        this.fault = fault;
        this.replicas = new CommandedReplicas(random);
    }

    void run() {
        Host first = replicas.hosts.getFirst();
        followOneWriter(first);
        replicas.run(first, ".xgroup-create g " + (random.nextInt(2) == 0 ? "0" : "$") + " mkstream");
        replicas.pullAll();
        // A backlog that is longer than the part of it that XINFO counts one by one.
        for (int left = random.nextInt(3) == 0 ? 100 : 0; left > 0; left--) {
            add(replicas.any(replicas.hosts));
        }
        for (int step = 0; step < STEPS; step++) {
            // Most commands fall into the millisecond of the one before.
            replicas.wallMillis += random.nextInt(8) == 0 ? random.nextInt(2_000) : 0;
            step(replicas.any(replicas.hosts));
        }
        replicas.rest();
        if (fault == StreamFault.TRIMS_LEAVE_A_WATERMARK) {
            trims.forEach(trim -> replicas.run(first, trim));
        }
        drain(first, true);
        replicas.pullAll();
        checkAtRest(first);
        replicas.run(first, random.nextInt(2) == 0 ? "del" : "expire 10");
        replicas.assertNothingIsLeft(Kind.STREAM);
    }

    /** A reader at each other replica follows the stream, which is deleted afterwards. */
    private void followOneWriter(Host writer) {
        List<Host> others = replicas.hosts.subList(1, replicas.hosts.size());
        List<List<String>> got = List.of(new ArrayList<>(), new ArrayList<>());
        List<String> written = new ArrayList<>();
        for (int step = 0; step < STEPS / 4; step++) {
            written.addAll(replicas.run(writer, "xadd * f v"));
            int reader = random.nextInt(others.size());
            replicas.disturb(others.get(reader));
            follow(others.get(reader), got.get(reader));
        }
        replicas.pullAll();
        for (int reader = 0; reader < others.size(); reader++) {
            follow(others.get(reader), got.get(reader));
            assertThat(got.get(reader)).as(FOLLOWING).isEqualTo(written);
        }
        replicas.run(writer, "del");
        replicas.pullAll();
    }

    private void follow(Host host, List<String> got) {
        String last = got.isEmpty() ? "0-0" : got.getLast();
        String line = fault == StreamFault.READS_PASS_GAPS ? "xrange (" + last + " +" : ".xread " + last + " " + ALL;
        idsIn(replicas.run(host, line)).stream().filter(id -> !id.equals(last)).forEach(got::add);
    }

    private void checkAtRest(Host host) {
        List<String> entries = idsIn(replicas.agreed("xrange - +"));
        assertThat(entries).as(CONTENT).containsExactlyInAnyOrderElementsOf(Sets.difference(added, removed));
        assertThat(delivered).as(DELIVERY).containsAll(entries);
        assertThat(replicas.agreed(".xpending g - + " + ALL))
                .as("an entry is pending until it is acknowledged")
                .containsAll(Sets.difference(Set.copyOf(entries), acknowledged));
        assertThat(read(host, ALL)).as("at rest nothing is delivered again").isEmpty();
        assertThat(replicas.agreed(".xinfo-groups")).as(LAG).endsWith("lag", "0");

        String cursor = cursorAt(host);
        entries.forEach(id -> replicas.run(host, "xack g " + id));
        replicas.run(host, ".xtrim 0 minid " + cursor);
        assertThat(idsAt(host)).as("a trim removes what the group is done with").isSubsetOf(cursor);
    }

    private void step(Host host) {
        List<String> shown = idsAt(host);
        assertThat(replicas.run(host, "xlen")).as(LENGTH).containsExactly("" + shown.size());
        switch (shown.isEmpty() ? 0 : random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5, 6 -> add(host);
            case 7, 8, 9 -> read(host, 1 + random.nextInt(10));
            case 10 -> removed.add(runOnAny(host, "xdel ", shown));
            case 11 -> acknowledged.add(runOnAny(host, "xack g ", shown));
            case 12 -> trim(host, shown, random.nextInt(Math.min(3, shown.size())));
            case 13 -> replicas.run(host, ".xautoclaim g other 0 0 count 5");
            case 14, 15, 16 -> trimBehindGroup(host, shown);
            case 17 -> drain(host, false);
            default -> replicas.disturb(host);
        }
    }

    private String runOnAny(Host host, String command, List<String> ids) {
        String id = replicas.any(ids);
        replicas.run(host, command + id);
        return id;
    }

    private void add(Host host) {
        View before = host.peer.engine.snapshot();
        String wanted = fault == StreamFault.IDS_LACK_THE_ACTOR ? replicas.wallMillis + "-*" : "*";
        assertThat(added.add(replicas.run(host, "xadd " + wanted + " f v").getFirst()))
                .as(UNIQUE_IDS)
                .isTrue();
        if (fault == StreamFault.LENGTH_IS_WRITTEN_APART && added.size() > 3) {
            CollectionFault.SIZE_IS_WRITTEN_APART.crashed(
                    host.peer, new ElementRows(CommandedReplicas.KEY, Kind.STREAM).control(), before);
            replicas.restart(host);
        }
    }

    private void trim(Host host, List<String> shown, int count) {
        trims.add(".xtrim 0 minid " + shown.get(count));
        if (random.nextInt(2) == 0) {
            List<String> gone = removedBy(host, trims.getLast(), shown);
            assertThat(shown.subList(0, count)).containsAll(gone);
        } else {
            assertThat(removedBy(host, ".xtrim 0 maxlen " + (shown.size() - count), shown))
                    .as("a limit by length spares nothing")
                    .isEqualTo(shown.subList(0, count));
        }
    }

    /**
     * Asks for the last delivered id, or trims up to the id of an earlier step. The worker is done with what it got.
     */
    private void trimBehindGroup(Host host, List<String> shown) {
        String bound = bounds.remove(host.peer.actor());
        if (bound == null) {
            bounds.put(host.peer.actor(), cursorAt(host));
            return;
        }
        shown.stream()
                .filter(delivered::contains)
                .filter(acknowledged::add)
                .forEach(id -> replicas.run(host, "xack g " + id));
        String line = fault == StreamFault.TRIMS_SPARE_NOTHING
                ? ".xtrim 0 maxlen "
                        + idsIn(replicas.run(host, "xrange " + bound + " +")).size()
                : ".xtrim 0 minid " + bound;
        // A group also passes an entry that another replica has removed.
        Set<String> finished = Sets.union(delivered, removed).immutableCopy();
        assertThat(removedBy(host, line, shown)).as(TRIM).isSubsetOf(finished);
    }

    private List<String> removedBy(Host host, String trim, List<String> shown) {
        replicas.run(host, trim);
        List<String> gone = new ArrayList<>(shown);
        gone.removeAll(idsAt(host));
        removed.addAll(gone);
        return gone;
    }

    /** The lag may be unknown. Before the rest, it may also count entries that are on their way. */
    private void drain(Host host, boolean isAtRest) {
        String lag = fault == StreamFault.LAG_IGNORES_LATE_ENTRIES
                ? ""
                        + idsIn(replicas.run(host, "xrange (" + cursorAt(host) + " +"))
                                .size()
                : replicas.run(host, ".xinfo-groups").getLast();
        int left = read(host, ALL).size();
        if (!lag.equals("lag")) {
            boolean isExact = isAtRest && left < 20;
            assertThat(Integer.parseInt(lag)).as(LAG).isBetween(left, isExact || left == 0 ? left : ALL);
        }
    }

    private String cursorAt(Host host) {
        List<String> facts = replicas.run(host, ".xinfo-groups");
        return facts.get(facts.indexOf("last-delivered-id") + 1);
    }

    private List<String> idsAt(Host host) {
        return idsIn(replicas.run(host, "xrange - +"));
    }

    private List<String> read(Host host, int count) {
        List<String> ids = idsIn(replicas.run(host, ".xreadgroup g c > " + count));
        delivered.addAll(ids);
        if (fault == StreamFault.LATE_ENTRIES_ARE_SKIPPED && !ids.isEmpty()) {
            replicas.run(host, ".xgroup-setid g " + ids.getLast());
        } else if (fault == StreamFault.ABSENT_NUMBERS_ARE_PASSED && ids.size() < count) {
            replicas.run(host, ".xgroup-setid g $");
        }
        return ids;
    }

    private static List<String> idsIn(List<String> words) {
        return words.stream().filter(word -> word.contains("-")).toList();
    }
}
