package io.dotkv.simulation.invariant.data;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.ClientRead;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.invariant.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * After a monotonic read has returned a value, every later read of the key at a majority returns it or something that
 * replaced it, and nothing that it replaced, for all clients and through any node. After a local one, that holds for
 * the local reads of its region.
 */
public final class MonotonicReadsGoForward implements Invariant {
    private final History history;
    private final int majority;
    private final boolean isPromised;
    private final boolean hasRegions;
    private final Map<Key, List<Seen>> seen = new TreeMap<>();

    /** What a monotonic read showed. */
    private record Seen(long endedNanos, String client, boolean isOfAll, Optional<String> region, List<Dot> dots) {}

    /** @param losses how many replicas may lose what they have before the others have it again */
    public MonotonicReadsGoForward(History history, int replicas, int losses, boolean hasRegions) {
        this.hasRegions = hasRegions;
        this.history = history;
        this.majority = replicas / 2 + 1;
        this.isPromised = majority > losses;
    }

    @Override
    public String sentence() {
        return "After a monotonic read, no later read of a majority returns an older state.";
    }

    @Override
    public void read(ClientRead read, Verdict verdict) {
        List<Seen> before = seen.computeIfAbsent(read.key(), first -> new ArrayList<>());
        boolean isOfAll = isPromised && read.required() >= majority;
        if (isOfAll || read.region().isPresent()) {
            for (Seen earlier : before) {
                boolean overlaps =
                        isOfAll ? earlier.isOfAll() : earlier.region().equals(read.region());
                if (overlaps && earlier.endedNanos() <= read.beganNanos()) {
                    history.goesBack(read.key(), earlier.dots(), read.values())
                            .ifPresent(how -> verdict.violated("key " + TraceText.of(read.key()) + " shows "
                                    + TraceText.of(read.values()) + " to " + read.client() + ", " + how
                                    + ", after a monotonic read had shown " + earlier.dots() + " to "
                                    + earlier.client()));
                }
            }
        }
        if (read.monotonic()) {
            before.add(new Seen(read.endedNanos(), read.client(), isOfAll || !hasRegions, read.region(), read.dots()));
        }
    }
}
