package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.engine.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The laws of a stream with a consumer group, on {@linkplain CommandedReplicas replicas} that all take commands. */
final class StreamModel {

    static final String UNIQUE_IDS = "no two entries have one id";
    static final String LENGTH = "the length is the number of entries";
    static final String CONTENT = "the stream has exactly the entries that were added and not removed";
    static final String DELIVERY = "the group delivers each entry";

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

    StreamModel(RandomSource random, StreamFault fault) {
        this.random = random;
        this.fault = fault;
        this.replicas = new CommandedReplicas(random);
    }

    void run() {
        Host first = replicas.hosts.getFirst();
        replicas.run(first, ".xgroup-create g " + (random.nextInt(2) == 0 ? "0" : "$") + " mkstream");
        replicas.pullAll();
        for (int step = 0; step < STEPS; step++) {
            // Most commands fall into the millisecond of the one before.
            replicas.wallMillis += random.nextInt(8) == 0 ? random.nextInt(2_000) : 0;
            step(replicas.any(replicas.hosts));
        }
        replicas.rest();
        if (fault == StreamFault.TRIMS_LEAVE_A_WATERMARK) {
            trims.forEach(trim -> replicas.run(first, trim));
        }
        read(first, ALL);
        replicas.pullAll();
        checkAtRest(first);
        replicas.run(first, random.nextInt(2) == 0 ? "del" : "expire 10");
        replicas.assertNothingIsLeft(Kind.STREAM);
    }

    private void checkAtRest(Host host) {
        List<String> entries = idsIn(replicas.agreed("xrange - +"));
        assertThat(entries).as(CONTENT).containsExactlyInAnyOrderElementsOf(Sets.difference(added, removed));
        assertThat(delivered).as(DELIVERY).containsAll(entries);
        assertThat(replicas.agreed(".xpending g - + " + ALL))
                .as("an entry is pending until it is acknowledged")
                .containsAll(Sets.difference(Set.copyOf(entries), acknowledged));
        assertThat(read(host, ALL)).as("at rest nothing is delivered again").isEmpty();
    }

    private void step(Host host) {
        List<String> shown = idsIn(replicas.run(host, "xrange - +"));
        assertThat(replicas.run(host, "xlen")).as(LENGTH).containsExactly("" + shown.size());
        switch (shown.isEmpty() ? 0 : random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5, 6 -> add(host);
            case 7, 8, 9 -> read(host, 1 + random.nextInt(10));
            case 10 -> removed.add(runOnAny(host, "xdel ", shown));
            case 11 -> acknowledged.add(runOnAny(host, "xack g ", shown));
            case 12 -> trim(host, shown, random.nextInt(Math.min(3, shown.size())));
            case 13 -> replicas.run(host, ".xautoclaim g other 0 0 count 5");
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
        replicas.run(host, random.nextInt(2) == 0 ? trims.getLast() : ".xtrim 0 maxlen " + (shown.size() - count));
        removed.addAll(shown.subList(0, count));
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
