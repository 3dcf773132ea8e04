package io.dotkv.replication.scrub;

import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.Digests;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The result of comparing the digests of several replicas for the same key ranges.
 *
 * @param compared how many ranges, from the first on, all of them have given with the same ends
 * @param differing which of these have to be looked at row by row
 */
record RangeComparison(int compared, List<Integer> differing) {
    /** Compares; each must have at least one range. */
    static RangeComparison of(Collection<Digests> digests) {
        Digests first = digests.iterator().next();
        int compared = digests.stream()
                .mapToInt(other -> equalEnds(first, other))
                .min()
                .orElseThrow();
        return new RangeComparison(
                compared,
                IntStream.range(0, compared)
                        .filter(range -> differ(digests, range))
                        .boxed()
                        .toList());
    }

    private static int equalEnds(Digests one, Digests other) {
        int most = Math.min(one.ranges().size(), other.ranges().size());
        return IntStream.range(0, most)
                .filter(range -> !one.ranges()
                        .get(range)
                        .end()
                        .equals(other.ranges().get(range).end()))
                .findFirst()
                .orElse(most);
    }

    private static boolean differ(Collection<Digests> digests, int range) {
        Bytes hash = digests.iterator().next().ranges().get(range).hash();
        return digests.stream()
                .map(each -> each.ranges().get(range))
                .anyMatch(other -> !other.isWhole() || !other.hash().equals(hash));
    }

    /** The first end that any of them has given: up to there all of them can be compared. */
    static Bytes firstEnd(Collection<Digests> digests) {
        return firstOf(digests.stream().map(each -> each.ranges().getFirst().end()));
    }

    /** The first of some ends, of which an empty one is behind all keys. */
    static Bytes firstOf(Stream<Bytes> ends) {
        return ends.filter(end -> !end.isEmpty()).min(Comparator.naturalOrder()).orElse(Bytes.EMPTY);
    }
}
