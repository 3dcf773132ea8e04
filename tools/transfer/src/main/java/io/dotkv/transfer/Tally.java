package io.dotkv.transfer;

import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the keys of a load or an import by what became of them. One thread at a time. */
public final class Tally<E extends Enum<E>> {
    private final SortedMap<E, Long> counts = new TreeMap<>();

    public void add(E outcome) {
        counts.merge(outcome, 1L, Long::sum);
    }

    public long total() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    long count(E outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    /** The outcomes that have occurred, in the order of their declaration. */
    SortedMap<E, Long> counts() {
        return counts;
    }

    Tally<E> copy() {
        Tally<E> copy = new Tally<>();
        copy.counts.putAll(counts);
        return copy;
    }
}
